import Encoding
package import Syscalls
import Telemetry

/// The credentials for a service of Amazon or Google.
///
/// Their description and their mirror omit all secrets.
package struct Credentials: Equatable, Sendable, CustomStringConvertible, CustomReflectable {
    package var accessKey: String
    package var secretKey: String
    /// The session token of temporary credentials.
    package var token: String?
    /// When temporary keys end; nil if that is unknown or never.
    package var expiry: Timestamp?
    /// Google's OAuth access token, which is sent instead of a signature; both keys are then empty.
    package var accessToken: String?

    package init(
        accessKey: String, secretKey: String, token: String? = nil, expiry: Timestamp? = nil,
        accessToken: String? = nil
    ) {
        self.accessKey = accessKey
        self.secretKey = secretKey
        self.token = token
        self.expiry = expiry
        self.accessToken = accessToken
    }

    package var description: String {
        accessToken == nil ? "credentials of \(accessKey)" : "an access token"
    }
    package var customMirror: Mirror { Mirror(self, children: [:]) }
}

extension Credentials {
    init(accessToken: String, expiry: Timestamp?) {
        self.init(accessKey: "", secretKey: "", expiry: expiry, accessToken: accessToken)
    }

    /// Reads the JSON in which Amazon's services and a `credential_process` hand out keys; nil if it has none.
    init?(_ json: JSON?) {
        func text(_ name: String) -> String? {
            json?[name]?.string.flatMap { $0.isEmpty ? nil : $0 }
        }
        guard let accessKey = text("AccessKeyId"), let secretKey = text("SecretAccessKey") else {
            return nil
        }
        self.init(
            accessKey: accessKey, secretKey: secretKey,
            token: text("Token") ?? text("SessionToken"),
            expiry: text("Expiration").flatMap(Timestamp.init(iso8601:)))
    }
}
