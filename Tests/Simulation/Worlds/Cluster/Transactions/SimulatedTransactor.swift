internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// A producer with a transactional id that writes one transaction after the other.
///
/// What it asks, and what it makes of answers, is ``TransactionClient``'s; this is its connections. All of it runs in
/// the world's one thread.
final class SimulatedTransactor: @unchecked Sendable {
    let transactionalID: String
    private let topics: TransactionTopics
    private let checkers: TransactionCheckers
    private let stage: ClusterStage
    private var client: TransactionClient
    private var routes: [TopicPartition: PartitionRoute] = [:]
    private let slot: ConnectionSlot
    /// For calls of which only one copy may be under way (docs/internals/testing.md).
    private let slotOfSingleCalls: ConnectionSlot
    /// The answers to the requests of the call that is under way; nil for one that has failed.
    private var answers: [TransactionAnswer?] = []
    private var isStopping = false
    /// The partition of the last batch whose acknowledgement it has missed; the world takes it.
    var unanswered: TopicPartition?

    init(
        _ number: Int, _ transactionalID: String, _ random: inout SeededGenerator,
        to topics: TransactionTopics, checkers: TransactionCheckers, on stage: ClusterStage
    ) {
        self.transactionalID = transactionalID
        self.topics = topics
        self.checkers = checkers
        self.stage = stage
        let keepsEpoch = stage.races != nil && random.happens(0.85)
        client = TransactionClient(
            index: number, transactionalID: transactionalID,
            isNewProtocol: !keepsEpoch && random.happens(0.6),
            timeoutMs: random.pick([5_000, 15_000]), keepsEpoch: keepsEpoch)
        // No broker can tell a late batch that it has never seen from one of the next transaction in the same epoch.
        slot = ConnectionSlot(deliversLate: !keepsEpoch, on: stage)
        slotOfSingleCalls = ConnectionSlot(deliversLate: false, on: stage)
    }

    /// Another producer has taken over, or nobody knows this one.
    var isDead: Bool { client.isDead }

    /// Whether it will ask nothing more.
    var isDone: Bool { client.isDead || isStopping && client.phase == .idle }

    /// What it waits for, if it does.
    var call: TransactionCall? { isDone ? nil : client.outstanding }

    /// Whether it waits for the answer to a batch.
    var isProducing: Bool { if case .produce = call?.request { true } else { false } }

    /// Begins no more transactions.
    func stop() { isStopping = true }

    /// Breaks its connections, so that their answers are lost.
    func disconnect() {
        for slot in [slot, slotOfSingleCalls] { slot.current?.breakOff(isServedOn: true) }
    }

    /// Asks the next thing, if there is one.
    func ask() {
        guard !isDone, let call = checkers.next(of: &client, in: topics, on: stage) else { return }
        send(call)
    }

    // MARK: Sending

    /// Sends the requests of a call one after the other, without waiting for replies.
    private func send(_ call: TransactionCall) {
        guard let route = routes[topics.place(of: call)] else { return findLeader(for: call) }
        let connection = (call.mayRepeat ? slot : slotOfSingleCalls).connection(to: route.address)
        let requests = call.requests(source: SharedTopic.source, now: connection.brokerTime)
        answers = []
        send(requests[...], of: requests.count, call, over: connection)
    }

    private func send(
        _ left: ArraySlice<TransactionCall.Encoded>, of count: Int, _ call: TransactionCall,
        over connection: SimulatedConnection
    ) {
        guard let request = left.first else { return }
        connection.send(request, timeoutMs: 1_500) { [self] result in
            answers.append(try? result.get())
            if answers.count == count { conclude(call) }
        }
        guard left.count > 1 else { return }
        stage.later(within: 0..<25_000) { [self] in
            send(left.dropFirst(), of: count, call, over: connection)
        }
    }

    /// Looks for the leader of the partition where a call goes, and sends it there.
    private func findLeader(for call: TransactionCall) {
        let place = topics.place(of: call)
        let index = place.partition.rawValue
        stage.findLeader(of: index, of: topics[place.topic], after: 50_000) { [self] found in
            // FindCoordinator names no epoch, so a producer may go back to a coordinator that was replaced.
            if place.topic != TransactionTopics.name, found != nil { routes[place] = nil }
            routes[place].update(to: found)
            send(call)
        }
    }

    // MARK: Answers

    private func conclude(_ call: TransactionCall) {
        guard !answers.contains(where: { $0 == nil }) else { return giveUp(call) }
        let answer: TransactionAnswer = TransactionAnswer(of: answers.compactMap { $0 })
        if client.keepsEpoch, case .done = answer,
            case .produce(let partition, _, _, _, _) = call.request,
            stage.draw({ $0.happens(0.15) })
        {
            return abort(missingAnswerOf: partition)
        }
        checkers.take(answer, to: call, by: &client)
        guard client.mustAskAgain else {
            return stage.later(within: 500..<100_000) { [self] in ask() }
        }
        client.mustAskAgain = false
        client.keepsEpoch ? giveUp(call) : findLeader(for: call)
    }

    /// Aborts as if the acknowledgement of a committed batch had been lost, so that the next batch has its sequence.
    private func abort(missingAnswerOf partition: TopicPartition) {
        unanswered = partition
        stage.later(within: 30_000..<60_000) { [self] in
            client.giveUp()
            ask()
        }
    }

    /// Sends a call again that has not succeeded, or aborts the transaction.
    private func giveUp(_ call: TransactionCall) {
        var chance = 0.2
        // librdkafka aborts when the application asks, which has nothing to wait for before its first batch.
        if client.keepsEpoch { chance = if case .produce = call.request { 0.4 } else { 0 } }
        if stage.draw({ $0.happens(chance) }) { client.giveUp() }
        client.outstanding == nil ? ask() : findLeader(for: call)
    }
}
