import Encoding
package import HttpClient
package import Syscalls
import Telemetry

/// The server from which a machine in Google's cloud, or a pod with workload identity, gets access tokens.
///
/// Its address is always given by the operator: there is no default, so nobody asks it by accident.
package struct GoogleMetadata: Sendable {
    let http: HttpClient
    let endpoint: String

    package init(http: HttpClient, endpoint: String) {
        self.http = http
        self.endpoint = endpoint
    }

    /// Asks for a token of the default service account.
    func credentials(at now: Timestamp) throws(CloudError) -> Credentials {
        let request = HttpRequest(
            method: "GET",
            url: "\(endpoint)/computeMetadata/v1/instance/service-accounts/default/token",
            headers: [(name: "metadata-flavor", value: "Google")], ignoresProxy: true)
        return try http.requestAccessToken(request, at: now)
    }
}

extension HttpClient {
    /// Returns the token in the answer of a server of OAuth (RFC 6749, section 5.1), or of Google's IAM.
    package func requestAccessToken(
        _ request: HttpRequest, at now: Timestamp
    ) throws(CloudError) -> Credentials {
        let json = JSON(reading: try requestCredentials(request, at: request.url))
        guard let token = (json?["access_token"] ?? json?["accessToken"])?.string, !token.isEmpty
        else { throw .refused("the answer of \(request.url) has no access token") }
        let seconds = json?["expires_in"]?.integer.map { min(max($0, 0), 86_400) }
        return Credentials(
            accessToken: token,
            expiry: seconds.map { Timestamp(rawValue: now.rawValue + $0 * 1000) }
                ?? json?["expireTime"]?.string.flatMap(Timestamp.init(iso8601:)))
    }
}
