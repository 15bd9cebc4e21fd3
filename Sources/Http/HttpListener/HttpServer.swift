import CHttp
import ClusterBroker
package import Syscalls

/// Serves HTTP on one socket with libmicrohttpd, which runs a thread of its own.
///
/// The library parses requests and does TLS. Its callbacks drive one ``HttpExchange`` for each request.
@safe package final class HttpServer: Sendable {
    private let routes: RouteTable
    /// What each connection counts in the ledger.
    private let connectionBytes: Int
    private let identity: HttpIdentity?
    private let servedKey: Lock<HttpIdentity.Key?>
    private let running = Lock<Running?>(nil)

    /// The library's server; it is safe to send because the library has its own locks.
    @safe private struct Running: @unchecked Sendable {
        let server: OpaquePointer
    }

    /// Why there is no server.
    package struct Failure: Error, Equatable {
        package let reason: String

        package init(reason: String) { self.reason = reason }
    }

    /// Loads the library if necessary, so that a broker can report a missing one before it starts.
    package static func load() throws(Failure) {
        var problem: UnsafePointer<CChar>? = nil
        guard unsafe http_load(&problem) == 0 else { return }
        throw Failure(reason: unsafe problem.map { unsafe String(cString: $0) } ?? "")
    }

    /// Begins to serve the connections of a listening socket, with an identity over TLS.
    package init(
        on socket: consuming FileDescriptor, as identity: HttpIdentity? = nil,
        routes: RouteTable
    ) throws(Failure) {
        self.routes = routes
        self.identity = identity
        let key = identity?.key()
        servedKey = Lock(key)
        connectionBytes = HttpCapacity.byteCount(ofConnectionWithTLS: identity != nil)
        var problem: UnsafePointer<CChar>? = nil
        // The server is stopped before this object goes.
        let context = unsafe Unmanaged.passUnretained(self).toOpaque()
        let started = unsafe http_start(
            socket.release(), UInt32(routes.capacity.connections), Self.handler, context,
            key?.key, key?.certificates, identity?.priorities.description,
            identity?.asksForCertificate ?? false, &problem)
        guard let started = unsafe started else {
            throw Failure(reason: unsafe problem.map { unsafe String(cString: $0) } ?? "")
        }
        let server = unsafe Running(server: started)
        running.withLock { $0 = server }
    }

    deinit { stop() }

    /// Answers the suspended requests with 503 and serves no more; on return nobody is being answered.
    package func stop() {
        let ended = running.withLock { running in
            defer { running = nil }
            return running
        }
        if let ended { unsafe http_stop(ended.server) }
    }

    private func renewKey(of server: OpaquePointer?) {
        guard let key = identity?.key(), servedKey.withLock({ $0 }) != key,
            unsafe http_replace_key(server, key.key, key.certificates)
        else { return }
        servedKey.withLock { $0 = key }
    }

    /// The library holds each exchange from `begin` to `end`.
    private static var handler: http_handler {
        unsafe http_handler(
            count: { context, change in
                Crashes.watchStack()
                guard let server = unsafe httpServer(context) else { return }
                server.routes.capacity.memory.enter(Int(change) * server.connectionBytes)
            },
            renew: { context, server in unsafe httpServer(context)?.renewKey(of: server) },
            begin: { context, connection, head in
                guard let server = unsafe httpServer(context) else { return nil }
                let connection = unsafe Connection(connection)
                var client = unsafe client(head, usesTLS: server.identity != nil)
                client.hasLeft = { connection.hasLeft }
                let exchange = unsafe server.routes.begin(
                    String(cString: head.method), String(cString: head.path),
                    query: fields(head.query), headers: fields(head.headers),
                    from: client
                ) { connection.wake() }
                return unsafe Unmanaged.passRetained(exchange).toOpaque()
            },
            takes_body: { held in unsafe exchange(held)?.takesBody ?? true },
            skips_body: { held in unsafe exchange(held)?.skipsBody ?? false },
            is_duplex: { held in unsafe exchange(held)?.duplex != nil },
            converse: { held, connection, bytes, count, isLast in
                let piece = unsafe Array(UnsafeRawBufferPointer(start: bytes, count: count))
                let socket = unsafe Connection(connection)
                switch unsafe exchange(held)?.converse(piece, isLast: isLast, on: socket) ?? .close
                {
                case .more: return HTTP_MORE
                case .later: return HTTP_LATER
                case .close: return HTTP_END
                }
            },
            receive: { held, bytes, count in
                let piece = unsafe Array(UnsafeRawBufferPointer(start: bytes, count: count))
                return unsafe exchange(held)?.receive(piece) ?? false
            },
            answer: { held, reply in
                guard let answer = unsafe exchange(held)?.answer() else { return false }
                let status = UInt32(answer.status)
                if answer.rest == nil {
                    unsafe http_fill(reply, status, answer.type, answer.body, answer.body.count)
                } else {
                    let size = answer.byteCount.map { UInt64($0) } ?? .max
                    unsafe http_stream(reply, status, answer.type, size)
                }
                for (name, value) in answer.headers { unsafe http_add_header(reply, name, value) }
                return true
            },
            read: { held, room, size in
                switch unsafe exchange(held)?.stream?.read(atMost: size) ?? .broken {
                case .bytes(let bytes):
                    let room = unsafe UnsafeMutableRawBufferPointer(start: room, count: size)
                    unsafe bytes.withUnsafeBytes { unsafe room.copyMemory(from: $0) }
                    return bytes.count
                case .later: return HTTP_LATER
                case .end: return HTTP_END
                case .broken: return HTTP_BROKEN
                }
            },
            give_up: { held in unsafe exchange(held)?.abort() },
            end: { held in
                guard let held = unsafe held else { return }
                unsafe Unmanaged<HttpExchange>.fromOpaque(held).release()
            })
    }
}

/// A connection that can be woken, even after it has closed.
///
/// It is safe to send, because the C side counts references to it and locks it.
@safe private final class Connection: DuplexSocket, @unchecked Sendable {
    private let pointer: OpaquePointer?

    init(_ pointer: OpaquePointer?) {
        unsafe self.pointer = pointer
        unsafe http_retain(pointer)
    }

    deinit { unsafe http_release(pointer) }

    var hasLeft: Bool { unsafe http_has_left(pointer) }

    var hasInput: Bool { unsafe http_has_input(pointer) }

    func send(_ bytes: ArraySlice<UInt8>) -> Int? {
        let count = unsafe bytes.withUnsafeBytes {
            unsafe http_send(pointer, $0.baseAddress, $0.count)
        }
        return count < 0 ? nil : count
    }

    func wake() { unsafe http_wake(pointer) }
}

private func httpServer(_ context: UnsafeMutableRawPointer?) -> HttpServer? {
    guard let context = unsafe context else { return nil }
    return unsafe Unmanaged<HttpServer>.fromOpaque(context).takeUnretainedValue()
}

private func client(_ head: http_head, usesTLS: Bool) -> HttpPeer {
    let chain = unsafe Array(
        UnsafeBufferPointer(start: head.certificates, count: head.certificates_size))
    let address = unsafe IPAddress(String(cString: head.peer))
    return HttpPeer(at: address ?? .any4, certificates: chain, usesTLS: usesTLS)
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
