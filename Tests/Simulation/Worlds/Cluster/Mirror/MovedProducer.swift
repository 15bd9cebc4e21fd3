internal import Bytes
internal import ClusterCoordination
internal import ClusterPeers
internal import ClusterTransactions
internal import KafkaMessages
internal import KafkaProtocol
internal import LogEngine
internal import SimulationCore
internal import Syscalls

/// A producer of the new cluster that tries to write to a copied partition before, while and after it is opened.
///
/// An idempotent one sends each batch until it is acknowledged. A transactional one writes one record in each
/// transaction, and asks for a new epoch after any failure. All of it runs in the world's one thread.
final class MovedProducer: @unchecked Sendable {
    let partition: Int32
    /// The id that the cluster has given it; nil at first.
    private(set) var id: ProducerID?
    /// The offsets of the records that were acknowledged and committed, by their keys.
    private(set) var committed: [String: Offset] = [:]
    /// The keys of the records whose commit got no answer.
    private(set) var undecided: Set<String> = []
    private(set) var isDone: Bool = false

    private let name: String
    private let isTransactional: Bool
    private let topic: SharedTopic
    private let coordinators: SharedTopic
    private let checkers: RecordCheckers
    private let stage: ClusterStage
    private var identity: ProducerIdentity?
    private var recordCount: Int32 = 0
    private var isSending: Bool = false
    private var isStopping: Bool = false

    /// Refusals by a topic that is still closed, and by a broker whose clock was set back while the batch was under way.
    private static let passing: [ErrorCode] = [.policyViolation, .invalidTimestamp]

    init(
        _ name: String, isTransactional: Bool, to partition: Int32, of topic: SharedTopic,
        coordinators: SharedTopic, checkers: RecordCheckers, on stage: ClusterStage
    ) {
        self.name = name
        self.isTransactional = isTransactional
        self.partition = partition
        self.topic = topic
        self.coordinators = coordinators
        self.checkers = checkers
        self.stage = stage
    }

    /// Ends when it has a record committed, and none under way.
    func stop() { isStopping = true }

    func proceed() {
        stage.later(within: 10_000..<200_000) { [self] in
            if isStopping, !isSending, !committed.isEmpty { return isDone = true }
            guard let identity else { return takeIdentity() }
            isTransactional ? transact(as: identity) : writeOnce(as: identity)
        }
    }

    private func takeIdentity() {
        guard !isTransactional else {
            let nobody: ProducerIdentity = ProducerIdentity(id: .none, epoch: .none)
            return ask(.begin(expected: nil, timeoutMs: 3_000), as: nobody) { _ in }
        }
        var request: InitProducerIdRequest = InitProducerIdRequest()
        request.transactionalId = nil
        stage.request(request, timeoutMs: 1_500) { [self] response in
            if let response, response.errorCode == 0 {
                identity = ProducerIdentity(
                    id: ProducerID(rawValue: response.producerId),
                    epoch: ProducerEpoch(rawValue: response.producerEpoch))
                id = identity?.id
            }
            proceed()
        }
    }

    private func writeOnce(as producer: ProducerIdentity) {
        let key: String = "\(name) \(recordCount)"
        isSending = true
        produce(key, as: producer, sequence: recordCount) { [self] answer in
            if let answer, answer.error == .none {
                committed[key] = answer.baseOffset
                recordCount += 1
                isSending = false
            } else if let code = answer?.error, !code.isRetriable, !Self.passing.contains(code) {
                checkers.report("MI1", "\(key) is refused with \(code)")
            }
            proceed()
        }
    }

    private func transact(as producer: ProducerIdentity) {
        let key: String = "\(name) \(recordCount)"
        let commits: Bool = stage.draw { $0.happens(0.7) }
        identity = nil
        recordCount += 1
        produce(key, as: producer, sequence: 0) { [self] answer in
            guard let answer, answer.error == .none else { return proceed() }
            if commits { undecided.insert(key) }
            stage.later(within: 0..<600_000) { [self] in
                ask(.end(commits: commits), as: producer) { [self] isEnded in
                    if isEnded, undecided.remove(key) != nil { committed[key] = answer.baseOffset }
                }
            }
        }
    }

    /// Asks the coordinator something whose answer is the identity for the next transaction.
    private func ask(
        _ request: TransactionCall.Request, as producer: ProducerIdentity,
        _ done: @escaping @Sendable (Bool) -> Void
    ) {
        let call: TransactionCall = TransactionCall(
            number: 0, client: 0, transactionalID: name, isNewProtocol: true, identity: producer,
            request: request)
        let index: Int32 = TransactionCoordinator.partition(
            of: name, count: coordinators.partitionCount)
        stage.send(toLeaderOf: index, of: coordinators) {
            call.requests(source: SharedTopic.source, now: $0)[0]
        } done: { [self] answer in
            if case .identity(let next)? = answer {
                identity = next
                id = next.id
            }
            done(identity != nil)
            proceed()
        }
    }

    private func produce(
        _ key: String, as producer: ProducerIdentity, sequence: Int32,
        _ done: @escaping @Sendable (ProduceAnswer?) -> Void
    ) {
        stage.send(
            toLeaderOf: partition, of: topic,
            { [self] now in
                var batch: RecordBatchBuilder = RecordBatchBuilder()
                batch.header.attributes.isTransactional = isTransactional
                batch.header.producerID = producer.id
                batch.header.producerEpoch = producer.epoch
                batch.header.baseSequence = sequence
                batch.append(timestamp: now.rawValue, key: Array(key.utf8), value: [])
                let request: ProduceRequest = ProduceRequest(
                    batch.finish(), to: TopicPartition(topic.name, partition), topicID: topic.id,
                    transactionalID: isTransactional ? name : nil)
                return EncodedRequest(request) { ProduceAnswer($0.response) }
            }, done: done)
    }
}

extension ClusterStage {
    /// Looks for the leader of a partition and sends it a request; `make` gets the time of that broker.
    fileprivate func send<Answer>(
        toLeaderOf partition: Int32, of topic: SharedTopic,
        _ make: @escaping @Sendable (Timestamp) -> EncodedRequest<Answer>,
        done: @escaping @Sendable (Answer?) -> Void
    ) {
        findLeader(of: partition, of: topic) { [self] route in
            guard let address = route?.address else { return done(nil) }
            send(make(wallTime(at: address)), to: address, timeoutMs: 1_500, done)
        }
    }
}
