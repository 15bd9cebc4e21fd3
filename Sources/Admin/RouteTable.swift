package import ClusterBroker
package import Security

/// The routes of a listener, and who may ask them.
package struct RouteTable: Sendable {
    /// Finds who sends an `Authorization` header, which may be empty; nil refuses the request.
    package typealias Login = @Sendable (_ authorization: String) -> Principal?

    private let routes: [HttpRoute]
    private let login: Login

    package init(_ routes: [HttpRoute], login: @escaping Login = { _ in .anonymous }) {
        self.routes = routes
        self.login = login
    }

    /// Begins a request whose head has come; `path` and `query` still have their percent signs.
    ///
    /// The login comes first: who has none learns nothing of the routes, and no body of theirs is kept.
    package func begin(
        _ method: String, _ path: String, query: [(name: String, value: String)] = [],
        headers: [(name: String, value: String)] = []
    ) -> HttpExchange {
        var request = RouteRequest()
        for (name, value) in query { request.query.append((decoded(name), decoded(value))) }
        for (name, value) in headers { request.headers.append((name.lowercased(), value)) }
        let asked = segments(of: path).map(decoded)
        let ofPath = routes.filter { $0.parameters(in: asked) != nil }
        let route = ofPath.first { $0.takes(method) }
        if !(route?.isOpen ?? ofPath.contains { $0.isOpen }) {
            guard let principal = login(request.header("authorization") ?? "") else {
                return HttpExchange(HttpAnswer(401, "the user or the password is missing or wrong"))
            }
            request.principal = principal
        }
        guard let route else {
            return HttpExchange(refusal(of: method, by: ofPath.isEmpty ? routes : ofPath))
        }
        request.parameters = route.parameters(in: asked) ?? []
        return HttpExchange(route, request)
    }

    /// Says what could be asked instead.
    private func refusal(of method: String, by routes: [HttpRoute]) -> HttpAnswer {
        var (methods, pages) = ([String](), [String]())
        for route in routes {
            methods += route.methods.filter { !methods.contains($0) }
            if route.takes("GET") { pages.append(route.path) }
        }
        guard !methods.contains(method) else {
            return HttpAnswer(404, "not found; try \(list(pages, "or"))")
        }
        return HttpAnswer(
            405, "only \(list(methods, "and")) \(methods.count == 1 ? "is" : "are") supported")
    }

    private func list(_ words: [String], _ conjunction: String) -> String {
        guard words.count > 1, let last = words.last else { return words.joined() }
        return "\(words.dropLast().joined(separator: ", ")) \(conjunction) \(last)"
    }

    /// Decodes percent signs (RFC 3986); one without two hexadecimal digits stays.
    private func decoded(_ text: String) -> String {
        var (bytes, rest) = ([UInt8](), Array(text.utf8)[...])
        while let byte = rest.popFirst() {
            guard byte == UInt8(ascii: "%"), let high = digit(rest.first),
                let low = digit(rest.dropFirst().first)
            else {
                bytes.append(byte)
                continue
            }
            bytes.append(high << 4 | low)
            rest = rest.dropFirst(2)
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private func digit(_ byte: UInt8?) -> UInt8? {
        byte.flatMap { UInt8(String(Unicode.Scalar($0)), radix: 16) }
    }
}

private func segments(of path: String) -> [String] {
    Array(path.utf8).split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
}

extension HttpRoute {
    fileprivate var methods: [String] { method == "GET" ? ["GET", "HEAD"] : [method ?? ""] }

    fileprivate func takes(_ method: String) -> Bool { methods.contains(method) }

    /// The segments that stand where the path has braces; nil if they are those of another path.
    fileprivate func parameters(in asked: [String]) -> [String]? {
        let own = segments(of: path)
        guard own.count == asked.count else { return nil }
        var parameters: [String] = []
        for (own, asked) in zip(own, asked) {
            let isParameter = own.hasPrefix("{")
            guard isParameter ? !asked.isEmpty : own == asked else { return nil }
            if isParameter { parameters.append(asked) }
        }
        return parameters
    }
}
