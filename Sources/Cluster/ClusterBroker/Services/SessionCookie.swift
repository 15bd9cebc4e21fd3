import Encoding

/// The cookie with the token of a browser's login, as one request has it.
///
/// A browser drops a cookie of more than 4,096 bytes, and a token that lists its user's groups can be longer. Such a
/// token continues in further cookies, so that no broker has to keep anything.
package struct SessionCookie {
    /// The names of the parts; cookies know no ports, so each cluster has its own.
    private let names: [String]
    /// What the request has of each part.
    private let parts: [String?]
    private let isSecure: Bool

    /// The listener has 32 KiB for the head of a request, and cookies count twice.
    package static let maxTokenBytes: Int = 14_000
    /// This leaves room for the name.
    private static let partBytes: Int = 4000

    /// Reads the cookies of a request to a cluster.
    package init(of request: RouteRequest, in cluster: String) {
        let first: String = "strom-\(cluster.percentEncoded)"
        let all: [Substring] = (request.header("cookie") ?? "").split { $0 == ";" || $0 == " " }
        names = (0...Self.maxTokenBytes / Self.partBytes).map { $0 == 0 ? first : "\(first).\($0)" }
        parts = names.map { name in
            all.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
        }
        // A proxy may have terminated TLS.
        isSecure = request.usesTLS || request.header("origin")?.hasPrefix("https:") == true
    }

    /// The token; nil if the request has none.
    package var token: String? {
        guard parts[0] != nil else { return nil }
        var token: String = ""
        for part in parts {
            token += part ?? ""
            if part?.utf8.count != Self.partBytes { break }
        }
        return token
    }

    /// Returns the headers that give the browser a token of at most ``maxTokenBytes``, in the place of its own.
    ///
    /// With an empty token they remove the cookie.
    package func headers(keeping token: String, seconds: Int64) -> [(name: String, value: String)] {
        let bytes: [UInt8] = Array(token.utf8)
        let rules: String = "Path=/; HttpOnly; SameSite=Strict" + (isSecure ? "; Secure" : "")
        return names.indices.compactMap { index in
            let part: String = String(
                decoding: bytes.dropFirst(index * Self.partBytes).prefix(Self.partBytes),
                as: UTF8.self)
            guard index == 0 || !part.isEmpty || parts[index] != nil else { return nil }
            return (
                "Set-Cookie",
                "\(names[index])=\(part); Max-Age=\(part.isEmpty ? 0 : seconds); \(rules)"
            )
        }
    }
}
