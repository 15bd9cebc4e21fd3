package import ClusterBroker
import Configuration
import Encoding
package import Security

/// Finds the route of each request at one address, and decides who may use it.
///
/// There are two kinds of routes. A page, such as `/metrics`, has a whole path. A service has a prefix. The
/// ``Authenticator`` checks both, unless the pages have a ``Login`` of their own. Pages come first, and then the longest prefix wins.
package struct RouteTable: Sendable {
    /// Returns the principal of an `Authorization` header for the metrics, which may be empty; nil refuses the request.
    package typealias Login = @Sendable (_ authorization: String) -> Principal?
    /// Decides on a request by its head.
    package typealias Authenticator = @Sendable (RouteRequest, HttpPeer, HttpRoute) -> Admission

    private struct Row {
        let route: HttpRoute
        /// The segments of the route's path; a prefix has no empty ones.
        let segments: [String]
    }

    let capacity: HttpCapacity
    /// The rows with a whole path, and those with a prefix.
    private let pages: [Row]
    private let services: [Row]
    private let login: Login?
    private let authenticator: Authenticator

    /// The route that formats refusals of requests which match no other route.
    private static let nowhere = HttpRoute("GET", "") { _ in HttpAnswer(404, "not found") }

    private static let unknown = Admission.refused(
        status: 401, reason: "the user or the password is missing or wrong")

    /// Creates a table; without an `authenticator` it refuses all requests for services.
    package init(
        _ routes: [HttpRoute], _ capacity: HttpCapacity,
        login: Login? = { _ in .anonymous },
        authenticator: @escaping Authenticator = { _, _, _ in
            .refused(status: 403, reason: "nobody may ask")
        }
    ) {
        pages = routes.filter { $0.method != nil }
            .map { Row(route: $0, segments: segments(of: $0.path)) }
        services = routes.filter { $0.method == nil }
            .map { Row(route: $0, segments: segments(of: $0.path).filter { !$0.isEmpty }) }
            .sorted { $0.segments.count > $1.segments.count }
        self.capacity = capacity
        self.login = login
        self.authenticator = authenticator
    }

    /// Begins a request whose headers have arrived; `path` and `query` are still percent-encoded.
    ///
    /// The login is checked first, so the body of a client without one is not kept.
    /// `wake` is called, on any thread, when a step of the exchange that had no result should be tried again.
    package func begin(
        _ method: String, _ path: String, query: [(name: String, value: String)] = [],
        headers: [(name: String, value: String)] = [], from client: HttpPeer,
        wake: @escaping @Sendable () -> Void
    ) -> HttpExchange {
        var request = RouteRequest()
        request.method = method == "HEAD" ? "GET" : method
        request.isHead = method == "HEAD"
        request.usesTLS = client.usesTLS
        request.path = path
        request.address = client.address
        request.hasLeft = client.hasLeft
        request.query = query.map { ($0.name.percentDecoded, $0.value.percentDecoded) }
        request.headers = headers.map { ($0.name.lowercased(), $0.value) }
        let asked = segments(of: path).map { $0.percentDecoded }
        request.segments = asked.filter { !$0.isEmpty }
        if asksForConsole(request) { request.segments = ["console"] }
        let ofPath = pages.filter { parameters(of: $0, in: asked) != nil }
        if ofPath.isEmpty,
            let row = services.first(where: { request.segments.starts(with: $0.segments, by: fits) }
            )
        {
            request.segments.removeFirst(row.segments.count)
            let admission = authenticator(request, client, row.route)
            request.recheck = { [authenticator, request] in
                authenticator(request, client, row.route).refusal
            }
            let duplex = DuplexStream(row.route, request, capacity, wake: wake) { [authenticator] in
                authenticator($0, client, row.route)
            }
            return HttpExchange(row.route, request, admission, capacity, duplex: duplex, wake: wake)
        }
        let row = ofPath.first { $0.route.takes(method) }
        let isOpen = row?.route.isOpen ?? ofPath.contains { $0.route.isOpen }
        let authorization = request.header("authorization") ?? ""
        let admission: Admission
        if !isOpen, login == nil, let row {
            admission = authenticator(request, client, row.route)
        } else if let principal = isOpen || login == nil ? .anonymous : login?(authorization) {
            admission =
                row == nil
                ? refusal(of: method, by: ofPath.isEmpty ? pages : ofPath)
                : .granted(principal, .all)
        } else {
            // The refusal of a wrong login is delayed.
            admission = authorization.isEmpty ? Self.unknown : .pending { Self.unknown }
        }
        request.parameters = row.flatMap { parameters(of: $0, in: asked) } ?? []
        return HttpExchange(
            row?.route ?? Self.nowhere, request, admission, capacity,
            wake: wake)
    }

    /// Whether a browser requests `/`; it tests for XHTML, because Java's registry clients accept `text/html` too.
    private func asksForConsole(_ request: RouteRequest) -> Bool {
        request.path == "/" && request.method == "GET"
            && request.header("accept")?.contains("application/xhtml+xml") == true
            && services.contains { $0.route.service == .console }
    }

    /// Returns the values of the parameters in the row's path, or nil if `asked` is another path.
    private func parameters(of row: Row, in asked: [String]) -> [String]? {
        guard row.segments.count == asked.count else { return nil }
        var parameters: [String] = []
        for (own, asked) in zip(row.segments, asked) {
            let isParameter = own.hasPrefix("{")
            guard isParameter ? !asked.isEmpty : own == asked else { return nil }
            if isParameter { parameters.append(asked) }
        }
        return parameters
    }

    /// Refuses a request with 404 or 405, and names the paths or methods that exist.
    private func refusal(of method: String, by rows: [Row]) -> Admission {
        var methods: [String] = []
        var paths: [String] = []
        for route in rows.map(\.route) {
            methods += route.methods.filter { !methods.contains($0) }
            if route.takes("GET") { paths.append(route.path) }
        }
        guard !methods.contains(method) else {
            return .refused(status: 404, reason: "not found; try \(list(paths, "or"))")
        }
        let verb = methods.count == 1 ? "is" : "are"
        return .refused(status: 405, reason: "only \(list(methods, "and")) \(verb) supported")
    }

    private func list(_ words: [String], _ conjunction: String) -> String {
        guard words.count > 1, let last = words.last else { return words.joined() }
        return "\(words.dropLast().joined(separator: ", ")) \(conjunction) \(last)"
    }
}

private func fits(_ segment: String, _ pattern: String) -> Bool {
    pattern.hasSuffix("*") ? segment.hasPrefix(pattern.dropLast()) : segment == pattern
}

private func segments(of path: String) -> [String] {
    Array(path.utf8).split(separator: UInt8(ascii: "/"), omittingEmptySubsequences: false)
        .map { String(decoding: $0, as: UTF8.self) }
}

extension HttpRoute {
    fileprivate var methods: [String] {
        method.map { $0 == "GET" ? ["GET", "HEAD"] : [$0] } ?? []
    }

    fileprivate func takes(_ method: String) -> Bool { methods.contains(method) }
}
