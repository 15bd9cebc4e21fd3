internal import Bytes
internal import Configuration
internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
internal import TLS

/// One client's connection: frames come in, are served in order, and replies leave in order.
///
/// It belongs to the loop's thread. Its extensions follow the path of a request: securing (TLS), reading (bytes to
/// frames), serving (frames to replies), waiting, writing (replies to bytes) and ending.
///
/// While a request waits, the next frame is not begun, because Kafka's clients rely on their requests taking effect in
/// order. The exception is a Produce that has appended its records and waits only for the commit: further Produce
/// requests may begin, so that one client can fill a group commit.
final class ClientConnection: Channel {
    let info: ConnectionInfo
    let metered: MeteredConnection
    let client: ClientSocket
    let loop: GatewayLoop
    /// Its key in the event loop; nil before it is registered, and after it is closed.
    var token: ChannelToken?
    /// What the loop watches the socket for.
    var interest: Readiness = [.reading, .peerClosed]
    /// When bytes were last received or sent.
    var lastActive: Instant

    // Securing.

    /// What encrypts the connection; nil without TLS.
    var session: TLSSession?
    /// Runs while the handshake is not complete.
    var handshakeTimer: TimerToken?
    /// Runs for the time in which the client must log in.
    var loginTimer: TimerToken?
    /// Bytes of the client's first message that must be there before the handshake begins.
    var awaitedHello = 0
    /// Whether a timer is set to read bytes that the TLS session has already buffered.
    var isReadingSoon = false

    // Reading.

    /// Received bytes that are not served yet, either a partial frame or frames that must wait; usually nil.
    var input: ByteBuffer?
    /// The bytes that the first frame in ``input`` still lacks; 0 if it is complete.
    var missing = 0
    /// The size of the last frame where it was larger than one read, else 0.
    var lastLargeFrame = 0
    /// Bytes entered in the ledger for ``input``.
    var charged = 0
    /// Whether the first frame was admitted to the ledger on its own, because it is large or the ledger had no room for
    /// more.
    var isLarge = false
    /// Whether the connection is in the loop's ``MemoryWaitQueue``.
    var isWaitingForMemory = false
    /// Whether it is in that queue because a complete request got no memory to begin.
    var isPostponed = false

    // Serving.

    /// Requests begun that have no answer yet, oldest first.
    var waits: [PendingWait] = []
    /// What the timers of all waits run, so that setting one allocates nothing; they end with the connection.
    private(set) lazy var onDeadline: () -> Void = { [unowned self] in finishDue() }
    /// The entry of the last fetch that has waited; the next one mostly watches the same partitions.
    var spareEntry: (entry: LoopWaits.Token, watched: [ObjectIdentifier])?
    /// The replies owed, up to the oldest request that waits.
    var replies = ReplyQueue<Reply>()
    /// Whether ``input`` has a complete frame that may not begin yet.
    var isHeld = false
    /// Runs while the connection is not read because its client is throttled (KIP-219).
    var muteTimer: TimerToken?
    var muteEnd = Instant.distantFuture
    /// The loop's `appendRound` in which a request of this connection last appended records.
    var lastAppendRound: Int?

    // Writing.

    var outgoing = Outgoing()
    /// Bytes entered in the ledger for ``outgoing``.
    var outgoingCharged = 0
    /// Since when the replies keep a deleted file open, and ``Outgoing/sentCount`` once those replies are sent.
    var deletedFiles: (since: Instant, sentCount: Int)?

    // Ending.

    /// When the client closed its sending side; it may still read.
    var endedAt: Instant?
    /// Whether everything that the client sent has been read.
    var isReadToEnd = false
    /// Whether nothing can be sent any more, since the client has gone.
    var isCutOff = false
    /// Runs while requests wait for a client that sends no more.
    var closeTimer: TimerToken?
    /// Why no further request is begun; nil while requests are.
    var end: ConnectionEnd?

    init(_ client: ClientSocket, loop: GatewayLoop) throws(Errno) {
        let local =
            if let inside = client.inside { inside.address } else {
                try client.socket.localAddress()
            }
        let logsIn =
            client.inside == nil && loop.context.configuration.logins[client.listener] != nil
        info = ConnectionInfo(
            listener: client.listener, localAddress: local, peerAddress: client.peer,
            publishedPort: loop.shared.published?.port(
                for: client.peer.ip, at: client.listener, port: local.port),
            isForControllers: loop.context.configuration.controllerListenerNames
                .contains(client.listener),
            login: logsIn ? SaslLogin() : nil, relayingTo: client.relayTarget)
        if let inside = client.inside { info.act(for: inside.principal, at: client.peer.ip) }
        metered = MeteredConnection(from: client.peer.ip)
        self.client = client
        self.loop = loop
        lastActive = loop.events.now
    }

    /// Whether no further request is begun.
    var isStopping: Bool { end != nil }

    var isClosed: Bool {
        token == nil
    }

    /// Registers the connection with the event loop, and starts the TLS handshake or the wait for the login.
    ///
    /// - Returns: its key in the event loop.
    func open() throws(Errno) -> ChannelToken {
        let token = try loop.events.add(
            self, descriptor: client.socket.descriptor.rawValue, for: interest)
        try? client.socket.setNoDelay()
        self.token = token
        if let tls = client.tls { beginHandshake(tls) } else { awaitLogin() }
        return token
    }

    func ready(for readiness: Readiness) {
        guard handshakeTimer == nil else { return handshake() }
        noteEnd(readiness)
        if readiness.contains(.writing) { proceed() }
        guard !isClosed, readiness != .writing || session?.mustWrite ?? false else { return }
        if mayRead {
            receive()
        } else {
            // Otherwise epoll would report the unread bytes in every turn.
            setInterest(interest.subtracting(.reading))
            guard endedAt != nil else { return }
        }
        checkForEnd()
        if maySendLater { loop.sendLater(self) } else { proceed() }
    }

    /// Sends the replies that are ready, serves the frames that waited for them, and updates the socket's interest.
    func proceed() {
        repeat {
            flush()
        } while !isClosed && serveHeld()
        closeIfSpent()
        guard !isClosed else { return }
        watch()
    }

    /// Updates the events for which the loop watches the socket.
    ///
    /// Reading stays watched until bytes arrive that may not be read. A client that waits for its response sends
    /// nothing, so the usual request needs no system call here.
    private func watch() {
        if let session { readSoon(session) }
        guard !isCutOff else { return setInterest(mayRead ? .reading : .silence) }
        var wanted = interest
        if mayRead { wanted.insert(.reading) }
        if isReadToEnd { wanted.remove(.reading) }
        if endedAt != nil { wanted.remove(.peerClosed) }
        if outgoing.isEmpty { wanted.remove(.writing) } else { wanted.insert(.writing) }
        if let session, session.mustWrite || isSpent { wanted.insert(.writing) }
        setInterest(wanted)
    }

    func setInterest(_ wanted: Readiness) {
        guard wanted != interest, let token else { return }
        interest = wanted
        loop.events.change(token, descriptor: client.socket.descriptor.rawValue, to: wanted)
    }
}

/// A request of a connection that waits.
struct PendingWait {
    let ticket: ReplyQueue<Reply>.Ticket
    var waiting: any Waiting
    /// The objects that it watches, and its entry in the loop's ``LoopWaits``.
    var watched: [ObjectIdentifier]
    var entry: LoopWaits.Token
    var timer: TimerToken
    /// When the timer runs out.
    var deadline: Instant
    /// Bytes entered in the ledger for what it keeps.
    var charged: Int
    let api: ApiKey
    let begun: Instant
}
