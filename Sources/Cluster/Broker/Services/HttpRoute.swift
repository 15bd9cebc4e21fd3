package import Security

/// A row in the table of the admin listener: a method, a path, and what answers them.
///
/// The broker's own rows are `AdminPages.routes`, and a service has its own in ``Service/routes(of:)``. The first row
/// that fits answers. The table refuses other methods (405), other paths (404), a wrong login (401) and a body that is
/// too large (413).
package struct HttpRoute: Sendable {
    /// A row for GET also answers HEAD.
    package let method: String
    /// A segment in braces stands for any that is not empty: `/subjects/{subject}/versions`.
    package let path: String
    /// Whether it answers without a login, as the probes of containers need it.
    package let isOpen: Bool
    /// The most bytes that a body may have; with nil a body is read and dropped.
    package let largestBody: Int?
    /// Runs on the listener's one thread, so probes wait for it.
    ///
    /// It is also asked while the broker joins its cluster.
    package let answer: @Sendable (RouteRequest) -> HttpAnswer

    package init(
        _ method: String, _ path: String, isOpen: Bool = false, largestBody: Int? = nil,
        answer: @escaping @Sendable (RouteRequest) -> HttpAnswer
    ) {
        self.method = method
        self.path = path
        self.isOpen = isOpen
        self.largestBody = largestBody
        self.answer = answer
    }
}

/// What a route is asked; percent signs are decoded.
package struct RouteRequest: Sendable {
    /// The segments of the path that stand where the route has braces, in their order.
    package var parameters: [String] = []
    /// The query in its order; a name may come several times.
    package var query: [(name: String, value: String)] = []
    /// The headers in their order, with names in small letters.
    package var headers: [(name: String, value: String)] = []
    package var body: [UInt8] = []
    /// Who has logged in; anonymous for an open route, and on a listener without logins.
    package var principal = Principal.anonymous

    package init() {}

    /// The first value of a header, whose name is written in small letters.
    package func header(_ name: String) -> String? { headers.first { $0.name == name }?.value }
}

/// An answer over HTTP.
package struct HttpAnswer: Sendable {
    package let status: Int
    /// The `Content-Type`, of at most 63 bytes.
    package let type: String
    package let body: [UInt8]

    package init(_ status: Int, type: String = "text/plain; charset=utf-8", _ body: [UInt8]) {
        self.status = status
        self.type = type
        self.body = body
    }

    /// A line of text.
    package init(_ status: Int, _ line: String) {
        self.init(status, Array((line + "\n").utf8))
    }
}
