import Encoding
import Security
package import Syscalls

/// Signs requests with AWS Signature Version 4.
///
/// The request is reduced to a canonical text of its method, path, query, headers and body hash. That
/// text is signed by HMAC-SHA256, with a key that is derived from the secret key, the date, the region
/// and the service.
package struct Signature {
    let credentials: Credentials
    let region: String
    /// The signing name of the service, such as `s3` or `sts`.
    let service: String

    private static let timeFormat: String = "%Y%m%dT%H%M%SZ"

    package init(credentials: Credentials, region: String, service: String) {
        self.credentials = credentials
        self.region = region
        self.service = service
    }

    /// Returns the headers that prove who makes the request, and when.
    ///
    /// `path` is encoded already. `payload` is the SHA-256 of the body in hexadecimal. `others` are further headers, with
    /// names in small letters. All are signed and returned, also the host, which libcurl might spell in another way.
    package func headers(
        _ method: String, host: String, path: String, query: [(name: String, value: String)],
        others: [(name: String, value: String)] = [], payload: String, at time: Timestamp
    ) -> [(name: String, value: String)] {
        let stamp: String = time.formatted(as: Self.timeFormat)
        var headers = [
            (name: "host", value: host), (name: "x-amz-content-sha256", value: payload),
            (name: "x-amz-date", value: stamp),
        ]
        if let token = credentials.token {
            headers.append((name: "x-amz-security-token", value: token))
        }
        headers = (headers + others).sorted { $0.name < $1.name }
        let proof = proof(method, path: path, query: query, headers, payload: payload, at: stamp)
        let authorization =
            "AWS4-HMAC-SHA256 Credential=\(credentials.accessKey)/\(scope(at: stamp)), "
            + "SignedHeaders=\(headers.names), Signature=\(proof)"
        return headers + [(name: "authorization", value: authorization)]
    }

    /// Returns the URL of a GET of the host's root, whose query proves who makes the request.
    func presigned(
        host: String, query: [(name: String, value: String)], forSeconds seconds: Int,
        at time: Timestamp
    ) -> String {
        let stamp: String = time.formatted(as: Self.timeFormat)
        var query: [(name: String, value: String)] =
            query + [
                ("X-Amz-Algorithm", "AWS4-HMAC-SHA256"),
                ("X-Amz-Credential", "\(credentials.accessKey)/\(scope(at: stamp))"),
                ("X-Amz-Date", stamp), ("X-Amz-Expires", String(seconds)),
                ("X-Amz-SignedHeaders", "host"),
            ]
        if let token = credentials.token { query.append(("X-Amz-Security-Token", token)) }
        let proof: String = proof(
            "GET", path: "/", query: query, [("host", host)],
            payload: HashFunction.sha256.hash([]).hexadecimal, at: stamp)
        // The parameters keep the order that Amazon's signers give them.
        let fields: [String] = query.map { "\($0.name)=\($0.value.percentEncoded)" }
        return "https://\(host)/?\(fields.joined(separator: "&"))&X-Amz-Signature=\(proof)"
    }

    /// The signature of a request with these headers, which are in the order of their names.
    package func proof(
        _ method: String, path: String, query: [(name: String, value: String)],
        _ headers: [(name: String, value: String)], payload: String, at stamp: String
    ) -> String {
        let canonical =
            [method, path, query.encoded]
            + headers.map { "\($0.name):\($0.value)" } + ["", headers.names, payload]
        let digest = HashFunction.sha256.hash(Array(canonical.joined(separator: "\n").utf8))
        let lines: [String] = ["AWS4-HMAC-SHA256", stamp, scope(at: stamp), digest.hexadecimal]
        let key = key(for: String(stamp.prefix(8)))
        return HashFunction.sha256.code(for: Array(lines.joined(separator: "\n").utf8), key: key)
            .hexadecimal
    }

    private func scope(at stamp: String) -> String {
        "\(stamp.prefix(8))/\(region)/\(service)/aws4_request"
    }

    private func key(for day: String) -> [UInt8] {
        [day, region, service, "aws4_request"].reduce(Array("AWS4\(credentials.secretKey)".utf8)) {
            HashFunction.sha256.code(for: Array($1.utf8), key: $0)
        }
    }
}

extension [(name: String, value: String)] {
    fileprivate var names: String { map(\.name).joined(separator: ";") }

    /// The query of a URL, in the order in which it is signed.
    package var encoded: String {
        map { ($0.name.percentEncoded, $0.value.percentEncoded) }.sorted { $0 < $1 }
            .map { "\($0)=\($1)" }.joined(separator: "&")
    }
}

/// Encodes a key as AWS signs it: its slashes stay.
package func encodedPath(_ key: String) -> String {
    Array(key.utf8).split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self).percentEncoded }.joined(separator: "/")
}
