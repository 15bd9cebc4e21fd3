import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Makes followers in a full directory delete what their leaders have deleted.
///
/// They do not fetch, and would otherwise never get the room that DeleteRecords is meant to make.
final class FullFollowers: Sendable {
    /// How many answers are outstanding.
    private let awaited = Lock(0)
    private let starts = Lock<[(LeaderStarts.Question, Offset)]>([])

    /// It runs on a thread that may wait for disks.
    static func tasks(_ retention: Retention) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { broker, round in
                broker.reconciler.fullFollowers.raiseStarts(for: retention, now: round.wallTime)
                broker.reconciler.fullFollowers.ask(from: broker)
            }
        ]
    }

    private func raiseStarts(for retention: Retention, now: Timestamp) {
        let known = starts.withLock { starts in
            defer { starts = [] }
            return starts
        }
        for ((replica, epoch), start) in known {
            guard let position = replica.fetchPosition(in: epoch), position.startOffset < start
            else { continue }
            // What fails is tried again with the next answer.
            _ = try? replica.append(
                fetched: [], from: position.offset, in: epoch,
                .init(highWatermark: start, startOffset: start), now: now)
            retention.applySoon()
        }
    }

    private func ask(from broker: BrokerCore) {
        let reconciler = broker.reconciler
        let full = reconciler.directories.filter {
            reconciler.disks.health(of: $0).trouble == .full
        }
        guard !full.isEmpty, awaited.withLock({ $0 == 0 }) else { return }
        let topics = broker.image.topics
        var questions = LeaderStarts()
        for replica in full.flatMap({ reconciler.share(of: $0, in: broker.replicas.inUse) }) {
            guard
                let partition = topics[replica.topicID]?
                    .partition(replica.partition.partition.rawValue),
                partition.hasLeader, !partition.isr.contains(broker.nodeID)
            else { continue }
            questions.add(replica, partition)
            awaited.withLock { $0 += 1 }
        }
        questions.ask(from: broker) { [self] question, start in
            if let start { starts.withLock { $0.append((question, start)) } }
            awaited.withLock { $0 -= 1 }
        }
    }
}
