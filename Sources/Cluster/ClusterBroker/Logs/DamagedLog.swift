import Bytes
package import ClusterMetadata
import ClusterReplication
package import Configuration
package import KafkaProtocol
package import LogEngine
package import Syscalls

/// A damaged log of a node that does not run, for `strom log truncate`.
package struct DamagedLog {
    /// Where the log breaks off.
    package let damage: LogDamage
    /// The path of its data directory, as the settings have it.
    package let directory: String
    /// Whether other brokers have replicas of the partition.
    package let isReplicated: Bool
    private let partition: TopicPartition
    private let topicID: Uuid
    private let topic: TopicConfiguration
    private let history: LogHistory

    /// Why a partition has no log that can be truncated.
    package enum Refusal: Error {
        case unreadable(ClusterError)
        /// The node has no replica of it.
        case unknown
        case sound
        /// It is out of service for another reason than damage.
        case offline(LogError)
    }

    /// Finds the damage as a start would, without changing anything.
    package init(
        _ partition: TopicPartition, in environment: BrokerEnvironment,
        _ configuration: BrokerConfiguration, now: Timestamp
    ) throws(Refusal) {
        let node: StoredNode
        let replicas: [Replica]
        do throws(ClusterError) {
            node = try StoredNode(environment.onScratchDisks(), configuration, now: now)
            replicas = try node.openReplicas()
        } catch {
            throw .unreadable(error)
        }
        guard let replica = replicas.first(where: { $0.partition == partition }) else {
            throw .unknown
        }
        guard let failure = replica.failure else { throw .sound }
        guard case .damaged(let damage) = failure, let hosted = node.storage.directory(of: replica)
        else { throw .offline(failure) }
        self.damage = damage
        self.partition = partition
        directory = hosted.path
        isReplicated = node.image.topics[partition: PartitionKey(replica)]?.replicas.count != 1
        topicID = replica.topicID
        topic = replica.configuration
        history = hosted.known.withLock { $0.history(of: partition) }
    }

    /// Cuts the log off before the damage; durable on return, and it can be repeated after a crash in the middle.
    ///
    /// The next start reports the loss to the controller.
    ///
    /// - Returns: where the log ends.
    package func truncate(
        in environment: BrokerEnvironment, _ configuration: BrokerConfiguration, now: Timestamp
    ) throws(ClusterError) -> Offset {
        // The journals are replayed, and stay for the next start.
        let storage: NodeStorage = try BrokerResources(environment, configuration, now: now).storage
        guard let hosted = storage.directories.first(where: { $0.path == directory }),
            storage.losses.note([partition], reached: damage.promised)
        else { throw .storage("The loss cannot be noted in \(storage.directories[0].path)") }
        let plan: RecoveryPlan = history.plan(isSync: topic.durability == .sync)
        let log: PartitionLog
        do throws(LogError) {
            log = try PartitionLog.salvage(
                partition.description, at: damage, in: hosted.files, topicID: topicID,
                configuration: topic, recovery: plan, now: now)
            try log.close()
        } catch {
            throw .storage("The log of \(partition) cannot be truncated: \(error)")
        }
        do throws(Errno) {
            try store(min(plan.logStart, log.endOffset), in: .logStart, on: hosted.files.disk)
            try store(log.recoveryPoint, in: .recoveryPoint, on: hosted.files.disk)
            try store(
                min(history.highWatermark, log.endOffset), in: .highWatermark, on: hosted.files.disk
            )
            try store(.zero, in: .cleaner, on: hosted.files.disk)
        } catch {
            throw .storage("The checkpoints in \(directory) cannot be written: \(error)")
        }
        return log.endOffset
    }

    /// Changes the partition's row in a checkpoint; offset 0 needs none.
    private func store(
        _ offset: Offset, in name: OffsetCheckpoint.Name, on disk: any Disk
    ) throws(Errno) {
        let before: OffsetCheckpoint = try .load(name, from: disk) ?? OffsetCheckpoint()
        var checkpoint: OffsetCheckpoint = before
        checkpoint.offsets[partition] = offset > .zero ? offset : nil
        if checkpoint != before { try checkpoint.store(name, on: disk) }
    }
}
