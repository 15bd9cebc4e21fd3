import Bytes
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Logs that a shortage of room or descriptors has taken out of service return by themselves.
extension ReplicaReconciler {
    /// Queues the log of a replica to be opened again, if a shortage has interrupted it.
    func noteIfInterrupted(_ replica: Replica) {
        if replica.isInterrupted { interrupted.withLock { $0.append(replica) } }
    }

    /// Opens these logs; one that the disk still refuses waits for the next call.
    func reopenInterrupted(in image: MetadataImage, now: Timestamp) {
        let due = interrupted.withLock { interrupted in
            defer { interrupted = [] }
            return interrupted
        }
        for replica in due {
            guard let directory = directory(of: replica), directory.isOnline else { continue }
            reopen(replica, in: directory, of: image.topics[replica.topicID], now: now)
        }
    }

    /// Adds a new replica that takes no records until the log before it has left its place for good.
    func openLater(
        _ partition: TopicPartition, of topic: TopicImage, _ configuration: TopicConfiguration,
        in directory: HostedDirectory
    ) -> Replica {
        let replica = Replica(
            unopened: partition, of: topic.id, configuration: configuration,
            files: directory.files, syncs: syncs, because: .disk(.inProgress))
        waitingLogs.add(1)
        replicas.add(replica)
        directory.retirements.whenFree(partition) { [weak self, weak directory] in
            guard let self, let directory else { return }
            reopen(replica, in: directory, of: topic, now: fetchers.context.wallTime)
            waitingLogs.add(-1)
        }
        return replica
    }

    private func reopen(
        _ replica: Replica, in directory: HostedDirectory, of topic: TopicImage?, now: Timestamp
    ) {
        defer {
            noteIfInterrupted(replica)
            faults.logFault(of: replica)
        }
        let (partition, id) = (replica.partition, replica.topicID)
        guard let topic else { return }
        let start = topic.startOfLostLog(partition.partition.rawValue, on: node)
        let first = try? replica.reopen(on: node, startIfEmpty: start, now: now) {
            () throws(Errno) in
            try directory.clearPlace(for: partition, of: id)
        }
        if let first { fetchers.context.truncate(first) }
        if replica.status.isOnline { fetchers.resume(PartitionKey(replica)) }
    }
}
