import ClusterBroker
import ClusterMetadata
import ClusterPeers
import ClusterReplication
import ClusterTransactions
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import ServiceToolkit
import Syscalls

/// Lets lookups and bounded reads wait for the markers of the transactions that were committed before they began.
///
/// A coordinator answers a commit before it writes the markers, so a log cannot tell a committed transaction from an open
/// one. Nor does it know the coordinator of a producer. So all coordinators are asked which transactions are decided. One
/// that they do not name is either still open, or has its marker by the time of their answer.
///
/// The writes of a merged table are those of its input, whose leaders do this for it.
final class MarkerWait: Sendable {
    private typealias Resume = @Sendable (Set<ProducerID>?) -> Void

    private let runner: ServiceRunner
    /// The lookups that share the next question; nil while no question is under way.
    private let waiting: Lock<[Resume]?> = Lock(nil)

    /// This leaves a lookup time to ask a coordinator's successor.
    private static let timeoutMs: Int64 = 2000

    init(_ runner: ServiceRunner) { self.runner = runner }

    /// The producers whose transactions are decided; nil unless this broker is the only coordinator.
    static func decidedProducers(ifAllAreOn broker: BrokerCore) -> Set<ProducerID>? {
        let count = broker.image.topics[TopicName.transactionState]?.partitions.count ?? 0
        return decidedProducers(in: Array(0..<Int32(count)), on: broker)
    }

    private static func decidedProducers(in partitions: [Int32], on broker: BrokerCore) -> Set<
        ProducerID
    >? {
        (try? broker.transactions.ending(in: partitions)).map { Set($0.map { $0.producerID }) }
    }

    /// Why the acknowledged writes are not known.
    struct Late: Error { let reason: String }

    /// Returns once the markers are there, and with `seesAllWrites` once a merged table has merged what was acknowledged.
    func wait(for request: LookUpKeysRequest, during time: Range<Instant>) async throws {
        guard let topic = runner.broker.image.topics[request.topic] else { return }
        guard request.seesAllWrites, let input = runner.broker.image.awaitedInput(of: topic) else {
            return try await waitForMarkers(in: request.partitions, of: topic, during: time)
        }
        if let pause = runner.broker.jobs.pauseOfRows(in: topic, runner.broker.image) {
            throw Late(reason: pause)
        }
        let changes: [Int32: WrittenRecords] = try await writes(
            atLeadersOf: request.partitions, of: input, during: time)
        let isMerged: Bool = try await runner.wait(during: time) {
            changes.allSatisfy {
                runner.broker.replica(of: topic.id, $0)?.leadingRecords?.end ?? $1.end >= $1.end
            }
        }
        guard !isMerged else { return }
        let advice: String = MergeInput.adviceOnLag(of: input.name)
        throw Late(reason: "it lacks acknowledged changes of \(input.name). \(advice)")
    }

    /// Returns the acknowledged writes in those of some partitions that this broker leads.
    func writes(in partitions: [Int32], of topic: TopicImage, during time: Range<Instant>)
        async throws -> [Int32: WrittenRecords]
    {
        if let input = runner.broker.image.awaitedInput(of: topic) {
            return try await writes(atLeadersOf: partitions, of: input, during: time).mapValues {
                WrittenRecords(end: $0.end, undecided: [])
            }
        }
        try await waitForMarkers(in: partitions, of: topic, during: time)
        return partitions.reduce(into: [:]) {
            $0[$1] = runner.broker.writtenRecords(in: $1, of: topic)
        }
    }

    /// Returns the acknowledged writes in some partitions, wherever they are led; below level 5, those of other brokers count as empty.
    func writes(atLeadersOf partitions: [Int32], of topic: TopicImage, during time: Range<Instant>)
        async throws -> [Int32: WrittenRecords]
    {
        var found: [Int32: WrittenRecords] = [:]
        let led: [Int32: [Int32]] = Dictionary(grouping: partitions) {
            topic.partition($0)?.leader ?? -1
        }
        for (leader, own) in led.sorted(by: { $0.key < $1.key }) {
            if leader == runner.broker.nodeID {
                found.merge(try await writes(in: own, of: topic, during: time)) { $1 }
            } else if runner.broker.image.clusterVersion < 5 {
                for index in own { found[index] = WrittenRecords(end: .zero, undecided: []) }
            } else {
                let request: DescribeTableRequest = .init(topic: topic.name, asksForWrites: true)
                let answer: Result<DescribeTableResponse, PeerFailure> = try await runner.result {
                    runner.broker.askBroker(
                        leader, request, over: .writtenEnds, timeoutMs: Self.timeoutMs, $0)
                }
                for entry in (try? answer.get().partitions) ?? [] where own.contains(entry.index) {
                    found[entry.index] = WrittenRecords(entry)
                }
            }
        }
        guard let unknown = partitions.first(where: { found[$0] == nil }) else { return found }
        throw Late(reason: "partition \(unknown) of \(topic.name) has no leader that answers")
    }

    private func waitForMarkers(
        in partitions: [Int32], of topic: TopicImage, during time: Range<Instant>
    ) async throws {
        let unstable: [(replica: Replica, end: Offset)] = Set(partitions).compactMap {
            guard let replica = runner.broker.replica(of: topic.id, $0) else { return nil }
            let status = replica.status
            let isUnstable = status.isLeader && status.lastStableOffset < status.highWatermark
            return isUnstable ? (replica, status.highWatermark) : nil
        }
        while unstable.contains(where: { $0.replica.status.lastStableOffset < $0.end }) {
            if let decided = try await decidedProducers() {
                let hasMarkers = try await runner.wait(during: time) {
                    unstable.allSatisfy { replica, end in
                        !replica.written.lacksMarkers(of: decided, before: end)
                            || !replica.status.isLeader
                    }
                }
                guard !hasMarkers else { return }
                throw Late(reason: "the end of a transaction has not reached it in time")
            }
            guard runner.now < time.upperBound else {
                throw Late(
                    reason: "a coordinator does not tell whether a transaction in it is committed")
            }
            try await runner.backOff(since: time.lowerBound)
        }
    }

    private func decidedProducers() async throws -> Set<ProducerID>? {
        try await runner.result { (resume: @escaping Resume) in
            let wasIdle = waiting.withLock { waiting in
                defer { waiting = (waiting ?? []) + [resume] }
                return waiting == nil
            }
            if wasIdle { askCoordinators() }
        }
    }

    /// Asks all coordinators at once for the lookups that wait, and then for those that have come meanwhile.
    private func askCoordinators() {
        let askers = waiting.withLock { waiting in
            defer { waiting = waiting?.isEmpty == false ? [] : nil }
            return waiting ?? []
        }
        guard !askers.isEmpty else { return }
        let broker = runner.broker
        let states = broker.image.topics[TopicName.transactionState]
        var led = Dictionary(grouping: 0..<Int32(states?.partitions.count ?? 0)) {
            states?.partition($0)?.leader ?? -1
        }
        let own = led.removeValue(forKey: broker.nodeID) ?? []
        let answers: Lock<[Set<ProducerID>?]> = Lock([])
        let take: Resume = { [self, count = led.count + 1] answer in
            let all = answers.withLock { answers in
                answers.append(answer)
                return answers
            }
            guard all.count == count else { return }
            let decided = all.contains(nil) ? nil : Set(all.flatMap { $0 ?? [] })
            for resume in askers { resume(decided) }
            runner.run { [self] in askCoordinators() }
        }
        take(Self.decidedProducers(in: own, on: broker))
        for (leader, partitions) in led.sorted(by: { $0.key < $1.key }) {
            var request: ListTransactionsRequest = .init(endingIn: partitions)
            // A broker that does not know the tag goes by these.
            request.stateFilters = [
                TransactionState.prepareCommit.name, TransactionState.prepareAbort.name,
            ]
            broker.askBroker(leader, request, over: .decisions, timeoutMs: Self.timeoutMs) {
                result in
                guard let answer = try? result.get(), answer.errorCode == 0 else {
                    return take(nil)
                }
                take(Set(answer.transactionStates.map { ProducerID(rawValue: $0.producerId) }))
            }
        }
    }
}

extension WrittenRecords {
    fileprivate init(_ entry: DescribeTableResponse.Partitions) {
        self.init(
            end: Offset(rawValue: entry.writtenEnd),
            undecided: entry.undecided.map {
                OpenTransaction(
                    producerID: ProducerID(rawValue: $0.producerId),
                    firstOffset: Offset(rawValue: $0.firstOffset))
            })
    }
}

extension Replica {
    /// Nil unless it leads, and knows all that earlier leaders have committed.
    var leadingRecords: StableRecords? {
        stableRecords(since: PartitionCheckpoint.noAnchor).flatMap { $0.isLeading ? $0 : nil }
    }
}

extension BrokerCore {
    /// The acknowledged writes of a partition; nil unless this broker is sure to lead it.
    func writtenRecords(in partition: Int32, of topic: TopicImage) -> WrittenRecords? {
        mayBeSucceeded(in: partition, of: topic)
            ? nil : replica(of: topic.id, partition)?.leadingRecords?.written
    }
}

extension MetadataImage {
    /// The input whose acknowledged changes the readers of a merged table wait for.
    func awaitedInput(of topic: TopicImage) -> TopicImage? {
        topic.definition.isMerged && !topic.definition.mergeOptions.allowsStaleReads
            ? input(of: topic.name) : nil
    }
}
