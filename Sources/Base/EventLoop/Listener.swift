package import Syscalls

/// A socket that is bound and listens; any thread may hold it until a loop serves it.
package final class ListeningSocket: Sendable {
    /// Where it listens, with the port that it was given.
    package let address: SocketAddress
    fileprivate let socket: Socket

    /// Binds the address; see ``Socket/listening(on:backlog:alsoVersion4:buffers:)``.
    package init(
        on address: SocketAddress, backlog: Int32, alsoVersion4: Bool = false,
        buffers: SocketBuffers = .system
    ) throws(Errno) {
        socket = try .listening(
            on: address, backlog: backlog, alsoVersion4: alsoVersion4, buffers: buffers)
        self.address = try socket.localAddress()
    }

    /// Accepts a connection outside any loop, non-blocking; nil if none waits.
    package func takeCaller() -> Socket? {
        guard let (descriptor, _) = try? socket.accept() else { return nil }
        return Socket(FileDescriptor(owning: descriptor))
    }

    /// Closes the connections that wait to be accepted, up to a limit; any thread may call it.
    package func refuseCallers(atMost count: Int) {
        for _ in 0..<count {
            guard case .some = takeCaller() else { return }
        }
    }

    /// The socket under another descriptor, for a server that takes its connections by itself.
    package func duplicate() throws(Errno) -> FileDescriptor {
        try socket.descriptor.duplicate()
    }
}

/// Takes the connections of a listening socket.
///
/// If the process has no descriptor left, the listener uses a reserved one to accept the connection and close it.
/// Otherwise the connection would stay in the queue and wake the loop for ever. If the kernel has no memory for a
/// connection, the listener waits a moment.
package final class Listener: Channel {
    private let listening: ListeningSocket
    private let loop: EventLoop
    private let accepted: (consuming FileDescriptor, SocketAddress) -> Void
    private let failed: (Errno) -> Void
    private var spare: FileDescriptor?
    private var token: ChannelToken?
    /// The number of active pauses; a readiness event from before a pause may still arrive in the same turn.
    private var pauses = 0

    /// Limits the connections accepted in one turn, so that a flood of them does not starve existing ones.
    private static let perTurn = 64
    /// How long to wait for descriptors or memory.
    private static let pauseMs: Int64 = 100

    /// Begins to take connections.
    ///
    /// `accepted` is given each connection, non-blocking, with the peer's address. `failed` is told why a
    /// connection is refused or has to wait.
    package init(
        _ listening: ListeningSocket, on loop: EventLoop,
        accepted: @escaping (consuming FileDescriptor, SocketAddress) -> Void,
        failed: @escaping (Errno) -> Void = { _ in }
    ) throws(Errno) {
        self.failed = failed
        self.listening = listening
        self.loop = loop
        self.accepted = accepted
        spare = try Self.makeSpare()
        token = try loop.add(self, descriptor: listening.socket.descriptor.rawValue, for: .reading)
    }

    /// Takes no more connections; those that wait to be taken are refused.
    package func stop() {
        guard let token else { return }
        loop.remove(token, descriptor: listening.socket.descriptor.rawValue)
        listening.socket.stopListening()
        self.token = nil
    }

    /// Stops accepting connections; each call must be balanced by a call of ``resume()``.
    package func pause() {
        pauses += 1
        guard let token, pauses == 1 else { return }
        loop.change(token, descriptor: listening.socket.descriptor.rawValue, to: [])
    }

    /// Ends one pause; after the last of them connections are taken again.
    package func resume() {
        pauses -= 1
        guard let token, pauses == 0 else { return }
        loop.change(token, descriptor: listening.socket.descriptor.rawValue, to: .reading)
    }

    /// Takes the connections that wait.
    package func ready(for readiness: Readiness) {
        for _ in 0..<Self.perTurn where token != nil && pauses == 0 {
            do {
                guard let (descriptor, peer) = try listening.socket.accept() else { return }
                accepted(FileDescriptor(owning: descriptor), peer)
            } catch {
                respond(to: error)
            }
        }
    }

    /// What to do when a connection could not be taken.
    enum Response {
        /// Refuse it, since no descriptor is left for it.
        case refuse
        /// Leave it in the queue for a moment.
        case wait
        /// Take the next one: this one failed before it was taken (accept(2)).
        case goOn

        init(to error: Errno) {
            switch error {
            case .tooManyOpenFiles, .tooManyOpenFilesInSystem: self = .refuse
            case .outOfMemory, .noBufferSpace: self = .wait
            default: self = .goOn
            }
        }
    }

    private func respond(to error: Errno) {
        switch Response(to: error) {
        case .refuse:
            failed(error)
            refuseOne()
        case .wait:
            failed(error)
            waitAMoment()
        case .goOn: break
        }
    }

    /// Takes a connection with the descriptor that was kept back, and closes it.
    private func refuseOne() {
        if spare == nil { spare = try? Self.makeSpare() }
        guard spare != nil else {
            waitAMoment()
            return
        }
        spare = nil
        if let (descriptor, _) = try? listening.socket.accept() {
            _ = FileDescriptor(owning: descriptor)
        }
        spare = try? Self.makeSpare()
    }

    /// Takes nothing until there may be descriptors and memory again.
    private func waitAMoment() {
        pause()
        loop.schedule(at: loop.now.advanced(byMilliseconds: Self.pauseMs)) { [weak self] in
            guard let self else { return }
            if self.spare == nil { self.spare = try? Self.makeSpare() }
            self.resume()
        }
    }

    private static func makeSpare() throws(Errno) -> FileDescriptor {
        try FileDescriptor.open("/dev/null")
    }
}
