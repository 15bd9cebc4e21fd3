import ClusterBroker
import ClusterMetadata
import ClusterPeers
import ClusterReplication
import ClusterTransactions
import KafkaMessages
import KafkaProtocol
import LogEngine
import ServiceToolkit
import Syscalls

/// Lets lookups wait for the markers of the transactions that were committed before they began.
///
/// A coordinator answers a commit before it writes the markers, so a log cannot tell a committed transaction from an open
/// one. Nor does it know the coordinator of a producer. So all coordinators are asked which transactions are decided. One
/// that they do not name is either still open, or has its marker by the time of their answer.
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

    /// Returns nil once the markers are there, or else why they were not in time.
    func wait(for request: LookUpKeysRequest, during time: Range<Instant>) async throws -> String? {
        guard let topic = runner.broker.image.topics[request.topic] else { return nil }
        let unstable: [(replica: Replica, end: Offset)] = Set(request.partitions).compactMap {
            guard let replica = runner.broker.replica(of: topic.id, $0) else { return nil }
            let status = replica.status
            let isUnstable = status.isLeader && status.lastStableOffset < status.highWatermark
            return isUnstable ? (replica, status.highWatermark) : nil
        }
        while unstable.contains(where: { $0.replica.status.lastStableOffset < $0.end }) {
            if let decided = try await decidedProducers() {
                let hasMarkers = try await runner.wait(during: time) {
                    unstable.allSatisfy { replica, end in
                        replica.decidedEnd(before: end, decided) <= replica.status.lastStableOffset
                            || !replica.status.isLeader
                    }
                }
                return hasMarkers ? nil : "the end of a transaction has not reached it in time"
            }
            guard runner.now < time.upperBound else {
                return "a coordinator does not tell whether a transaction in it is committed"
            }
            try await runner.backOff(since: time.lowerBound)
        }
        return nil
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
            var request = ListTransactionsRequest()
            request.endingIn = partitions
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

extension Replica {
    /// The last stable offset, at most `end`, once the transactions of these producers have their markers.
    func decidedEnd(before end: Offset, _ decided: Set<ProducerID>) -> Offset {
        min(end, openTransactions.first { !decided.contains($0.producerID) }?.firstOffset ?? end)
    }
}
