internal import ClusterBroker
internal import ClusterMetadata
internal import Configuration
internal import EventLoop
internal import KafkaGateway
internal import ServiceApis
internal import SimulationCore
internal import Syscalls
internal import Telemetry

/// An event loop of a broker without sockets: frames go through ``ApiTable``, and wait as they do in a real loop.
///
/// It reads no clock. Its owner calls ``turn(at:_:)`` when a frame has come, and when ``hasEvents`` or ``deadline``
/// says so.
final class SimulatedGateway {
    let context: LoopContext
    private var connections: [ServedConnection] = []
    /// When requests that wait for a disk are answered too; nil before the gateway was told to stop.
    private var stopDeadline: Instant?
    /// A request that has waited for its timer, although its answer was ready.
    private var unwoken: String?

    /// Nobody sleeps on it, so all gateways share its descriptor.
    private static let waker = Result { () throws(Errno) in try Waker() }
    private static let stopTimeoutMs: Int64 = 400

    init(for broker: LocalBroker, seed: UInt64) throws(Errno) {
        var random = SeededGenerator(seed: seed)
        let mailbox = Mailbox<LoopEvent>(waker: try Self.waker.get())
        context = LoopContext(
            broker: broker,
            sessions: FetchSessions(
                broker.configuration, memory: broker.memory,
                random: SeededGenerator(seed: random.next())),
            quotas: QuotaLedger(broker.configuration), levels: Logs().levels, random: random,
            mailbox: mailbox, image: broker.enlist(mailbox))
        context.table = .withServices
    }

    /// Whether it takes no more connections and requests.
    var isStopping: Bool { stopDeadline != nil }

    /// Whether it was told to stop, and all its connections have ended.
    var isStopped: Bool { isStopping && connections.isEmpty }

    /// Whether other threads have told it something since the last turn.
    var hasEvents: Bool { !context.mailbox.isEmpty }

    /// Whether a request has no reply yet.
    var hasRequests: Bool { connections.contains { $0.hasRequests } }

    /// When the next turn is due, if nothing happens before.
    var deadline: Instant {
        let stop = connections.isEmpty ? nil : stopDeadline
        return connections.reduce(stop ?? .distantFuture) { min($0, $1.deadline) }
    }

    /// Takes a connection; `closed` is called once if the broker closes it.
    func accept(
        on listener: String, port: UInt16, relayingTo target: Int32? = nil,
        closed: @escaping () -> Void
    ) -> ServedConnection {
        let info = ConnectionInfo(
            listener: listener, localAddress: SocketAddress(ip: .loopback4, port: port),
            peerAddress: SocketAddress(ip: .loopback4, port: 0),
            isForControllers: context.configuration.controllerListenerNames.contains(listener),
            relayingTo: target)
        let connection = ServedConnection(info, closed: closed)
        connections.append(connection)
        return connection
    }

    /// Reads the events, asks the requests that wait, begins those that have come, and sends the replies.
    func turn(at now: Instant, _ wallTime: Timestamp) {
        for connection in connections where unwoken == nil {
            unwoken = connection.findUnwoken(dueAt: now, in: context)
        }
        if context.beginTurn(at: now, wallTime) {
            for connection in connections { connection.noteMoves { _ in true } }
        }
        for event in context.mailbox.drain() { read(event) }
        for connection in connections { connection.askWaiting(in: context) }
        for connection in connections where connection.hasWork {
            if let stopDeadline { connection.stop(isLast: now >= stopDeadline, in: context) }
            connection.serve(in: self)
        }
        writeAppends()
        for connection in connections { connection.sendReplies() }
        removeClosed()
    }

    /// WK1: no request has waited for a timer with its answer ready.
    func checkWakeUps() throws(Breach) {
        guard let unwoken else { return }
        throw Breach("WK1", "node \(context.broker.nodeID) has not woken a request of \(unwoken)")
    }

    private func read(_ event: LoopEvent) {
        switch event {
        case .advanced(let object): wake(object)
        case .image(let image):
            _ = context.take(image)
            wake(ObjectIdentifier(context.imageWatch))
        case .stop:
            stopDeadline = stopDeadline ?? context.now.advanced(byMilliseconds: Self.stopTimeoutMs)
            for connection in connections { connection.stop(isLast: false, in: context) }
        }
    }

    private func wake(_ object: ObjectIdentifier) {
        for connection in connections { connection.noteMoves { $0 == object } }
    }

    /// Writes what was appended; if a disk refuses, the connections end that have appended since the last call.
    func writeAppends() {
        guard context.hasAppends else { return }
        let isWritten = context.writeAppends()
        for connection in connections where connection.hasUnwritten {
            connection.hasUnwritten = false
            if !isWritten { connection.close() }
        }
    }

    private func removeClosed() {
        for connection in connections where connection.isClosed && !isStopping {
            context.noteEnd(of: connection.info)
        }
        connections.removeAll(where: \.isClosed)
    }

    /// Forgets all connections, because the process has ended; `isNoticed` if the kernel closes them.
    func end(isNoticed: Bool) {
        for connection in connections { isNoticed ? connection.close() : connection.discard() }
        connections = []
        context.broker.withdraw(context.mailbox)
    }
}
