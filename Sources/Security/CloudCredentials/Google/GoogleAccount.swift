import COpenSSL
import Configuration
import Encoding
package import HttpClient
import Syscalls

/// A JSON file of Google's, with the key of a service account (AIP-4112) or the settings of workload identity
/// federation (AIP-4117).
///
/// It is read for each token, so it can be replaced. The addresses of the servers are always those in the file.
package struct GoogleAccount: Sendable {
    let http: HttpClient
    let path: String
    /// What its tokens are good for.
    package var scope: String = Self.storageScope

    private static let storageScope = "https://www.googleapis.com/auth/devstorage.read_write"
    /// The scope that a token needs to impersonate a service account, or to be downscoped.
    package static let platformScope = "https://www.googleapis.com/auth/cloud-platform"

    package init(http: HttpClient, path: String) {
        self.http = http
        self.path = path
    }

    /// Throws if the file cannot be used.
    ///
    /// No server is asked.
    package func check() throws(CloudError) {
        let file = try read()
        if file["type"]?.string == "service_account" {
            _ = try signedRequest(file, at: .now())
        } else {
            _ = try exchangeRequest(file, subject: "")
        }
    }

    /// Asks for an access token.
    func credentials(at now: Timestamp) throws(CloudError) -> Credentials {
        let file = try read()
        guard file["type"]?.string != "service_account" else {
            return try http.requestAccessToken(try signedRequest(file, at: now), at: now)
        }
        let request = try exchangeRequest(file, subject: try subject(file))
        let federated = try http.requestAccessToken(request, at: now)
        guard let url = file["service_account_impersonation_url"]?.string else { return federated }
        let scopes = JSON.object([("scope", .array([.string(scope)]))])
        let headers = [
            (name: "authorization", value: "Bearer \(federated.accessToken ?? "")"),
            (name: "content-type", value: "application/json"),
        ]
        return try http.requestAccessToken(
            HttpRequest(method: "POST", url: url, headers: headers, body: Array(scopes.text.utf8)),
            at: now)
    }

    private func read() throws(CloudError) -> JSON {
        let bytes: [UInt8]
        do {
            bytes = try InputLimit.credentials.contents(of: path)
        } catch {
            throw .refused("\(path) cannot be read: \(error)")
        }
        guard let file = JSON(reading: bytes) else { throw .refused("\(path) is not JSON") }
        guard ["service_account", "external_account"].contains(file["type"]?.string) else {
            throw .refused("the type in \(path) is neither service_account nor external_account")
        }
        return file
    }

    private func text(_ name: String, in object: JSON?) throws(CloudError) -> String {
        guard let text = object?[name]?.string else { throw .refused("\(path) has no \(name)") }
        return text
    }

    // MARK: Service accounts

    /// The request that proves that we have the account's private key (RFC 7523).
    private func signedRequest(
        _ file: JSON, at now: Timestamp
    ) throws(CloudError) -> HttpRequest {
        let url = try text("token_uri", in: file)
        let seconds = now.rawValue / 1000
        let id = file["private_key_id"].map { [("kid", $0)] } ?? []
        let header = JSON.object([("alg", "RS256"), ("typ", "JWT")] + id)
        let claims = JSON.object([
            ("iss", .string(try text("client_email", in: file))),
            ("scope", .string(scope)), ("aud", .string(url)), ("iat", .int(seconds)),
            ("exp", .int(seconds + 3600)),
        ])
        let message = [header, claims].map { Base64.address(Array($0.text.utf8)) }
            .joined(separator: ".")
        let signature = try sign(message, with: try text("private_key", in: file))
        return HttpRequest(
            url: url,
            form: [
                (name: "grant_type", value: "urn:ietf:params:oauth:grant-type:jwt-bearer"),
                (name: "assertion", value: "\(message).\(Base64.address(signature))"),
            ])
    }

    private func sign(_ message: String, with key: String) throws(CloudError) -> [UInt8] {
        var problem: UnsafePointer<CChar>? = nil
        guard unsafe tls_load(&problem) != 0 else {
            let reason = unsafe problem.map { unsafe String(cString: $0) } ?? ""
            throw .refused("the key in \(path) cannot be used: \(reason)")
        }
        var room = [UInt8](repeating: 0, count: 2048)
        let count = unsafe tls_sign(key, message, message.utf8.count, &room, 2048)
        guard count > 0 else { throw .refused("the private_key in \(path) cannot be used") }
        return Array(room.prefix(count))
    }

    // MARK: Workload identity federation

    /// The request that trades the token of another identity provider for one of Google's (RFC 8693).
    private func exchangeRequest(
        _ file: JSON, subject: String
    ) throws(CloudError) -> HttpRequest {
        let source = file["credential_source"]
        guard source?["environment_id"] == nil, (source?["file"] ?? source?["url"])?.string != nil
        else {
            throw .refused("the credential_source in \(path) must be a file or a URL with a token")
        }
        let impersonates = file["service_account_impersonation_url"]?.string != nil
        return HttpRequest(
            url: try text("token_url", in: file),
            form: [
                (name: "grant_type", value: "urn:ietf:params:oauth:grant-type:token-exchange"),
                (name: "audience", value: try text("audience", in: file)),
                (name: "scope", value: impersonates ? Self.platformScope : scope),
                (
                    name: "requested_token_type",
                    value: "urn:ietf:params:oauth:token-type:access_token"
                ),
                (name: "subject_token_type", value: try text("subject_token_type", in: file)),
                (name: "subject_token", value: subject),
            ])
    }

    /// Gets the token of the other identity provider.
    private func subject(_ file: JSON) throws(CloudError) -> String {
        let source = file["credential_source"]
        let answer: String
        if let path = source?["file"]?.string {
            answer = try token(inFile: path)
        } else {
            let url = try text("url", in: source)
            var request = HttpRequest(method: "GET", url: url, ignoresProxy: url.hasPrefix("http:"))
            if case .object(let headers)? = source?["headers"] {
                request.headers = headers.map { (name: $0.0, value: $0.1.string ?? "") }
            }
            let bytes = try http.requestCredentials(request, at: "the credential_source of \(path)")
            answer = String(decoding: bytes, as: UTF8.self)
        }
        let format = source?["format"]
        guard format?["type"]?.string == "json" else { return answer }
        let field = try text("subject_token_field_name", in: format)
        guard let token = JSON(reading: Array(answer.utf8))?[field]?.string else {
            throw .refused("the credential_source of \(path) has no \(field)")
        }
        return token
    }
}
