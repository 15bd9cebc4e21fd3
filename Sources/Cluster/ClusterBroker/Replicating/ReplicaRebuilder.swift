import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Makes followers whose logs are of no use copy their partitions anew.
///
/// Such a log is damaged, has failed on a disk that works again, or belongs to an ``AbandonedHistory``.
///
/// 1. The leader shows with an answer that its own log works.
/// 2. The broker tells the controller that the replica is lost, so it is neither in sync nor eligible.
/// 3. With that image the old directory is set aside, and an empty replica follows the leader.
///
/// A partition is copied so once after each start: a disk that damages it again would fill with old directories.
final class ReplicaRebuilder: Sendable {
    private let stages = Lock<[PartitionKey: Stage]>([:])

    private enum Stage {
        case asking
        /// The leader of this epoch has answered.
        case confirmed(LeaderEpoch)
        case givenUp(Replica)
        case replaced
    }

    /// Returns the task that drives the rebuilds; it runs on the thread that writes checkpoints and reopens logs.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { _ in
                broker.rebuilder.check(in: broker)
            }
        ]
    }

    private func check(in broker: BrokerCore) {
        let image = broker.image
        guard image.brokers.count > 1 else { return }
        var mayProbe = true
        var queries = LeaderStarts<Replica>()
        let hasAbandoned = broker.storage.abandonedHistory.isPending
        for replica in hasAbandoned ? broker.replicas.all : broker.replicas.faulty
        where replica.failure != nil || hasAbandoned && replica.isOfAbandonedHistory {
            if replica.failure != nil { broker.fetchers.leaveOut(replica) }
            let key = PartitionKey(replica)
            guard replica.needsNewCopy, broker.storage.directory(of: replica)?.isOnline == true,
                let partition = image.topics[key.topic]?.anyPartition(key.partition),
                image.hasSource(for: partition, on: broker.nodeID)
            else { continue }
            switch stages.withLock({ $0[key] }) {
            case .confirmed(partition.leaderEpoch)?:
                if case .disk? = replica.failure {
                    // A new copy would fail too if the disk is still faulty. After one failed probe, this round tries
                    // no more.
                    mayProbe =
                        mayProbe
                        && replica.syncedDisk.map(DiskProbe(of: replica.partition).passes) == true
                    guard mayProbe else { continue }
                }
                stages.withLock { $0[key] = .givenUp(replica) }
                broker.storage.assignments.withLock { $0.note(.lostDirectory, of: key) }
            case nil, .confirmed?:
                stages.withLock { $0[key] = .asking }
                queries.add(replica, replica.partition, of: key.topic, partition)
            case .asking?, .givenUp?, .replaced?: break
            }
        }
        queries.ask(from: broker) { [self] question, start in
            let key = PartitionKey(question.subject)
            stages.withLock { $0[key] = start == nil ? nil : .confirmed(question.epoch) }
        }
    }

    /// Whether the controller was told that a replica is lost because of its damage.
    func isGivenUp(_ replica: Replica) -> Bool {
        guard case .givenUp(let known)? = stages.withLock({ $0[PartitionKey(replica)] }) else {
            return false
        }
        return known === replica
    }

    /// Renames the directory of a replica that was given up, unless somebody has removed it.
    ///
    /// - Returns: false if the disk refuses; the next change of the partition, or the next start, tries again.
    func setAside(_ replica: Replica, in directory: HostedDirectory, _ log: Log) -> Bool {
        var name = "none"
        do throws(Errno) {
            name = try directory.retired.renameStray(replica.partition, of: replica.topicID)
        } catch {
            guard error == .noSuchFile else {
                log.error(
                    "cannot rename the directory of a damaged log",
                    ["partition": "\(replica.partition)", "reason": "\(error)"])
                return false
            }
        }
        directory.known.withLock { $0.forget(replica.partition) }
        stages.withLock { $0[PartitionKey(replica)] = .replaced }
        log.warning(
            "copying a log anew from its leader; remove the old files when it is in sync",
            ["partition": "\(replica.partition)", "old": name])
        return true
    }
}

extension Replica {
    /// Whether its log is of no use in a way that no restart repairs.
    ///
    /// After a failed sync Linux calls the lost pages clean, so a restart would read what is on no disk (ST3).
    var needsNewCopy: Bool {
        switch failure {
        case .damaged?: true
        case .disk?: !isInterrupted
        default: isOfAbandonedHistory
        }
    }
}

extension MetadataImage {
    /// Whether another broker leads a partition from within the in-sync set, and the follower is not lost already.
    fileprivate func hasSource(for partition: PartitionImage, on follower: Int32) -> Bool {
        partition.leader != follower && partition.isr.contains(partition.leader)
            && partition.leaderRecoveryState == 0 && brokers[partition.leader]?.isUsable == true
            && partition.directory(on: follower) != .lostDirectory
    }
}
