import ClusterBroker
import Configuration
import Encoding
import Security

/// The files of the console; they hold no data, so they need no login.
enum ConsoleFiles {
    static var route: HttpRoute {
        HttpRoute(
            of: .console, below: "/console", login: .checkedByRoute, maxBodyBytes: 0,
            refusal: { HttpAnswer($0, $1) }, answer: { $1.send(answer($0)) })
    }

    private static let types: [String: String] = [
        "html": "text/html", "js": "text/javascript", "css": "text/css", "svg": "image/svg+xml",
    ]
    /// With trusted types, the browser refuses to turn text into markup.
    private static let policy: String =
        "default-src 'self'; base-uri 'none'; form-action 'self'; frame-ancestors 'none'; "
        + "require-trusted-types-for 'script'"

    static func answer(_ request: RouteRequest) -> HttpAnswer {
        guard request.method == "GET" else {
            return HttpAnswer(405, "only GET and HEAD are supported")
        }
        // All URLs are relative, so that a proxy may add a prefix.
        guard !request.segments.isEmpty || request.path.hasSuffix("console/") else {
            var answer = HttpAnswer(302, "the console is at /console/")
            answer.headers = [("Location", "console/")]
            return answer
        }
        let name = request.segments.isEmpty ? "index.html" : request.segments.joined(separator: "/")
        guard let bytes = Asset.all.first(where: { $0.path == "console/\(name)" })?.bytes,
            let type = name.split(separator: ".").last.flatMap({ types[String($0)] })
        else { return HttpAnswer(404, "not found; try /console/") }
        let tag = "\"\(Base64.address(HashFunction.sha256.code(for: bytes, key: [])).prefix(16))\""
        let isKnown = request.header("if-none-match")?.hasSuffix(tag) == true
        var answer = HttpAnswer(isKnown ? 304 : 200, type: "\(type); charset=utf-8", bytes)
        answer.headers = [
            ("ETag", tag), ("Cache-Control", "no-cache"), ("Content-Security-Policy", policy),
            ("X-Content-Type-Options", "nosniff"), ("Cross-Origin-Opener-Policy", "same-origin"),
        ]
        return answer
    }
}
