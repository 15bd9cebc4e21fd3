/// One direction of a simulated connection, as TCP makes it: messages arrive once and in their order, or never.
///
/// A lost message is sent again after a growing pause, and holds up those behind it. All of it runs in the world's one
/// thread.
final class SimulatedStream: @unchecked Sendable {
    /// What happens when a message arrives; the process is nil at a client, and where none runs.
    typealias Arrival = @Sendable (SimulatedProcess?) -> Void

    private let sender: ConnectionEnd
    private let receiver: ConnectionEnd
    private let carriesRequests: Bool
    private let stage: ClusterStage
    private var unsent: [Arrival] = []
    private var underWay: [Arrival] = []
    private var lastArrival: Int64 = 0
    /// How often in a row the first unsent message was lost.
    private var losses = 0
    private var isFinished = false
    private var isBroken = false

    init(
        from sender: ConnectionEnd, to receiver: ConnectionEnd, carriesRequests: Bool,
        on stage: ClusterStage
    ) {
        self.sender = sender
        self.receiver = receiver
        self.carriesRequests = carriesRequests
        self.stage = stage
    }

    func send(_ arrival: @escaping Arrival) {
        guard !isBroken else { return }
        unsent.append(arrival)
        if losses == 0 { transmit() }
    }

    /// Sends a last message.
    ///
    /// From now on nothing is sent again that is lost.
    func finish(with arrival: @escaping Arrival) {
        isFinished = true
        send(arrival)
    }

    /// Sends nothing more; what is under way arrives.
    func cut() {
        isBroken = true
        unsent = []
    }

    /// Discards all that would still arrive.
    func discard() {
        cut()
        underWay = []
    }

    private func transmit() {
        while !unsent.isEmpty {
            guard let delay = stage.delay(from: sender, to: receiver, isRequest: carriesRequests)
            else { return lose() }
            losses = 0
            underWay.append(unsent.removeFirst())
            lastArrival = max(lastArrival, stage.now + delay)
            stage.add(receiver.event { [self] in arrive(at: $0) }, after: lastArrival - stage.now)
        }
    }

    private func lose() {
        guard !isFinished else { return cut() }
        losses += 1
        stage.add(.atClient { [self] in transmit() }, after: 100_000 << min(losses, 4))
    }

    private func arrive(at process: SimulatedProcess?) {
        if !underWay.isEmpty { underWay.removeFirst()(process) }
    }
}

/// Who has one end of a connection.
enum ConnectionEnd: Sendable {
    case client
    /// Whatever process runs on a machine, or only that with the number.
    case machine(Int, process: Int? = nil)

    var machine: Int? {
        if case .machine(let machine, _) = self { machine } else { nil }
    }

    /// Something that happens there.
    func event(_ body: @escaping SimulatedStream.Arrival) -> ClusterStage.Event {
        guard case .machine(let machine, let process) = self else { return .atClient { body(nil) } }
        return ClusterStage.Event(
            node: machine, life: process, body: { body($0) }, otherwise: { body(nil) })
    }
}
