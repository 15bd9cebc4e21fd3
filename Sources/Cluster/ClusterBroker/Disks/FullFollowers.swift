import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Makes followers in a full directory delete what their leaders have deleted.
///
/// They do not fetch, and would otherwise never get the room that DeleteRecords is meant to make.
final class FullFollowers: Sendable {
    private let core: BrokerCore
    private let retention: Retention
    /// How many answers are outstanding.
    private let awaited = Lock(0)
    private let starts = Lock<[(LeaderStarts<Replica>.Query, Offset)]>([])

    init(_ core: BrokerCore, retention: Retention) {
        self.core = core
        self.retention = retention
    }

    /// The task that fetches and applies the leaders' log start offsets; it may block on disk I/O.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { [self] round in
                raiseStarts(now: round.wallTime)
                askLeaders()
            }
        ]
    }

    private func raiseStarts(now: Timestamp) {
        let known = starts.withLock { starts in
            defer { starts = [] }
            return starts
        }
        for ((replica, _, _, epoch), start) in known {
            guard let position = replica.fetchPosition(in: epoch), position.startOffset < start
            else { continue }
            // What fails is tried again with the next answer.
            _ = try? replica.append(
                fetched: [], from: position.offset, in: epoch,
                .init(highWatermark: start, startOffset: start), now: now)
            retention.applySoon()
        }
    }

    private func askLeaders() {
        let full: [Replica] = core.replicasInFullDirectories
        guard !full.isEmpty, awaited.withLock({ $0 == 0 }) else { return }
        let topics = core.image.topics
        var queries = LeaderStarts<Replica>()
        for replica in full {
            guard
                let partition = topics[replica.topicID]?
                    .anyPartition(replica.partition.partition.rawValue),
                partition.hasLeader, !partition.isr.contains(core.nodeID)
            else { continue }
            queries.add(replica, replica.partition, of: replica.topicID, partition)
            awaited.withLock { $0 += 1 }
        }
        queries.ask(from: core) { [starts, awaited] question, start in
            if let start { starts.withLock { $0.append((question, start)) } }
            awaited.withLock { $0 -= 1 }
        }
    }
}

extension BrokerCore {
    var replicasInFullDirectories: [Replica] {
        storage.directories.filter { storage.disks.health(of: $0).fault == .full }
            .flatMap { storage.share(of: $0, in: replicas.inUse) }
    }
}
