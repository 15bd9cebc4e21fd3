internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
internal import Telemetry

/// One loop of the gateway: its connections, and what they have in common.
///
/// It is made on its thread, and only that thread touches it. Told in chapters: events, connections
/// that come and go, what is refused, the end of a turn, sweeping (what is idle), who keeps memory for which
/// others wait, stopping.
final class GatewayLoop {
    let index: Int
    let events: EventLoop
    let context: LoopContext
    let table: ApiTable
    /// Finds the requests in what clients send; it knows the largest size.
    private(set) var frames: FrameDecoder
    /// The same for clients that have not logged in.
    let loginFrames: FrameDecoder
    let memory: LoopMemory
    let shared: GatewayShared
    let door: LoopDoor

    // What connections use while they are served.

    var pool: BufferPool
    var gather = Gather()
    var waits = LoopWaits()
    /// Those that wait for room in the ledger.
    let line = MemoryWaitQueue()
    /// Whether a search for those that keep memory from them is under way, or was in vain just now.
    var isSeekingStalled = false
    /// What was counted of the requests served.
    var meter: LoopMeter
    /// Limits the log lines about requests that are too large.
    var tooLarge = LineLimit()

    /// Limits the log lines about failed TLS handshakes.
    var failedHandshakes = LineLimit()

    // Who comes and goes.

    /// Empty but on the loop that takes the connections, and where the broker stops.
    var listeners: [Listener] = []
    var connections: [ChannelToken: ClientConnection] = [:]
    /// How many connections there ever were.
    var opened = 0
    var rate: CreationRate
    let held = RefusedConnections()
    /// Limits the log lines about refused clients.
    var refusedClients = LineLimit()
    var isStopping = false

    // The end of a turn.

    /// Those that send then.
    var owing: [ClientConnection] = []
    /// How often what was appended was written.
    var appendRound = 0

    // Sweeping.

    /// Whether the next sweep has its timer.
    var isSweeping = false
    /// Whether bytes have come, or connections have gone, since memory was last given back.
    var hasReceived = false

    init(_ plan: LoopPlan) throws(Errno) {
        index = plan.index
        shared = plan.shared
        door = plan.shared.doors[plan.index]
        table = plan.shared.table
        events = try EventLoop(wokenBy: plan.mailbox.waker)
        context = plan.makeContext(plan.mailbox)
        memory = context.memory
        frames = plan.shared.frames(within: memory.ledger)
        loginFrames = FrameDecoder(
            largestFrame: min(shared.limits.largestLogin, frames.largestFrame))
        pool = BufferPool(
            mostLargeBytes: min(memory.ledger.ceiling / 8 / plan.shared.doors.count, 8 << 20))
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
                            self.tellRefused(nil, because: "\(error)")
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
            hasEvents: { !door.events.isEmpty || !door.arrivals.isEmpty },
            readEvents: { readEvents() },
            atEnd: { endTurn() })
    }

    /// Sets a timer that asks a waiting request again when its time is up.
    func schedule(_ key: WaitKey, at deadline: Instant) -> Timers<() -> Void>.Token {
        events.schedule(at: deadline) { [unowned self] in
            guard let connection = self.connections[key.connection] else { return }
            connection.finish(key.ticket, isTimeUp: true)
            connection.proceed()
        }
    }
}
