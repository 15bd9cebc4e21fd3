package import ClusterMetadata
package import Configuration
package import EventLoop
package import KafkaGateway
internal import KafkaProtocol
internal import Scheduling
package import Security
package import Syscalls
package import Telemetry

/// The protocol's face: the loops, each on a thread of its own, that serve all connections.
package final class Gateway: Sendable {
    /// The connections of all loops.
    package let connections: ConnectionLedger
    private let loops: [LoopPlan]
    let doors: [LoopDoor]
    /// The memory of requests, replies and what else clients make the broker take.
    package let memory: MemoryLedger
    private let threads = ThreadGroup()

    /// The mailbox of each loop; the broker tells them of images and advances.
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
    ///   - log: where an operator is told which requests are not taken.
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
        if memory.largestRequest < limits.largestRequest {
            log.info(
                "the memory limits the size of requests; a client that sends a larger one is disconnected",
                [
                    "largestRequest": "\(memory.largestRequest)",
                    "socket.request.max.bytes": "\(limits.largestRequest)",
                    "strom.memory.bytes": "\(memory.ceiling)",
                ])
        }
        var doors: [LoopDoor] = []
        for _ in 0..<count {
            doors.append(try LoopDoor())
        }
        connections = ConnectionLedger(limits, loops: count, log: log)
        let shared = GatewayShared(
            table: table, limits: limits,
            connections: connections, doors: doors,
            published: published, isMetered: isMetered, log: log)
        self.doors = doors
        loops = doors.indices.map { index in
            LoopPlan(
                index: index, shared: shared, mailbox: doors[index].events,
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
            doors[connections.admitInside(address)].arrivals.post(.connection(client))
        }
    }

    /// Tells the loops to stop accepting, answer what waits, and end; within a second.
    package func stop() {
        for mailbox in mailboxes {
            mailbox.post(.stop)
        }
    }

    /// Waits until all loops have ended.
    package func join() { threads.join() }
}

/// How a loop is reached: both mailboxes have the same waker.
struct LoopDoor: Sendable {
    let events: Mailbox<LoopEvent>
    let arrivals: Mailbox<GatewayEvent>

    init() throws(Errno) {
        events = try Mailbox()
        arrivals = Mailbox(waker: events.waker)
    }
}

/// What loops tell each other.
enum GatewayEvent: Sendable {
    /// A connection that is to be served by the reader.
    case connection(ClientSocket)
    /// One connection of this network must go; the loop that has none passes it on so many times.
    case shed(IPAddress, hops: Int)
    /// Clients wait for memory, and a connection that keeps some and moves nothing must go.
    case stalled(StalledSearch)
    /// Somebody wants to know what the loop has counted.
    case report(ReportInbox)
}

/// What all loops share.
struct GatewayShared: Sendable {
    let table: ApiTable
    let limits: ConnectionLimits
    let connections: ConnectionLedger
    let doors: [LoopDoor]
    let published: PublishedPort?
    /// Whether loops count the requests that they serve.
    let isMetered: Bool
    let log: Log

    /// Finds the requests in what clients send; the largest is what settings and memory allow.
    func frames(within memory: MemoryLedger) -> FrameDecoder {
        FrameDecoder(largestFrame: min(limits.largestRequest, memory.largestRequest))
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
