import ClusterMetadata
import ClusterRaft
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// The data directories of this node, their health, and which replica is in which.
///
/// The set of directories is fixed at the start. Any thread may use it.
final class NodeStorage: Sendable {
    /// The usable data directories; the first has the metadata log.
    let directories: [HostedDirectory]
    /// The paths of the directories that could not be used when the broker was started.
    let unusable: [String]
    let syncs: SyncQueue
    let disks: DiskWatch
    let assignments = Lock(DirectoryAssignments())
    let abandonedHistory: AbandonedHistory
    let losses: LossNotes
    /// Why the broker cannot go on with the directories that are left.
    let failure = Lock<ClusterError?>(nil)
    private let interruptedMoves = Lock<[(Replica, HostedDirectory)]>([])
    /// The directories that were named for replicas which this broker does not have yet.
    private let wishes = Lock<[TopicPartition: HostedDirectory]>([:])
    private let brokerLog: BrokerLog

    /// More wishes are not noted; they are for partitions that may never come.
    private static let maxWishes: Int = 100_000

    init(
        _ directories: [HostedDirectory], unusable: [String], syncs: SyncQueue, brokerLog: BrokerLog
    ) {
        self.directories = directories
        self.unusable = unusable
        self.syncs = syncs
        self.brokerLog = brokerLog
        disks = DiskWatch(directories, brokerLog: brokerLog)
        abandonedHistory = AbandonedHistory(on: directories[0].files.disk)
        losses = LossNotes(directories)
    }

    /// The files of the directory with the metadata log.
    var files: OpenFiles { directories[0].files }

    /// Where the metadata log is, and what is known of it from before this start.
    var metadataStorage: MetadataFiles.Storage {
        let history = directories[0].known.withLock { $0.history(of: MetadataLog.partition) }
        return .init(files: files, history: history, syncs: syncs, brokerLog: brokerLog)
    }

    /// The directory with a replica's log; nil if it has none.
    func directory(of replica: Replica) -> HostedDirectory? {
        let files = replica.files
        return directories.first { $0.files === files }
    }

    /// Returns the replicas of a list that are in a directory.
    func share(of directory: HostedDirectory, in replicas: [Replica]) -> [Replica] {
        directories.count == 1 && unusable.isEmpty
            ? replicas : replicas.filter { $0.files === directory.files }
    }

    /// Marks the directories that `cordoned.log.dirs` names in an image, before replicas of that image are placed.
    func cordon(by image: MetadataImage, given configuration: BrokerConfiguration) {
        let paths: CordonedPaths = image.cordonedPaths(of: configuration)
        for directory in directories where directory.takesPartitions {
            directory.isCordoned = image.allowsCordons && paths.contains(directory.path)
        }
    }

    /// Notes the directory for a replica that is still to come; a restart forgets it.
    func wish(_ path: String, for partition: TopicPartition) {
        let directory: HostedDirectory? = directories.first {
            $0.takesPartitions && $0.path == path
        }
        wishes.withLock {
            if $0.count < Self.maxWishes || $0[partition] != nil { $0[partition] = directory }
        }
    }

    /// Removes the wish for a new replica, and returns the index of its directory if that takes the replica.
    func takeWish(for partition: TopicPartition) -> Int? {
        let wished: HostedDirectory? = wishes.withLock { $0.removeValue(forKey: partition) }
        return directories.firstIndex { $0 === wished && $0.isOnline && !$0.isCordoned }
    }

    /// Notes that a replica was moving to a directory when the process ended, and takes up its copy if that is of use.
    func noteInterruptedMove(of replica: Replica, to directory: HostedDirectory, now: Timestamp) {
        let partition: TopicPartition = replica.partition
        if directory.copies.stage(of: partition) != nil,
            !replica.resumeCopy(
                in: directory.files, recoveryPoint: directory.copies.recoveryPoint(of: partition),
                now: now)
        {
            // What the disk refuses stays marked as a copy.
            try? directory.copies.discard(partition)
        }
        interruptedMoves.withLock { $0.append((replica, directory)) }
    }

    func takeInterruptedMoves() -> [(Replica, HostedDirectory)] {
        interruptedMoves.withLock { moves in
            guard !moves.isEmpty else { return [] }
            defer { moves = [] }
            return moves
        }
    }
}
