import Authorization
import Bytes
import ClusterMetadata
import KafkaProtocol
import Security
import Syscalls
import Telemetry

/// A request that is served on a worker thread, step by step as a loop would serve it.
///
/// APIs use their ``LoopContext`` and ``ConnectionInfo`` without locks, so the request has its own of both. Its context
/// shares the mailbox of the real loop, which is therefore woken for whatever the request watches.
///
/// It is `Sendable` because ``WorkerWait`` starts a step only after the result of the one before has come through a lock.
final class WorkerRequest: @unchecked Sendable {
    /// The state of the real loop and connection for one step.
    struct Turn: Sendable {
        let image: MetadataImage
        let now: Instant
        let time: Timestamp
        let endsWaits: Bool
    }

    /// The result of a step.
    ///
    /// It is `Sendable` because the worker keeps no reference to the reply.
    enum Progress: @unchecked Sendable {
        case answered(Reply)
        /// The request has found no memory, and the next step begins it again.
        case postponed
        case waiting(Needs)
    }

    /// What the loop must know of the request's ``Waiting``.
    struct Needs {
        var deadline: Instant = .distantFuture
        var watched: [ObjectIdentifier] = []
        var keptByteCount: Int
        var isAwaitedAtStop: Bool = true
        var canEndEarly: Bool = false
    }

    private struct Activity {
        var isInStep: Bool = false
        var isAbandoned: Bool = false
    }

    private let context: RequestContext
    /// Nil once the request has begun.
    private var frame: ByteBuffer?
    private let bodyPosition: Int
    private let backlog: Tally
    /// What ``backlog`` counts of this request.
    private var queuedByteCount: Int
    private var waiting: (any Waiting)?
    /// What the real loop wakes for a new image.
    private let imageWatch: ObjectIdentifier
    private let activity: Lock<Activity> = Lock(Activity())

    /// Copies a request that has passed the checks of its header and its login.
    init(_ frame: RawSpan, bodyAt position: Int, in context: RequestContext) {
        var copy: ByteBuffer = ByteBuffer(capacity: frame.byteCount)
        copy.append(frame)
        self.frame = consume copy
        bodyPosition = position
        backlog = context.loop.table.backlog
        queuedByteCount = frame.byteCount
        backlog.add(frame.byteCount)
        imageWatch = ObjectIdentifier(context.loop.imageWatch)
        self.context = RequestContext(
            loop: context.loop.copyForWorker(), header: context.header,
            connection: context.connection.copyForWorker())
    }

    deinit { backlog.add(-queuedByteCount) }

    /// Begins the request, or tries to finish it; nil if it was abandoned.
    func step(_ turn: Turn) -> Progress? {
        let mayRun: Bool = activity.withLock { activity in
            activity.isInStep = !activity.isAbandoned
            return activity.isInStep
        }
        guard mayRun else { return nil }
        let loop: LoopContext = context.loop
        loop.beginTurn(at: turn.now, turn.time)
        _ = loop.take(turn.image)
        loop.endsWaits = turn.endsWaits
        var progress: Progress = waiting == nil ? begin() : finish()
        if case .postponed = progress {} else { backlog.add(-exchange(&queuedByteCount, with: 0)) }
        if loop.hasAppends, !loop.writeAppends() { progress = .answered(.hangUp(.disk)) }
        let isAbandoned: Bool = activity.withLock { activity in
            activity.isInStep = false
            return activity.isAbandoned
        }
        if isAbandoned { waiting?.abandon() }
        return progress
    }

    /// Ends the request without an answer, at once or after the step that is running.
    func abandon() {
        let isInStep: Bool = activity.withLock { activity in
            activity.isAbandoned = true
            return activity.isInStep
        }
        if !isInStep { waiting?.abandon() }
    }

    private func begin() -> Progress {
        guard var buffer = frame.take(), let row = context.loop.table.row(context.header.apiKey)
        else { preconditionFailure("a request begins once, and its API is in the table") }
        var bytes: MutableRawSpan = buffer.mutableBytes
        switch row.serve(&bytes, bodyPosition, context) {
        case .reply(let reply): return .answered(reply)
        case .close(let reason): return .answered(.hangUp(reason))
        case .wait(let begun):
            waiting = begun
            return .waiting(needs(of: begun))
        case .later:
            frame = consume buffer
            return .postponed
        case .silence, .silenceAndPause, .forward:
            preconditionFailure(
                "Produce stays on its loop, and an Envelope answers for its request")
        }
    }

    private func finish() -> Progress {
        guard var current = waiting.take() else { preconditionFailure("the request waits") }
        defer { _ = context.loop.memory.endWork() }
        if let reply = current.finish(in: context.loop) { return .answered(reply) }
        waiting = current
        return .waiting(needs(of: current))
    }

    private func needs(of waiting: any Waiting) -> Needs {
        let own: ObjectIdentifier = ObjectIdentifier(context.loop.imageWatch)
        return Needs(
            deadline: waiting.deadline,
            watched: waiting.watched.map { $0 == own ? imageWatch : $0 },
            keptByteCount: waiting.keptByteCount, isAwaitedAtStop: waiting.isAwaitedAtStop,
            canEndEarly: waiting.canEndEarly)
    }
}

extension LoopContext {
    /// Returns a context that has what all loops share, and this loop's mailbox and audit log.
    fileprivate func copyForWorker() -> LoopContext {
        let copy: LoopContext = LoopContext(
            broker: broker, sessions: sessions, quotas: quotas, levels: levels, warnings: warnings,
            tokens: tokens, nodePrincipal: nil, mailbox: mailbox, image: image, security: security,
            diagnostics: diagnostics, lostVoters: lostVoters, faults: faults)
        copy.table = table.served(by: nil)
        if let authorizer { copy.authorizer?.audit = authorizer.audit }
        return copy
    }
}

extension ConnectionInfo {
    /// Returns who the client is and how it came, without the state of its login and its sessions.
    fileprivate func copyForWorker() -> ConnectionInfo {
        let copy: ConnectionInfo = ConnectionInfo(
            listener: listener, localAddress: localAddress, peerAddress: peerAddress,
            publishedPort: publishedPort, isForControllers: isForControllers)
        if isForHttp { copy.act(for: principal, at: requester.address) }
        // A requester remembers its number in the cache of the loop's authorizer, which the copy must not use.
        copy.requester = Requester(principal, at: requester.address)
        copy.usesToken = usesToken
        copy.isForwarded = isForwarded
        copy.route = route
        copy.relay = relay
        copy.facts = facts
        copy.clientSoftwareName = clientSoftwareName
        copy.clientSoftwareVersion = clientSoftwareVersion
        return copy
    }
}
