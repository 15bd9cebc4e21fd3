internal import Bytes
internal import ClusterCoordination
internal import ClusterPeers
internal import ClusterTransactions
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// A producer of a compacted topic: it sets and deletes keys, also in transactions, and aborts half of these.
///
/// It soon leaves each key alone for good, so a replica that has missed its last change keeps the difference. It sends
/// nothing twice. All of it runs in the world's one thread.
final class SimulatedKeyWriter: @unchecked Sendable {
    /// The value of all records of transactions that it does not commit.
    static let abortedValue = "aborted"

    private let topic: SharedTopic
    private let partition: Int32
    private let hasHeaders: Bool
    private let coordinators: SharedTopic
    private let stage: ClusterStage
    /// Nil unless it places its keys by their hash; `partition` then only tells it from other writers.
    private let hashed: HashedKeys?
    /// Nil while it must ask for a new epoch, which aborts what it has left open.
    private var identity: ProducerIdentity?
    private var routes: [TopicPartition: PartitionRoute] = [:]
    private var recordCount = 0
    private var isStopping = false
    private(set) var isDone = false
    /// The one record of each transaction that it wants to commit.
    private(set) var commits: [ProducerIdentity: (key: String, value: String?)] = [:]

    private var transactionalID: String { partition == 0 ? "keys" : "keys\(partition)" }

    /// Its keys so far are numbers below this one.
    var keyLimit: Int { recordCount / 3 + 4 }

    /// Writes to a partition of `topic`; `coordinators` is the topic of the transactions' states.
    ///
    /// With `hasHeaders` each record has a `tag` from 0 to 2, and some are too large for a copy in an index.
    init(
        of topic: SharedTopic, partition: Int32 = 0, coordinators: SharedTopic,
        hasHeaders: Bool = false, hashed: HashedKeys? = nil, on stage: ClusterStage
    ) {
        self.hashed = hashed
        self.partition = partition
        self.hasHeaders = hasHeaders
        self.topic = topic
        self.coordinators = coordinators
        self.stage = stage
    }

    func begin() { proceed() }

    /// Begins nothing more.
    func stop() { isStopping = true }

    private func proceed() {
        stage.later(within: 10_000..<200_000) { [self] in
            guard !isStopping else { return isDone = true }
            guard stage.draw({ $0.happens(0.3) }) else {
                return produce(by: nil, isAborted: false) { [self] _ in proceed() }
            }
            transact()
        }
    }

    // MARK: Transactions

    /// Tries a transaction, or asks for the epoch that one needs.
    private func transact() {
        if let identity { writeTransaction(by: identity) } else { takeEpoch() }
    }

    private func takeEpoch() {
        ask(.begin(expected: nil, timeoutMs: 3_000), by: ProducerIdentity(id: .none, epoch: .none))
    }

    private func writeTransaction(by producer: ProducerIdentity) {
        identity = nil
        let commits = stage.draw { $0.happens(0.5) }
        produce(by: producer, isAborted: !commits) { [self] isWritten in
            guard isWritten else { return proceed() }
            stage.later(within: 0..<600_000) { [self] in ask(.end(commits: commits), by: producer) }
        }
    }

    /// Asks the coordinator something whose answer is the identity for the next transaction.
    private func ask(_ request: TransactionCall.Request, by producer: ProducerIdentity) {
        let call = TransactionCall(
            number: 0, client: 0, transactionalID: transactionalID, isNewProtocol: true,
            identity: producer, request: request)
        let partition = TransactionCoordinator.partition(
            of: transactionalID, count: coordinators.partitionCount)
        send(to: partition, of: coordinators) {
            call.requests(source: SharedTopic.source, now: $0)[0]
        } done: { [self] answer in
            if case .identity(let next)? = answer {
                identity = next
                if case .end(commits: true) = request, let (key, value) = commits[producer] {
                    hashed?.acknowledge(value, of: key)
                }
            } else {
                routes[TopicPartition(coordinators.name, partition)] = nil
            }
            proceed()
        }
    }

    // MARK: Records

    private func produce(
        by producer: ProducerIdentity?, isAborted: Bool, _ done: @escaping @Sendable (Bool) -> Void
    ) {
        recordCount += 1
        let number: Int = recordCount / 3 + stage.draw { $0.number(in: 0..<4) }
        let key = hashed == nil ? "\(number)" : "\(partition):\(number)"
        let isTombstone = stage.draw { $0.happens(0.4) }
        let text: String =
            hashed?.value(recordCount, on: stage)
            ?? (isAborted ? Self.abortedValue : "\(recordCount)")
        let value = isTombstone ? nil : text
        let partition: Int32 = hashed?.partition(of: key) ?? partition
        if !isAborted { hashed?.send(value, of: key) }
        if let producer, !isAborted { commits[producer] = (key, value) }
        let filling = [UInt8](repeating: 0, count: recordCount % 11 == 0 ? 1100 : 0)
        let headers: [(name: String, value: [UInt8]?)] =
            hasHeaders ? [("tag", [UInt8(recordCount % 3)]), ("filling", filling)] : []
        send(to: partition, of: topic) { [topic, partition, transactionalID] now in
            var builder = RecordBatchBuilder()
            if let producer {
                builder.header.attributes.isTransactional = true
                builder.header.producerID = producer.id
                builder.header.producerEpoch = producer.epoch
                builder.header.baseSequence = 0
            }
            builder.append(
                timestamp: now.rawValue, key: Array(key.utf8), value: value.map { Array($0.utf8) },
                headers: headers)
            let request = ProduceRequest(
                builder.finish(), to: TopicPartition(topic.name, partition), topicID: topic.id,
                transactionalID: producer == nil ? nil : transactionalID)
            return EncodedRequest(request) { ProduceAnswer($0.response).error == .none }
        } done: { [self] isWritten in
            if isWritten != true {
                routes[TopicPartition(topic.name, partition)] = nil
                hashed?.refresh()
            } else if producer == nil {
                hashed?.acknowledge(value, of: key)
            }
            done(isWritten == true)
        }
    }

    /// Sends a request to the leader of a partition; `make` gets the time of that broker.
    private func send<Answer>(
        to partition: Int32, of topic: SharedTopic,
        _ make: @escaping @Sendable (Timestamp) -> EncodedRequest<Answer>,
        done: @escaping @Sendable (Answer?) -> Void
    ) {
        guard let address = routes[TopicPartition(topic.name, partition)]?.address else {
            return stage.findLeader(of: partition, of: topic) { [self] found in
                routes[TopicPartition(topic.name, partition)] = found
                found == nil ? done(nil) : send(to: partition, of: topic, make, done: done)
            }
        }
        stage.send(make(stage.wallTime(at: address)), to: address, timeoutMs: 1_500, done)
    }
}
