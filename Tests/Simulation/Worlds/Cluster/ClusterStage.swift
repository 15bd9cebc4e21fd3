internal import QuorumSimulation
internal import SimulationCore
internal import Syscalls

/// What all nodes of a simulated cluster share: the order of events, the network, and the clocks.
///
/// Production code calls it from closures, so it holds no node. Everything runs in one thread.
final class ClusterStage: Sendable {
    /// Something that happens at a node.
    struct Event: Sendable {
        let node: Int
        /// The incarnation of the node's process to which it belongs; nil for any.
        let life: Int?
        let body: @Sendable (SimulatedProcess) -> Void
        /// What happens if no process runs there.
        var otherwise: @Sendable () -> Void = {}
    }

    struct State {
        var schedule = Schedule<Event>()
        var random: SeededGenerator
        var network: QuorumNetwork
        /// How fast the clock of each node runs; 1 is right.
        var rates: [Double]
        /// How many milliseconds the wall clock of each node is wrong.
        var errors: [Int64]
        /// How much later than other messages the metadata log reaches a node.
        var metadataDelaysMs: [Int: Int64] = [:]
        /// Nil unless the threads and the markers of a node race each other.
        var races: Races?
        /// Pairs of machines: the requests of the first to the second are lost, but not its replies to that one.
        var blockedCalls: Set<[Int]> = []
        var listeners: [Listener] = []
        /// The open connections, and some that have ended.
        var connections: [SimulatedConnection] = []
    }

    let state: Lock<State>

    /// Nil unless the brokers are in zones.
    let relays: RelayChecker?

    init(nodes: Int, seed: UInt64, relays: RelayChecker? = nil) {
        self.relays = relays
        state = Lock(
            State(
                random: SeededGenerator(seed: seed), network: QuorumNetwork(of: nodes),
                rates: Array(repeating: 1, count: nodes),
                errors: (0..<nodes).map { Int64($0) * -3_600_000 }))
    }

    var races: Races? { state.withLock { $0.races } }

    /// Draws random numbers.
    func draw<Value>(_ body: (inout SeededGenerator) -> Value) -> Value {
        var random = state.withLock { $0.random }
        defer { state.withLock { $0.random = random } }
        return body(&random)
    }

    /// Drops all events and connections, whose closures hold the brokers and the stage itself.
    func clear() {
        for connection in state.withLock({ $0.connections }) { connection.discard() }
        // They are released outside the lock.
        _ = state.withLock { state in
            defer {
                state.schedule = Schedule()
                state.connections = []
            }
            return (state.schedule, state.connections)
        }
    }

    // MARK: Time

    /// The time in microseconds, as no node knows it.
    var now: Int64 { state.withLock { $0.schedule.now } }

    /// What the monotonic clock of a node says.
    func instant(at node: Int) -> Instant {
        state.withLock { state in
            Instant(nanoseconds: Int64(Double(state.schedule.now) * state.rates[node] * 1_000))
        }
    }

    /// What the wall clock of a node says; at first each is an hour behind the one before.
    func wallTime(at node: Int) -> Timestamp {
        state.withLock { state in
            Timestamp(
                rawValue: 1_700_000_000_000 + state.schedule.now / 1_000 + state.errors[node])
        }
    }

    // MARK: Events

    /// Schedules an event at a node after so many microseconds.
    func add(_ event: Event, after microseconds: Int64) {
        state.withLock { $0.schedule.add(event, after: microseconds) }
    }

    /// Schedules an event in the same incarnation of a node, between the given numbers of
    /// microseconds from now.
    func add(
        to life: (node: Int, number: Int), within range: Range<Int>,
        _ body: @escaping @Sendable (SimulatedProcess) -> Void
    ) {
        state.withLock { state in
            let delay = Int64(state.random.number(in: range))
            state.schedule.add(
                Event(node: life.node, life: life.number, body: body), after: delay)
        }
    }

    /// Schedules an event at a node when its clock says so.
    func add(_ event: Event, at instant: Instant) {
        state.withLock { state in
            let time = Double(instant.nanoseconds) / 1_000 / state.rates[event.node]
            state.schedule.add(event, after: Int64(time) + 1 - state.schedule.now)
        }
    }
}
