internal import Bytes
internal import Configuration
internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
internal import Telemetry
internal import TLS

/// One client's connection: frames come in, are served in order, and replies leave in order.
///
/// It belongs to the loop's thread. Told in chapters: securing (TLS), reading (bytes to frames), serving (frames to
/// replies, and what waits), writing (replies to bytes), ending.
///
/// A request that waits holds the connection: the next frame is not begun before its answer stands
/// in the queue. Behind a Produce that waits for the disk, further Produce requests begin, so that
/// one client can fill a group commit; not so behind one that has yet to append.
final class ClientConnection: Channel {
    let info: ConnectionInfo
    let metered: MeteredConnection
    let client: ClientSocket
    let loop: GatewayLoop
    /// Its name on the loop; nil before it is registered, and when it has ended.
    var token: ChannelToken?
    /// What the loop watches the socket for.
    var interest: Readiness = [.reading, .peerClosed]
    /// When bytes last came, or went.
    var lastActive: Instant

    // Securing.

    /// What encrypts the connection; nil without TLS.
    var session: TLSSession?
    /// Runs while the handshake is not complete.
    var handshakeTimer: Timers<() -> Void>.Token?
    /// Runs for the time in which the client must log in.
    var loginTimer: Timers<() -> Void>.Token?
    /// Bytes of the client's first message that must be there before the handshake begins.
    var awaitedHello = 0
    /// Whether a timer reads what the session holds already.
    var isReadingSoon = false

    // Reading.

    /// What came of frames that are not served: part of one, or such as are held; nil mostly.
    var input: ByteBuffer?
    /// Bytes missing of the frame at the front of ``input``; 0 where it is whole.
    var missing = 0
    /// The size of the last frame where it was larger than one read, else 0.
    var lastLargeFrame = 0
    /// Bytes entered in the ledger for ``input``.
    var charged = 0
    /// Whether the frame at the front was admitted to the ledger by itself: as a large one, or since
    /// nothing more might come in.
    var isLarge = false
    /// Whether it stands in the loop's line for room in the ledger.
    var isThirsty = false
    /// Whether it stands there because a request could not begin for want of memory.
    var isPutOff = false

    // Serving.

    /// Requests begun that have no answer yet, oldest first.
    var waits: [PendingWait] = []
    /// The replies owed, up to the oldest request that waits.
    var replies = ReplyQueue<Reply>()
    /// Whether a whole frame lies in ``input`` that may not begin yet.
    var isHeld = false
    /// Runs until when the connection is not read (KIP-219).
    var muteTimer: Timers<() -> Void>.Token?
    var muteEnd = Instant.distantFuture
    /// The loop's round of appends in which something was appended for it last.
    var lastAppendRound: Int?

    // Writing.

    var outgoing = Outgoing()
    /// Bytes entered in the ledger for ``outgoing``.
    var outgoingCharged = 0

    // Ending.

    /// When the client was seen to send no more; it may still read.
    var endedAt: Instant?
    /// Whether everything that the client sent has been read.
    var isReadToEnd = false
    /// Whether nothing can be sent any more, since the client has gone.
    var isCutOff = false
    /// Runs while requests wait for a client that sends no more.
    var closeTimer: Timers<() -> Void>.Token?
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
            login: logsIn ? SaslLogin() : nil)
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

    /// Begins to be served.
    ///
    /// - Returns: its name on the loop.
    func open() throws(Errno) -> ChannelToken {
        let token = try loop.events.add(
            self, descriptor: client.socket.descriptor.rawValue, for: interest)
        try? client.socket.setNoDelay()
        self.token = token
        if let tls = client.tls { beginHandshake(tls) } else { awaitLogin() }
        return token
    }

    func ready(for readiness: Readiness) {
        guard handshakeTimer == nil else { return shakeHands() }
        noteEnd(readiness)
        if readiness.contains(.writing) { proceed() }
        guard !isClosed, readiness != .writing || session?.mustWrite ?? false else { return }
        if mayRead {
            receive()
        } else {
            // The kernel would tell of these bytes again and again.
            setInterest(interest.subtracting(.reading))
            guard endedAt != nil else { return }
        }
        lookForEnd()
        if maySendLater { loop.sendLater(self) } else { proceed() }
    }

    /// Sends what may be sent, serves what is held no longer, and says what to watch for next.
    func proceed() {
        repeat {
            flush()
        } while !isClosed && serveHeld()
        closeIfSpent()
        guard !isClosed else { return }
        watch()
    }

    /// Tells the loop what to watch the socket for, where it changed.
    ///
    /// Reading stays watched until bytes come that may not be read: a client that waits for its
    /// answer sends nothing, and costs no call.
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
    /// The objects under which the loop has it, and its entry there.
    var watched: [ObjectIdentifier]
    var entry: LoopWaits.Token
    var timer: Timers<() -> Void>.Token
    /// When the timer runs out.
    var deadline: Instant
    /// Bytes entered in the ledger for what it keeps.
    var charged: Int
    let api: ApiKey
    let begun: Instant
}
