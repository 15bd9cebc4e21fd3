import CloudCredentials
import Security

/// A request without a body that a client of S3 has signed, as a server sees it.
package struct SignedRequest: Sendable {
    /// Whose secret key the client claims to have.
    package let accessKey: String
    private let region: String
    private let proof: String
    private let stamp: String
    private let payload: String
    private let signed: [(name: String, value: String)]

    /// Reads the headers, whose names are in small letters; nil unless they have a signature of version 4.
    package init?(headers: [(name: String, value: String)]) {
        var values: [String: [String]] = [:]
        for (name, value) in headers {
            values[name, default: []].append(value.split(separator: " ").joined(separator: " "))
        }
        let words = (values["authorization"]?.first ?? "").split { $0 == " " || $0 == "," }
        func part(_ name: String) -> Substring? {
            words.first { $0.hasPrefix(name + "=") }?.dropFirst(name.count + 1)
        }
        guard words.first == "AWS4-HMAC-SHA256", let proof = part("Signature"),
            let scope = part("Credential")?.split(separator: "/"), scope.count == 5,
            let names = part("SignedHeaders")?.split(separator: ";").map(String.init),
            Set(names).count == names.count, let stamp = values["x-amz-date"]?.first,
            let payload = values["x-amz-content-sha256"]?.first
        else { return nil }
        accessKey = String(scope[0])
        region = String(scope[2])
        self.proof = String(proof)
        self.stamp = stamp
        self.payload = payload
        signed = names.map { ($0, values[$0]?.joined(separator: ",") ?? "") }
    }

    /// Whether it was signed with this key.
    ///
    /// `path` is as it was sent, and `query` is decoded.
    package func isSigned(
        with secretKey: String, method: String, path: String,
        query: [(name: String, value: String)]
    ) -> Bool {
        let credentials = Credentials(accessKey: accessKey, secretKey: secretKey)
        let right = Signature(credentials: credentials, region: region, service: "s3")
            .proof(method, path: path, query: query, signed, payload: payload, at: stamp)
        return isSame(proof.utf8, Array(right.utf8))
    }
}
