import CHttp
import ClusterBroker
package import Syscalls

/// Serves HTTP on a socket, with a thread of its own: libmicrohttpd, loaded when this is made.
@safe package final class HttpServer: Sendable {
    private let routes: RouteTable
    private let running = Lock<Running?>(nil)

    /// The library's server; it locks by itself.
    @safe private struct Running: @unchecked Sendable {
        let server: OpaquePointer
    }

    /// Why there is no server.
    package struct Failure: Error, Equatable {
        package let reason: String
    }

    /// Loads the library, where it is not loaded yet: so that a broker knows before it starts.
    package static func load() throws(Failure) {
        var problem: UnsafePointer<CChar>? = nil
        guard unsafe http_load(&problem) == 0 else { return }
        throw Failure(reason: unsafe problem.map { unsafe String(cString: $0) } ?? "")
    }

    /// Connections at a time; who comes to read figures needs one.
    private static let connections: UInt32 = 16

    /// A private key and its certificates, both in PEM and without a password, and how they may be used.
    package struct Identity: Sendable {
        package let key: String
        package let certificates: String
        package let priorities: TLSPriorities

        package init(key: String, certificates: String, priorities: TLSPriorities) {
            self.key = key
            self.certificates = certificates
            self.priorities = priorities
        }
    }

    /// Begins to serve the connections of a listening socket, with an identity over TLS; the routes are asked on the server's thread, one request at a time.
    package init(
        on socket: consuming FileDescriptor, as identity: Identity? = nil,
        routes: RouteTable
    ) throws(Failure) {
        self.routes = routes
        var problem: UnsafePointer<CChar>? = nil
        // The server is stopped before this object goes.
        let context = unsafe Unmanaged.passUnretained(self).toOpaque()
        let started = unsafe http_start(
            socket.release(), Self.connections, Self.handler, context, identity?.key,
            identity?.certificates, identity?.priorities.description, &problem)
        guard let started = unsafe started else {
            throw Failure(reason: unsafe problem.map { unsafe String(cString: $0) } ?? "")
        }
        let server = unsafe Running(server: started)
        running.withLock { $0 = server }
    }

    deinit { stop() }

    /// Serves no more; on return nobody is being answered.
    package func stop() {
        let ended = running.withLock { running in
            defer { running = nil }
            return running
        }
        if let ended { unsafe http_stop(ended.server) }
    }

    /// The library holds each exchange from `begin` to `end`.
    private static var handler: http_handler {
        unsafe http_handler(
            begin: { context, head in
                guard let context = unsafe context else { return nil }
                let server = unsafe Unmanaged<HttpServer>.fromOpaque(context).takeUnretainedValue()
                let exchange = unsafe server.routes.begin(
                    String(cString: head.method), String(cString: head.path),
                    query: fields(head.query), headers: fields(head.headers))
                return unsafe Unmanaged.passRetained(exchange).toOpaque()
            },
            receive: { held, bytes, count in
                unsafe exchange(held)?.receive(UnsafeRawBufferPointer(start: bytes, count: count))
            },
            answer: { held, reply in
                guard let answer = unsafe exchange(held)?.answer() else { return }
                unsafe answer.body.withUnsafeBytes { body in
                    unsafe http_fill(
                        reply, UInt32(answer.status), answer.type, body.baseAddress, body.count)
                }
            },
            end: { held in
                guard let held = unsafe held else { return }
                unsafe Unmanaged<HttpExchange>.fromOpaque(held).release()
            })
    }
}

private func exchange(_ held: UnsafeMutableRawPointer?) -> HttpExchange? {
    guard let held = unsafe held else { return nil }
    return unsafe Unmanaged<HttpExchange>.fromOpaque(held).takeUnretainedValue()
}

private func fields(_ list: http_fields) -> [(name: String, value: String)] {
    var fields: [(name: String, value: String)] = []
    for index in unsafe 0..<list.count {
        guard let field = unsafe list.items?[index] else { break }
        unsafe fields.append((String(cString: field.name), String(cString: field.value)))
    }
    return fields
}
