package import ClusterMetadata
package import Configuration
package import EventLoop
package import KafkaGateway
internal import KafkaProtocol
internal import Scheduling
package import Security
package import Syscalls
package import Telemetry

/// Serves the Kafka protocol with several event loops, each on a thread of its own.
///
/// The first loop accepts connections, and hands each to the loop that has the fewest. A connection stays on its loop,
/// so its state needs no lock. Other threads reach a loop only through its mailboxes.
package final class Gateway: Sendable {
    let closed: ClosedConnections
    /// The connections of all loops.
    package let connections: ConnectionLedger
    private let loops: [LoopPlan]
    let inboxes: [LoopMailboxes]
    /// The memory of requests, replies and what else clients make the broker take.
    package let memory: MemoryLedger
    private let threads = ThreadGroup()

    /// The mailbox of each loop; the broker posts new images and advances to them.
    package var mailboxes: [Mailbox<LoopEvent>] {
        loops.map(\.mailbox)
    }

    /// Makes the gateway; nothing is served before ``start()``.
    ///
    /// - Parameters:
    ///   - table: the APIs that are answered.
    ///   - configuration: how many loops, and the limits of connections.
    ///   - memory: the broker's, as the contexts have it.
    ///   - isMetered: whether requests are counted, for ``report()``.
    ///   - listeners: bound already, so that a taken port is known before anything else begins.
    ///   - published: the port that clients on the host of this container use.
    ///   - log: the log for refused requests and connections.
    ///   - makeContext: makes what a loop hands to the APIs; called on the loop's thread.
    /// - Throws: where the kernel has no descriptor left.
    package init(
        _ table: ApiTable, configuration: BrokerConfiguration, memory: MemoryLedger,
        isMetered: Bool = false, listeners: [BoundListener], published: PublishedPort? = nil,
        log: Log = Logs.silent,
        makeContext: @escaping @Sendable (Mailbox<LoopEvent>) -> LoopContext
    ) throws(Errno) {
        Signals.ignoreBrokenPipes()
        Machine.separateLargeBlocks()
        self.memory = memory
        let count = LoopContext.loops(of: configuration)
        let limits = ConnectionLimits(
            configuration, openFiles: Machine.raiseOpenFiles(), memory: Machine.memory)
        if memory.maxRequestBytes < limits.maxRequestBytes {
            log.info(
                "the memory limits the size of requests; a client that sends a larger one is disconnected",
                [
                    "largestRequest": "\(memory.maxRequestBytes)",
                    "socket.request.max.bytes": "\(limits.maxRequestBytes)",
                    "strom.memory.bytes": "\(memory.ceiling)",
                ])
        }
        var inboxes: [LoopMailboxes] = []
        for _ in 0..<count {
            inboxes.append(try LoopMailboxes())
        }
        connections = ConnectionLedger(limits, loops: count, log: log)
        closed = ClosedConnections(log)
        let shared = GatewayShared(
            table: table, limits: limits,
            connections: connections, inboxes: inboxes,
            published: published, isMetered: isMetered, log: log, closed: closed)
        self.inboxes = inboxes
        loops = inboxes.indices.map { index in
            LoopPlan(
                index: index, shared: shared, mailbox: inboxes[index].events,
                // One loop takes the connections, and hands each to the loop that has fewest.
                listeners: index == 0 ? listeners : [], makeContext: makeContext)
        }
    }

    /// Begins to serve; every loop has begun on return.
    package func start() throws(Errno) {
        let beginnings = Monitor<[Errno?]>([])
        for plan in loops {
            try threads.start(name: "loop-\(plan.index)") { Self.serve(plan, beginnings) }
        }
        let failures = beginnings.wait { [count = loops.count] begun in
            begun.count == count ? begun.compactMap { $0 } : nil
        }
        if let failure = failures.first { throw failure }
    }

    /// Runs a loop on its thread, from its start to its end.
    private static func serve(_ plan: LoopPlan, _ beginnings: Monitor<[Errno?]>) {
        do throws(Errno) {
            let loop = try GatewayLoop(plan)
            beginnings.withLock { $0.append(nil) }
            beginnings.wakeOne()
            loop.run()
        } catch {
            beginnings.withLock { $0.append(error) }
            beginnings.wakeOne()
        }
    }

    /// Connects a client of the HTTP API, as if it had logged in at a listener; for any thread.
    package func connect(
        _ principal: Principal, at address: IPAddress, to listener: BoundListener
    ) throws(Errno) -> Socket {
        try Socket.paired { descriptor in
            let client = ClientSocket(
                descriptor, peer: SocketAddress(ip: address, port: 0), listener: listener.name,
                inside: (principal, listener.address))
            let inbox: LoopMailboxes = inboxes[connections.admitInside(address)]
            inbox.clients.add(client)
            inbox.arrivals.post(.connection(client))
        }
    }

    /// Ends the connections of clients that wait in vain, so that they turn to other brokers.
    ///
    /// It is called twice a second while a disk is stuck, and never waits. See ``LoopClients``.
    package func releaseClients() {
        for (plan, inbox) in zip(loops, inboxes) {
            switch inbox.clients.probe() {
            case .due: inbox.arrivals.post(.probe)
            case .unread: break
            case .blocked(let count):
                for socket in plan.listeners.flatMap(\.sockets) {
                    socket.refuseCallers(atMost: Self.maxRefusedCallers)
                }
                guard count > 0 else { continue }
                closed.count(count, because: .disk)
                plan.shared.log.warning(
                    "a disk blocks an event loop; its connections are closed",
                    ["loop": "\(plan.index)", "connections": "\(count)"])
            }
        }
    }

    /// Bounds the time of ``releaseClients()`` while clients reconnect in a loop.
    private static let maxRefusedCallers: Int = 1000

    /// Tells the loops to stop accepting, answer what waits, and end; within a second.
    package func stop() {
        for mailbox in mailboxes {
            mailbox.post(.stop)
        }
    }

    /// Waits until all loops have ended.
    package func join() { threads.join() }
}

/// What other threads reach of a loop: its mailboxes, which share one waker, and its sockets.
struct LoopMailboxes: Sendable {
    let events: Mailbox<LoopEvent>
    let arrivals: Mailbox<GatewayEvent>
    let clients: LoopClients = LoopClients()

    init() throws(Errno) {
        events = try Mailbox()
        arrivals = Mailbox(waker: events.waker)
    }
}

/// A message to a loop from another loop or thread.
enum GatewayEvent: Sendable {
    /// A connection that the receiving loop is to serve.
    case connection(ClientSocket)
    /// One connection from this network must be closed; a loop that has none passes the event on, at most `hops` times.
    case shed(IPAddress, hops: Int)
    /// Clients wait for memory, so a stalled connection must be closed.
    case stalled(StalledSearch)
    /// A request for the loop's counters.
    case report(ReportInbox)
    /// A request to count what the loop's clients do for a while.
    case survey(ClientSurvey)
    /// A disk is stuck: the loop shows that it runs, and ends the waits that cannot end by themselves.
    case probe
}

/// What all loops share.
struct GatewayShared: Sendable {
    let table: ApiTable
    let limits: ConnectionLimits
    let connections: ConnectionLedger
    let inboxes: [LoopMailboxes]
    let published: PublishedPort?
    /// Whether loops count the requests that they serve.
    let isMetered: Bool
    let log: Log
    let closed: ClosedConnections

    /// Finds the requests in what clients send; the largest is what settings and memory allow.
    func frames(within memory: MemoryLedger) -> FrameDecoder {
        FrameDecoder(maxFrameBytes: min(limits.maxRequestBytes, memory.maxRequestBytes))
    }
}

/// What a loop is made from, on its thread.
struct LoopPlan: Sendable {
    let index: Int
    let shared: GatewayShared
    let mailbox: Mailbox<LoopEvent>
    let listeners: [BoundListener]
    let makeContext: @Sendable (Mailbox<LoopEvent>) -> LoopContext
}
