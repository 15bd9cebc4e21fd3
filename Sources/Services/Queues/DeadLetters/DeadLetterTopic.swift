import Bytes
import ClusterBroker
import ClusterCoordination
import ClusterMetadata
import ClusterPeers
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol

/// Why dead letters cannot be written now.
struct DeadLetterError: Error {
    /// The error message, which begins in lower case and has no final period.
    let reason: String
    /// Whether the topic's leader has answered INVALID_TIMESTAMP, which suggests that this broker's clock is wrong.
    let isOfClock: Bool

    init(_ reason: String, isOfClock: Bool = false) {
        self.reason = reason
        self.isOfClock = isOfClock
    }
}

/// The partition of a dead-letter topic that takes the letters of one share partition.
struct DeadLetterTopic: Sendable {
    typealias Completion = @Sendable (DeadLetterError?) -> Void

    let maxBytes: Int
    private let topic: TopicImage
    private let index: Int32
    private let broker: BrokerCore

    /// Looks up the topic, and throws unless its settings allow dead letters.
    ///
    /// The topic must opt in, because those who configure the group or reject its records need no right to write to it.
    init(_ name: String, for partition: Int32, on broker: BrokerCore) throws(DeadLetterError) {
        guard let topic = broker.image.topics[name] else {
            throw DeadLetterError("the topic does not exist")
        }
        let settings = broker.configuration(of: topic)
        guard settings.takesDeadLetters else {
            throw DeadLetterError("the topic lacks errors.deadletterqueue.group.enable=true")
        }
        guard !settings.isCompacted, !settings.validation.isOn else {
            throw DeadLetterError("the topic is compacted, or validates schemas")
        }
        self.topic = topic
        self.broker = broker
        maxBytes = settings.maxMessageBytes
        index = partition % Int32(topic.partitions.count)
    }

    /// Writes a batch as with acks=all; `done` is called once, on any thread.
    func write(
        _ letters: consuming DeadLetterBatch, _ commits: CommitWaits, _ done: @escaping Completion
    ) {
        var buffer = ByteBuffer()
        let header = letters.finish(into: &buffer)
        guard header.recordCount > 0 else { return done(nil) }
        let leader = topic.partitions.leader(of: index) ?? -1
        guard leader == broker.nodeID, let replica = broker.replica(of: topic.id, index) else {
            return send(buffer.bytes.array, to: leader, done)
        }
        do throws(ReplicaError) {
            var frame = buffer.mutableBytes
            let batch = try replica.append(
                &frame, batchAt: 0..<header.byteCount, header: header, requiredAcks: -1,
                now: broker.wallTime)
            commits.after(CommitGoal(batch.end, in: replica, epoch: batch.leaderEpoch)) {
                [index] isCommitted in
                done(
                    isCommitted
                        ? nil : DeadLetterError("its partition \(index) does not commit them"))
            }
        } catch {
            done(DeadLetterError("its partition \(index) refuses them (\(error))"))
        }
    }

    private func send(_ batch: [UInt8], to leader: Int32, _ done: @escaping Completion) {
        let timeoutMs = broker.configuration.shares.writeTimeoutMs
        let partition: ProduceRequest.TopicData.PartitionData = .init(
            index: index, records: .bytes(batch))
        let data: ProduceRequest.TopicData = .init(
            name: topic.name, topicId: topic.id, partitionData: [partition])
        let request: ProduceRequest = .init(
            acks: -1, timeoutMs: Int32(clamping: timeoutMs), topicData: [data])
        broker.askBroker(leader, request, over: .deadLetters, timeoutMs: timeoutMs + 1000) {
            [index] result in
            guard let answer = (try? result.get())?.responses.first?.partitionResponses.first else {
                return done(DeadLetterError("no leader of its partition \(index) answers"))
            }
            let code = ErrorCode(rawValue: answer.errorCode)
            guard code != .none else { return done(nil) }
            done(
                DeadLetterError(
                    "broker \(leader) answers \(code)", isOfClock: code == .invalidTimestamp))
        }
    }
}
