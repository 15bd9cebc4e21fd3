import Encoding
package import HttpClient

/// The service from which a machine in Amazon's cloud gets the keys of its role (IMDSv2).
///
/// Its address is always given by the operator: there is no default, so nobody asks it by accident.
package struct InstanceMetadata: Sendable {
    let http: HttpClient
    let endpoint: String

    package init(http: HttpClient, endpoint: String) {
        self.http = http
        self.endpoint = endpoint
    }

    /// Asks for the keys of the machine's role.
    func credentials() throws(CloudError) -> Credentials {
        let lifetime = (name: "x-aws-ec2-metadata-token-ttl-seconds", value: "300")
        let token = try ask("PUT", "api/token", lifetime)
        let proof = (name: "x-aws-ec2-metadata-token", value: token)
        let folder = "meta-data/iam/security-credentials/"
        let role = try ask("GET", folder, proof).prefix { !$0.isNewline }
        let text = try ask("GET", folder + role.percentEncoded, proof)
        guard let credentials = Credentials(JSON(reading: Array(text.utf8))) else {
            throw .refused("\(endpoint) has no keys for the role \(role)")
        }
        return credentials
    }

    private func ask(
        _ method: String, _ path: String, _ header: (name: String, value: String)
    ) throws(CloudError) -> String {
        let request = HttpRequest(
            method: method, url: "\(endpoint)/latest/\(path)", headers: [header], ignoresProxy: true
        )
        return String(
            decoding: try http.requestCredentials(request, at: request.url), as: UTF8.self)
    }
}
