import EventLoop
package import GatewayNetwork
package import Syscalls

/// The listener on which a broker tells of itself: a server for each of its sockets.
package struct AdminServer: Sendable {
    /// Where it can be connected to.
    package let address: SocketAddress
    private let servers: [HttpServer]

    /// The pages that need no login: probes of containers and load balancers have none.
    private static let openPaths = ["/healthz", "/readyz", "/insyncz"]

    /// Begins to answer on a bound listener; `accepts` judges the `Authorization` header, which may be empty.
    package init(
        on listener: BoundListener, as identity: HttpServer.Identity? = nil,
        accepts: @escaping @Sendable (_ authorization: String) -> Bool,
        answer: @escaping @Sendable (_ method: String, _ path: String) -> HttpAnswer
    ) throws(HttpServer.Failure) {
        address = listener.address
        servers = try listener.sockets.map { socket throws(HttpServer.Failure) in
            let descriptor: FileDescriptor
            do throws(Errno) {
                descriptor = try socket.duplicate()
            } catch {
                throw HttpServer.Failure(reason: "\(error)")
            }
            return try HttpServer(
                on: descriptor, as: identity,
                admits: { Self.openPaths.contains($0) || accepts($1) }, answer: answer)
        }
    }

    /// Answers nobody any more.
    package func stop() {
        for server in servers { server.stop() }
    }
}
