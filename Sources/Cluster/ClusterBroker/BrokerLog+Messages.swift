import ClusterCoordination
import ClusterReplication
import ClusterTransactions
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// The messages about replicas, coordinators and the node's place in the cluster.
extension BrokerLog {
    /// Reports replicas that are in no data directory.
    ///
    /// A directory that cannot be used was reported as a whole.
    func offline(_ partitions: [TopicPartition], because reason: ReplicaLocation.Reason) {
        guard !partitions.isEmpty else { return }
        let some = partitions.prefix(Self.maxLines).map(\.description).joined(separator: ",")
        let fields: KeyValuePairs = ["partitions": "\(partitions.count)", "first": some]
        switch reason {
        case .unusableDirectory: return
        case .lostRecords:
            log.error(
                "the data directory of partitions is missing, and their records with it; other brokers "
                    + "copy them to this one; without another copy, strom topic elect --unclean lets "
                    + "a partition begin anew, without its records",
                fields)
        case .absentJournal:
            log.error(
                "partitions are offline because their folders were moved after a crash, and the journal "
                    + "of their former data directory cannot be replayed; repair that and restart, or "
                    + "remove that directory from log.dirs to go on without their newest records",
                fields)
        case .severalLogs:
            log.error(
                "partitions are offline because several data directories have them; move all but one "
                    + "copy away, and start the broker again",
                fields)
        }
    }

    /// Reports that the groups or transactions of a partition cannot be loaded, or were loaded after all.
    func tell(_ result: LoadResult) {
        let partition = "\(result.replica.partition)"
        if let failure = result.failure {
            log.error(
                "cannot load the groups or transactions of a partition: \(failure)",
                ["partition": partition])
        } else {
            log.info(
                "loaded the groups or transactions of a partition after a failure",
                ["partition": partition])
        }
    }

    /// Reports that a partition does not let a coordinator end a transaction there.
    ///
    /// A newer producer has ended what was before it; after a newer coordinator the transaction may stay open
    /// for ever, and hold up readers of committed records.
    func tell(_ refusal: MarkerRefusal) {
        let fields: KeyValuePairs = [
            "partition": "\(refusal.task.partition)",
            "transactionalId": refusal.transactionalID,
            "producer": "\(refusal.task.producer.id.rawValue)",
        ]
        if case .staleCoordinator(let current, let found) = refusal.reason {
            // Another broker does not tell the epoch.
            let known = current < 0 ? "a later one" : "epoch \(current)"
            log.warning(
                "cannot end a transaction in a partition: this coordinator has epoch \(found), and the "
                    + "partition knows \(known); run strom txn producers to see whether the "
                    + "transaction is still open",
                fields)
        } else {
            log.info(
                "a partition did not need the end of a transaction: its producer has a newer epoch there",
                fields)
        }
    }

    /// Reports that the clock has jumped ahead from the trusted time, or, without one, that it is trusted.
    ///
    /// A jump of some days is what a machine does that was switched off.
    func clockJumped(to wallTime: Timestamp, from trustedTime: Timestamp?) {
        guard let trustedTime else {
            return log.info("the system clock is trusted again", ["clock": wallTime.iso8601])
        }
        let message = "the system clock jumped ahead; expiry follows it only after a day"
        let fields: KeyValuePairs = [
            "clock": wallTime.iso8601, "trusted": trustedTime.iso8601,
        ]
        if wallTime.rawValue - trustedTime.rawValue > RetentionClock.maxSuspensionMs {
            log.warning(message, fields)
        } else {
            log.info(message, fields)
        }
    }

    // MARK: The cluster

    /// Reports that the controller does not let this broker take part.
    func refusedByController(_ error: ErrorCode) {
        guard error != .clusterAuthorizationFailed else {
            return log.error(
                "the controller does not take this node for a broker; add the principal with which it connects "
                    + "to super.users on all nodes (User:ANONYMOUS if the listener has no authentication)"
            )
        }
        log.error(
            "the controller rejects this broker; it tries again", ["error": "\(error)"])
    }

    /// Reports that a topic which a client wants to use cannot be created.
    func cannotCreate(_ topic: String, because error: ErrorCode, _ reason: String?) {
        log.warning(
            "auto topic creation failed",
            ["topic": topic, "error": "\(error)", "reason": reason ?? ""])
    }

    /// Reports that a snapshot has taken the place of records that cannot be read.
    func replacedMetadata(from offset: Offset) {
        log.error(
            "the metadata log is damaged; a new snapshot takes its place. Check the disk",
            ["from": "\(offset)"])
    }

    /// Reports that a node asks to be fenced, because its disk takes no metadata.
    func cannotFollowMetadata() {
        log.error(
            "the disk refuses the metadata log; this broker serves no clients until it can be written"
        )
    }

    /// Reports that a node has lost metadata, and does not vote any more.
    func lostMetadata(of node: Int32) {
        log.warning(
            "the metadata log or the file quorum-state was lost; this node fetches the metadata again "
                + "and does not vote. strom cluster status says what to do",
            ["node": "\(node)"])
    }

    /// Reports that this node gives up the lead of the quorum because of its disk.
    func handsOverQuorum(because reason: String) {
        log.error(
            "the metadata log cannot be written; another voter becomes the controller",
            ["reason": reason])
    }

    // MARK: Directories

    /// Reports that the directory of a partition belongs to no topic and was renamed.
    func setAside(_ partition: TopicPartition, as name: String) {
        log.warning(
            "renamed a directory that belongs to no topic",
            ["directory": "\(partition)", "now": name])
    }

    /// Reports that a replica was moved to other brokers while this one did not run.
    func setAside(moved partition: TopicPartition, as name: String) {
        log.info(
            "a replica was moved away; its log is removed when the partition's replicas are in sync",
            ["directory": "\(partition)", "now": name])
    }

    /// Reports that the directory of a deleted topic could not be renamed.
    func cannotMove(_ partition: TopicPartition, because error: Errno) {
        log.error(
            "cannot rename the directory of a deleted topic",
            ["directory": "\(partition)", "reason": "\(error)"])
    }
}
