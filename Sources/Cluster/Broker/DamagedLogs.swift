import Bytes
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Has followers whose logs are damaged, or have failed on a disk that works again, copy their partitions anew.
///
/// 1. The leader shows with an answer that its own log works.
/// 2. The broker tells the controller that the replica is lost, so it is neither in sync nor eligible.
/// 3. With that image the old directory is set aside, and an empty replica follows the leader.
///
/// A partition is copied so once after each start: a disk that damages it again would fill with old directories.
final class DamagedLogs: Sendable {
    private let stages = Lock<[PartitionKey: Stage]>([:])

    private enum Stage {
        case asking
        /// The leader of this epoch has answered.
        case confirmed(LeaderEpoch)
        case givenUp(Replica)
        case replaced
    }

    /// It runs on the thread that writes checkpoints and opens logs again.
    static var chores: [Chore] {
        [Chore(everyMs: 1000) { broker, _ in broker.hosting.damagedLogs.check(in: broker) }]
    }

    private func check(in broker: LocalBroker) {
        let image = broker.image
        guard image.brokers.count > 1 else { return }
        var mayProbe = true
        var questions: [Int32: [(Replica, LeaderEpoch)]] = [:]
        for replica in broker.replicas.all where replica.failure != nil {
            broker.hosting.fetchers.leaveOut(replica)
            let key = PartitionKey(replica)
            guard replica.needsNewCopy, broker.hosting.directory(of: replica)?.isOnline == true,
                let partition = image.topics[key.topic]?.partition(key.partition),
                image.hasSource(for: partition, on: broker.nodeID)
            else { continue }
            switch stages.withLock({ $0[key] }) {
            case .confirmed(partition.leaderEpoch)?:
                if case .disk? = replica.failure {
                    // The new copy would fail too. One refused probe is enough for a round.
                    mayProbe =
                        mayProbe
                        && replica.syncedDisk.map(DiskProbe(of: replica.partition).passes) == true
                    guard mayProbe else { continue }
                }
                stages.withLock { $0[key] = .givenUp(replica) }
                broker.hosting.assignments.withLock { $0.note(.lostDirectory, of: key) }
            case nil, .confirmed?:
                questions[partition.leader, default: []].append((replica, partition.leaderEpoch))
            case .asking?, .givenUp?, .replaced?: break
            }
        }
        for (leader, asked) in questions.sorted(by: { $0.key < $1.key }) {
            guard let endpoint = image.brokers[leader].flatMap(broker.nodeEndpoint) else {
                continue
            }
            ask(leader, at: endpoint, about: asked, from: broker)
        }
    }

    /// Asks a leader where its logs begin; one that is out of service answers with an error.
    private func ask(
        _ leader: Int32, at endpoint: Endpoint, about asked: [(Replica, LeaderEpoch)],
        from broker: LocalBroker
    ) {
        stages.withLock { stages in
            for (replica, _) in asked { stages[PartitionKey(replica)] = .asking }
        }
        broker.member.peers.send(
            ListOffsetsRequest(startsOf: asked), over: PeerLine(to: .node(leader), for: .copies),
            to: [PeerAddress(host: endpoint.host, port: endpoint.port)],
            timeoutMs: broker.configuration.requests.timeoutMs, minimumVersion: 4
        ) { [self] result in
            let sound = (try? result.get())?.response.answeredPartitions ?? []
            stages.withLock { stages in
                for (replica, epoch) in asked {
                    let isSound = sound.contains(replica.partition)
                    stages[PartitionKey(replica)] = isSound ? .confirmed(epoch) : nil
                }
            }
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
            "copying a damaged log anew from its leader; remove the old files when it is in sync",
            ["partition": "\(replica.partition)", "old": name])
        return true
    }
}

extension Replica {
    /// Whether its log is out of service in a way that no restart mends.
    ///
    /// After a failed sync Linux calls the lost pages clean, so a restart would read what is on no disk (ST3).
    var needsNewCopy: Bool {
        switch failure {
        case .damaged?: true
        case .disk?: !isInterrupted
        default: false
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

extension ListOffsetsRequest {
    /// The replicas are in the order of their partitions.
    fileprivate init(startsOf asked: [(Replica, LeaderEpoch)]) {
        self.init()
        replicaId = -1
        for (replica, epoch) in asked {
            if topics.last?.name != replica.partition.topic {
                var topic = Topics()
                topic.name = replica.partition.topic
                topics.append(topic)
            }
            var partition = Topics.Partitions()
            partition.partitionIndex = replica.partition.partition.rawValue
            partition.currentLeaderEpoch = epoch.rawValue
            partition.timestamp = Self.earliest
            topics[topics.count - 1].partitions.append(partition)
        }
    }

    private static let earliest: Int64 = -2
}

extension ListOffsetsResponse {
    fileprivate var answeredPartitions: Set<TopicPartition> {
        Set(
            topics.flatMap { topic in
                topic.partitions.filter { $0.errorCode == 0 }.map {
                    TopicPartition(
                        topic: topic.name, partition: PartitionIndex(rawValue: $0.partitionIndex))
                }
            })
    }
}
