import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Opens logs that could not be opened at once, or that a shortage of disk space or descriptors took out of service.
///
/// Any thread may queue a log. The thread for the periodic tasks on files retries the queued ones.
final class ReplicaReopener: Sendable {
    /// The number of new logs that wait until an old log of the same name has left its place.
    let waitingLogs = Tally()
    /// The replicas whose logs are to be opened again.
    private let interrupted = Lock<[Replica]>([])
    private let node: Int32
    private let storage: NodeStorage
    private let replicas: Replicas
    private let fetchers: ReplicaFetchers
    private let wallClock: Lock<Timestamp>

    init(
        node: Int32, storage: NodeStorage, replicas: Replicas, fetchers: ReplicaFetchers,
        wallClock: Lock<Timestamp>
    ) {
        self.node = node
        self.storage = storage
        self.replicas = replicas
        self.fetchers = fetchers
        self.wallClock = wallClock
    }

    /// Queues the log of a replica to be opened again, if a shortage has interrupted it.
    func noteIfInterrupted(_ replica: Replica) {
        if replica.isInterrupted { interrupted.withLock { $0.append(replica) } }
    }

    /// Opens the queued logs; one that the disk still refuses waits for the next call.
    func reopenInterrupted(in image: MetadataImage, now: Timestamp) {
        let due = interrupted.withLock { interrupted in
            defer { interrupted = [] }
            return interrupted
        }
        for replica in due {
            guard let directory = storage.directory(of: replica), directory.isOnline else {
                continue
            }
            reopen(replica, in: directory, of: image.topics[replica.topicID], now: now)
        }
    }

    /// Adds a new replica that accepts no records until the folder of its predecessor has been durably renamed.
    func openLater(
        _ partition: TopicPartition, of topic: TopicImage, _ configuration: TopicConfiguration,
        in directory: HostedDirectory
    ) -> Replica {
        let replica = Replica(
            unopened: partition, of: topic.id, configuration: configuration,
            files: directory.files, syncs: storage.syncs, because: .disk(.inProgress))
        waitingLogs.add(1)
        replicas.add(replica)
        directory.retirements.whenFree(partition) { [weak self, weak directory] in
            guard let self, let directory else { return }
            reopen(replica, in: directory, of: topic, now: wallClock.withLock { $0 })
            waitingLogs.add(-1)
        }
        return replica
    }

    private func reopen(
        _ replica: Replica, in directory: HostedDirectory, of topic: TopicImage?, now: Timestamp
    ) {
        defer {
            noteIfInterrupted(replica)
            fetchers.context.faults.logFault(of: replica)
        }
        let partition = replica.partition
        let id = replica.topicID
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
