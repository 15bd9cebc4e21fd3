import Bytes
import EventLoop
import Syscalls
import TLS

/// A non-blocking connection to another node, with optional TLS, that sends bytes and receives frames.
///
/// It buffers partial reads and writes, and runs only on its loop's thread. Logins are handled one level up, in
/// ``PeerSession``, and requests in ``PeerConnection``.
final class PeerSocket: Channel {
    enum Event {
        case connected
        case frame(PeerFrame)
        /// The connection has ended, or did not come about; the error is nil if the other side has
        /// closed it.
        case closed(Errno?)
        /// No encrypted connection came about, for this reason.
        case notSecure(String)
        /// The other side sends something else than frames.
        case malformed
    }

    /// Is told what happens, on the loop's thread.
    ///
    /// Nothing more happens after ``close()``, nor after ``Event/closed(_:)`` and
    /// ``Event/malformed``.
    var notify: (Event) -> Void = { _ in }

    private let shared: SharedSocket
    private let loop: EventLoop
    private var token: ChannelToken?
    private var interest = Readiness.writing
    private var isConnected = false
    /// What encrypts the connection; nil without TLS.
    private var session: TLSSession?
    private var isShakingHands = false
    private var incoming = IncomingFrames()
    private var outgoing = ByteBuffer()

    /// One connection is read at most this often in an iteration of the loop, so that it cannot starve the others.
    private static let maxReadsPerIteration = 16

    /// With `tls`, the node's certificate must have the name.
    init(
        connectingTo address: SocketAddress, on loop: EventLoop,
        tls: (context: TLSContext, name: String)? = nil
    ) throws(Errno) {
        let socket: Socket = try Socket.connecting(to: address)
        try socket.setKeepAlive(.default)
        shared = SharedSocket(socket)
        self.loop = loop
        if let tls {
            session = TLSSession(connecting: shared.socket, to: tls.name, tls.context)
            guard session != nil else { throw .outOfMemory }
            isShakingHands = true
        }
        token = try loop.add(self, descriptor: descriptor, for: .writing)
    }

    private var descriptor: CInt { shared.socket.descriptor.rawValue }

    /// The socket, if another thread could write to it: it is open, without TLS, and has nothing left to send.
    var lendable: SharedSocket? {
        token != nil && session == nil && outgoing.isEmpty ? shared : nil
    }

    func close() {
        guard let token else { return }
        session?.end()
        loop.remove(token, descriptor: descriptor)
        self.token = nil
    }

    private static let readable: Readiness = [.reading, .hangup, .failure]

    func ready(for readiness: Readiness) {
        guard isConnected else { return finishConnecting() }
        guard !isShakingHands else { return handshake() }
        if readiness.contains(.writing) { flush() }
        if !readiness.isDisjoint(with: Self.readable) { receive() }
    }

    private func finishConnecting() {
        if let error = shared.socket.connectionFailure() { return end(.closed(error)) }
        isConnected = true
        guard !isShakingHands else { return handshake() }
        watch()
        notify(.connected)
    }

    /// Takes the TLS handshake as far as it goes.
    private func handshake() {
        guard let session, token != nil else { return }
        do throws(TLSFailure) {
            switch try session.handshake() {
            case .waitToRead: watch(for: .reading)
            case .waitToWrite: watch(for: .writing)
            case .complete:
                isShakingHands = false
                watch()
                notify(.connected)
            }
        } catch {
            end(.notSecure(error.sentence))
        }
    }

    private func end(_ event: Event) {
        close()
        notify(event)
    }

    /// Watches for writability only while output is pending.
    private func watch() { watch(for: outgoing.isEmpty ? .reading : [.reading, .writing]) }

    private func watch(for wanted: Readiness) {
        guard let token, wanted != interest else { return }
        interest = wanted
        loop.change(token, descriptor: descriptor, to: wanted)
    }

    // MARK: Sending

    /// Queues the bytes after any pending output, and sends as much as possible.
    func send(_ bytes: borrowing ByteBuffer) {
        send { $0.append(bytes.bytes) }
    }

    /// Queues the bytes that `write` appends to the pending output, and sends as much as possible.
    func send(_ write: (inout ByteBuffer) -> Void) {
        let isWaiting = !outgoing.isEmpty
        write(&outgoing)
        if !isWaiting { flush() }
    }

    /// Sends what another thread has left over, unless that was meant for an earlier socket.
    func send(_ bytes: [UInt8], leftOverOn socket: SharedSocket) {
        guard socket === shared else { return }
        outgoing.append(unsafe bytes.span.bytes)
        flush()
    }

    private func flush() {
        guard token != nil else { return }
        do throws(Errno) {
            while !outgoing.isEmpty, let count = try transmit(outgoing) {
                outgoing.consume(count)
            }
        } catch {
            return end(.closed(error))
        }
        watch()
    }

    private func transmit(_ buffer: borrowing ByteBuffer) throws(Errno) -> Int? {
        guard let session else { return try shared.socket.send(buffer.bytes) }
        return try session.send(buffer.bytes)
    }

    // MARK: Receiving

    private func receive() {
        for _ in 0..<Self.maxReadsPerIteration where token != nil {
            let received: Int?
            do throws(Errno) {
                received = try incoming.fill { room throws(Errno) in
                    guard let session else { return try shared.socket.receive(into: &room) }
                    return try session.receive(into: &room)
                }
            } catch {
                return end(.closed(error))
            }
            guard let received else { return }
            guard received > 0 else { return end(.closed(nil)) }
            // Without TLS, a read that does not fill the buffer has drained the socket, so another read is needless.
            let isDrained = session == nil && !incoming.isFull
            takeFrames()
            if isDrained { return }
        }
        // Bytes buffered in the TLS session cause no readiness event, so schedule another read.
        guard token != nil, let session, session.holdsMore else { return }
        loop.schedule(at: Instant(nanoseconds: loop.now.nanoseconds + 1)) { [weak self] in
            self?.receive()
        }
    }

    private func takeFrames() {
        while token != nil {
            switch incoming.next() {
            case .incomplete: return
            case .malformed: return end(.malformed)
            case .frame(let frame): notify(.frame(frame))
            }
        }
    }
}
