package import Configuration
import Encoding
package import Scheduling
package import Security
package import Syscalls

/// A row in the table of the admin listener: which requests it takes, and what answers them.
///
/// The broker's own rows are `AdminPages.routes`, and a service has its own in ``Service/routes(of:)``. The first row
/// that fits answers; rows with a whole path come before those with a prefix. The table refuses other methods (405),
/// other paths (404), a wrong login (401) and a body that is too large (413).
package struct HttpRoute: Sendable {
    /// Words a refusal of the listener as the row's clients expect it.
    package typealias Refusal = @Sendable (_ status: Int, _ reason: String) -> HttpAnswer

    /// How the clients of a service's row log in.
    package enum Login: Sendable {
        /// As Kafka's clients do, with each request.
        case usual
        /// With a name and a password, which may stand in a form; the request then has a ``RouteRequest/token``.
        case tradedForToken
        /// Everybody reaches the row, without any permissions; it checks a signature of its own.
        case checkedByRoute
    }

    /// The row exists only where `strom.admin.services` has its service.
    package let service: AdminService
    /// A row for GET also answers HEAD; nil takes every method, and every path below ``path``.
    package let method: String?
    /// A segment in braces stands for any that is not empty: `/subjects/{subject}/versions`.
    package let path: String
    /// Whether it answers without authentication, as the probes of containers need it.
    package let isOpen: Bool
    package let login: Login
    /// The most bytes that a body may have; with nil a body is read and dropped.
    package let maxBodyBytes: Int?
    package let refusal: Refusal
    package let answer: @Sendable (RouteRequest, HttpReply) -> Void

    /// A page beside the metrics, which shows no more than they do.
    ///
    /// `answer` may wait: open rows share one thread, and the others another. It is also asked while the broker joins
    /// its cluster.
    package init(
        _ method: String, _ path: String, isOpen: Bool = false, maxBodyBytes: Int? = nil,
        answer: @escaping @Sendable (RouteRequest) -> HttpAnswer
    ) {
        service = .metrics
        self.method = method
        self.path = path
        self.isOpen = isOpen
        login = .usual
        self.maxBodyBytes = maxBodyBytes
        refusal = { HttpAnswer($0, $1) }
        self.answer = { request, reply in reply.send(answer(request)) }
    }

    /// All requests of a service, at `prefix` and below it; `/` takes every path that no other row has.
    ///
    /// The longest prefix wins, and a segment that ends with `*` stands for all that begin so.
    /// `answer` is asked only while the broker serves, on the thread of the socket.
    /// Probes need that thread too, so it hands over whatever may wait or take long.
    package init(
        of service: AdminService, below prefix: String, login: Login = .usual, maxBodyBytes: Int,
        refusal: @escaping Refusal, answer: @escaping @Sendable (RouteRequest, HttpReply) -> Void
    ) {
        self.service = service
        method = nil
        path = prefix
        isOpen = false
        self.login = login
        self.maxBodyBytes = maxBodyBytes
        self.refusal = refusal
        self.answer = answer
    }
}

/// What a route is asked; percent signs are decoded.
package struct RouteRequest: Sendable {
    /// In capitals; HEAD is asked as GET, and the listener leaves the body out.
    package var method = "GET"
    package var isHead: Bool = false
    package var usesTLS: Bool = false
    /// The whole path as it was sent, with its percent signs.
    package var path: String = ""
    /// The segments of the path below the row's prefix, without empty ones: `/subjects/a%2Fb/` has `subjects` and `a/b`.
    package var segments: [String] = []
    /// The segments of the path that stand where the route has braces, in their order.
    package var parameters: [String] = []
    /// The query in its order; a name may come several times.
    package var query: [(name: String, value: String)] = []
    /// The headers in their order, with names in small letters.
    package var headers: [(name: String, value: String)] = []
    package var body: [UInt8] = []
    /// Who has logged in; anonymous for an open route, and on a listener without logins.
    package var principal = Principal.anonymous
    /// Where the request comes from.
    package var address: IPAddress = .any4
    /// Whether the client has closed its connection; for any thread, and it costs a system call.
    package var hasLeft: @Sendable () -> Bool = { false }
    /// Checks the login again, which may take some milliseconds; nil while it holds.
    package var recheck: @Sendable () -> (status: Int, reason: String)? = { nil }
    /// What the principal may do: nothing, until the listener has admitted the request.
    package var permissions = RoutePermissions.none
    /// What the login was traded for; nil on other rows, and where clients send no passwords.
    package var token: (text: String, seconds: Int64)?

    package init() {}

    /// The first value of a header, whose name is written in small letters.
    package func header(_ name: String) -> String? { headers.first { $0.name == name }?.value }

    /// The first value of a field, if the body is a form (`application/x-www-form-urlencoded`).
    package func formField(_ name: String) -> String? {
        let start = Array("\(name)=".utf8)
        let field = body.split(separator: UInt8(ascii: "&")).first { $0.starts(with: start) }
        let value = field?.dropFirst(start.count).map { $0 == UInt8(ascii: "+") ? 0x20 : $0 }
        return value.map { String(decoding: $0, as: UTF8.self).percentDecoded }
    }
}

/// An answer over HTTP.
package struct HttpAnswer: Sendable {
    package let status: Int
    /// The `Content-Type`.
    package let type: String
    package let body: [UInt8]
    /// Makes the pieces that follow ``body``, each when the client has taken the one before; nil if none follow.
    package let rest: Pieces?
    /// Where ``rest`` runs if it may wait for long; nil for the thread of the metrics.
    package var queue: WorkQueue?
    /// The size of a streamed answer with all its pieces; without it, they are sent in chunks.
    package var byteCount: Int?
    /// Beside `Content-Type`.
    package var headers: [(name: String, value: String)] = []

    /// Returns the next piece of a streamed answer, or nil at its end.
    package typealias Pieces = @Sendable () -> [UInt8]?

    package init(
        _ status: Int, type: String = "text/plain; charset=utf-8", _ body: [UInt8],
        rest: Pieces? = nil
    ) {
        self.rest = rest
        self.status = status
        self.type = type
        self.body = body
    }

    /// A line of text.
    package init(_ status: Int, _ line: String) {
        self.init(status, Array((line + "\n").utf8))
    }
}
