internal import ClusterPeers
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import Syscalls

/// A producer without idempotence that names a zone, and writes the numbers from 0 on to partition 0.
///
/// All of it runs in the world's one thread.
final class PlainProducer: @unchecked Sendable {
    static let name = "plain"

    /// The numbers in the order in which brokers have begun their requests.
    private(set) var begun: [Int] = []
    private(set) var nextNumber = 0
    /// Nil while it looks for the leader.
    private(set) var route: PartitionRoute?
    private(set) var isWaiting = false
    /// What the last attempt has got.
    private(set) var outcome = ""
    private let topic: SharedTopic
    private let zone: String
    private let stage: ClusterStage
    private let slot: ConnectionSlot

    init(of topic: SharedTopic, in zone: String, on stage: ClusterStage) {
        self.topic = topic
        self.zone = zone
        self.stage = stage
        slot = ConnectionSlot(on: stage)
    }

    /// Sends the next number until it is acknowledged.
    func write() {
        isWaiting = true
        guard let route else { return findLeader() }
        let connection = slot.connection(to: route.address)
        connection.send(request(acks: -1), timeoutMs: 900, witness: witness) {
            [self] result in
            outcome = "\(result.map(\.error)) from \(route.address)"
            guard (try? result.get())?.error == ErrorCode.none else { return findLeader() }
            nextNumber += 1
            isWaiting = false
        }
    }

    /// Sends so many numbers at once with acks=0, by the way of the last write.
    func burst(_ count: Int) {
        guard let connection = slot.current else { return }
        for _ in 0..<count {
            connection.post(request(acks: 0), witness: witness)
            nextNumber += 1
        }
    }

    private var witness: SimulatedConnection.Witness<ProduceAnswer> {
        .init(begun: { [self, nextNumber] _ in begun.append(nextNumber) })
    }

    private func request(acks: Int16) -> EncodedRequest<
        ProduceAnswer
    > {
        var builder = RecordBatchBuilder()
        // The clocks of the relay and the leader may be far apart.
        builder.append(
            timestamp: 1, key: nil, value: Array("\(nextNumber)".utf8))
        var request = ProduceRequest(
            builder.finish(), to: TopicPartition(topic.name, 0), topicID: topic.id)
        request.acks = acks
        return EncodedRequest(request, from: Self.name) { ProduceAnswer($0.response) }
    }

    private func findLeader() {
        route = nil
        stage.later(50_000) { [self] in
            stage.send(PartitionRoute.request(for: topic.id, from: zone), timeoutMs: 300) {
                [self] routes in
                route = routes?[0]
                write()
            }
        }
    }
}
