internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
internal import Telemetry

/// One event loop of the gateway, with its connections and what they share.
///
/// Each turn handles the sockets that are ready and the events from other threads. It then writes all appended records
/// at once and sends the replies, so that the requests of a turn share their writes and syncs. The loop is created on
/// its thread, and no other thread touches it.
final class GatewayLoop {
    let index: Int
    let events: EventLoop
    let context: LoopContext
    let table: ApiTable
    /// Finds the requests in what clients send; it knows the largest size.
    private(set) var frames: FrameDecoder
    /// Finds the requests of clients that have not logged in.
    let loginFrames: FrameDecoder
    let memory: LoopMemory
    let shared: GatewayShared
    let inbox: LoopMailboxes

    // What connections use while they are served.

    var pool: BufferPool
    var gather = Gather()
    var waits = LoopWaits()
    /// The connections that wait for memory.
    let memoryQueue = MemoryWaitQueue()
    /// Whether a search for a stalled connection is under way, or has just found none.
    var isSeekingStalled = false
    /// What was counted of the requests served.
    var meter: LoopMeter

    // Accepting and closing connections.

    /// Empty except on the loop that accepts connections, and empty there too once the broker stops.
    var listeners: [Listener] = []
    var connections: [ChannelToken: ClientConnection] = [:]
    /// How many connections there ever were.
    var opened = 0
    var rate: CreationRate
    let held = RefusedConnections()
    var isStopping = false

    // The end of a turn.

    /// The connections whose replies are sent at the end of the turn.
    var owing: [ClientConnection] = []
    /// How many times the loop has written appended records.
    var appendRound = 0

    // Sweeping.

    /// Whether the next sweep has its timer.
    var isSweeping = false
    /// Whether bytes have come, or connections have gone, since memory was last given back.
    var hasReceived = false

    init(_ plan: LoopPlan) throws(Errno) {
        index = plan.index
        shared = plan.shared
        inbox = plan.shared.inboxes[plan.index]
        table = plan.shared.table
        events = try EventLoop(wokenBy: plan.mailbox.waker)
        context = plan.makeContext(plan.mailbox)
        context.table = table
        context.closed = plan.shared.closed
        context.tellAllLoops = { [inboxes = plan.shared.inboxes] survey in
            for inbox in inboxes { inbox.arrivals.post(.survey(survey)) }
        }
        memory = context.memory
        frames = plan.shared.frames(within: memory.ledger)
        loginFrames = FrameDecoder(
            maxFrameBytes: min(shared.limits.maxLoginBytes, frames.maxFrameBytes))
        pool = BufferPool(
            maxLargeBytes: min(memory.ledger.ceiling / 8 / plan.shared.inboxes.count, 8 << 20))
        meter = LoopMeter(isOn: plan.shared.isMetered)
        rate = CreationRate(plan.shared.limits.creationRate, now: events.now)
        for bound in plan.listeners {
            for socket in bound.sockets {
                listeners.append(
                    try Listener(
                        socket, on: events,
                        accepted: { [unowned self] descriptor, peer in
                            self.accept(descriptor, peer: peer, listener: bound)
                        },
                        failed: { [unowned self] error in
                            self.shared.closed.noteRefused(
                                nil, detail: "\(error)", now: self.events.now)
                        }))
            }
        }
        if context.hasChangedSettings { takeSettings() }
    }

    /// Updates the size of the largest request, after the memory for requests may have changed.
    func followMemory() {
        frames = shared.frames(within: memory.ledger)
    }

    /// Serves until the broker stops.
    func run() {
        events.run(
            hasEvents: { !inbox.events.isEmpty || !inbox.arrivals.isEmpty },
            readEvents: { readEvents() },
            atEnd: { endTurn() })
    }
}
