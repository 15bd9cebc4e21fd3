import Bytes
import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// What this node knows of committed records that its disks may lack, until the controller has heard of it.
///
/// Two files keep that through restarts. An operator's command writes `restored`. `damaged-logs` has the offsets that
/// damaged logs had reached, so that a later start can tell whether one was repaired or cut off.
final class LossNotes: Sendable {
    private struct State {
        var report = LossReport()
        /// What `damaged-logs` holds.
        var promised = OffsetCheckpoint()
        /// What ``note(_:reached:)`` was told, even if the disk has refused it.
        var noted: [TopicPartition: Offset] = [:]
        var incomplete: [TopicPartition] = []
    }

    private let directories: [HostedDirectory]
    private let state = Lock(State())

    static let restoredName = "restored"
    private static let damagedName = "damaged-logs"
    /// Stands for an offset that nobody knows; every log is shorter.
    static let unknownEnd: Offset = Offset(rawValue: .max)

    /// The first directory is that with the metadata log.
    init(_ directories: [HostedDirectory]) {
        self.directories = directories
    }

    /// What the registration of this broker says.
    var report: LossReport { state.withLock { $0.report } }

    /// The logs that the start has found to lack committed records, or to be in doubt; in ascending order.
    var incomplete: [TopicPartition] { state.withLock { $0.incomplete } }

    /// Notes, before logs are opened, that these have lost records if they end before an offset.
    ///
    /// - Returns: whether that is durable.
    @discardableResult
    func note(_ partitions: [TopicPartition], reached end: Offset) -> Bool {
        guard !partitions.isEmpty else { return true }
        var offsets: [TopicPartition: Offset] = stored.offsets
        for partition in partitions { offsets[partition] = max(end, offsets[partition] ?? end) }
        state.withLock { [offsets] in $0.noted = offsets }
        store(offsets)
        return state.withLock { [offsets] in $0.promised.offsets == offsets }
    }

    private var stored: OffsetCheckpoint {
        let bytes = try? CheckpointFile.read(Self.damagedName, on: directories[0].files.disk)
        return bytes.flatMap { OffsetCheckpoint(text: $0) } ?? OffsetCheckpoint()
    }

    /// Finds the logs opened at startup that have lost, or may have lost, committed records.
    func judge(_ replicas: Replicas, on node: Int32, in image: MetadataImage) {
        var report = LossReport()
        report.isRestored = !restoredDisks.isEmpty
        let stored: OffsetCheckpoint = stored
        var promised: [TopicPartition: Offset] = stored.offsets.merging(
            state.withLock { $0.noted }, uniquingKeysWith: max)
        var incomplete: [TopicPartition] = []
        let hasOtherDirectories = hasOtherDirectories(than: image.brokers[node]?.directories ?? [])
        let crashed = directories.filter { directory in !directory.known.withLock { $0.isClean } }
        let unjournaled = crashed.filter { $0.files.journal?.isLost == true }
        let isQuiet = promised.isEmpty && !hasOtherDirectories && crashed.isEmpty
        for replica in isQuiet ? [] : replicas.all {
            let key = PartitionKey(replica)
            guard let partition = image.topics[key.topic]?.anyPartition(key.partition) else {
                continue
            }
            let hasLostFolder: Bool = crashed.contains {
                $0.files === replica.files && $0.hasLostFolder(of: replica.partition)
            }
            // If the folder is brought back, it lacks what the journal had.
            if hasLostFolder, case .damaged? = replica.failure {
                promised[replica.partition] = Self.unknownEnd
            }
            if let end = promised[replica.partition], replica.isShorter(than: end) {
                report.shortened.insert(key)
            }
            let isUnsynced =
                partition.replicas == [node] && replica.configuration.durability == .async
            let mayLackTail =
                isUnsynced && crashed.contains { $0.files === replica.files }
                || unjournaled.contains { $0.files === replica.files } && replica.isInUse
            // The replica may have been in a directory that is gone, before the controller learned its location.
            let mayLackLog =
                (hasOtherDirectories && partition.directory(on: node) == .unassignedDirectory
                    || hasLostFolder) && !replica.isInUse
            let mayLackEntries =
                replica.files?.journal?.damage?.unsure.contains("\(replica.partition)") == true
            if mayLackTail || mayLackLog || mayLackEntries { report.doubtful.insert(key) }
            if report.shortened.contains(key) || report.doubtful.contains(key) {
                incomplete.append(replica.partition)
            }
        }
        state.withLock { [report, incomplete] in
            $0 = State(report: report, promised: stored, incomplete: incomplete.sorted())
        }
        store(promised.merging(damage(in: replicas), uniquingKeysWith: max))
    }

    /// Clears the loss report once the controller has received it and the broker is serving.
    func endReport(_ replicas: Replicas) {
        let told = state.withLock { state in
            defer { state.report = LossReport() }
            return state.report
        }
        // A file that stays makes the next start count the loss once more.
        for disk in told.isRestored ? restoredDisks : [] {
            try? remove(Self.restoredName, on: disk)
        }
        store(damage(in: replicas))
    }

    /// Follows logs that are found damaged, or are copied anew, while the broker runs.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { _ in
                let notes = broker.storage.losses
                if broker.isServing { notes.store(notes.damage(in: broker.replicas)) }
            }
        ]
    }

    private var restoredDisks: [any Disk] {
        directories.map(\.files.disk).filter { (try? $0.open(Self.restoredName, .read)) != nil }
    }

    private func hasOtherDirectories(than registered: [Uuid]) -> Bool {
        let hosts = directories.filter(\.takesPartitions)
        return registered.contains { id in !hosts.contains { $0.isCalled(id) } }
            || hosts.contains { !registered.contains(where: $0.isCalled) }
    }

    /// Returns the offset that each damaged log is known to have reached before the damage.
    private func damage(in replicas: Replicas) -> [TopicPartition: Offset] {
        let known = state.withLock { $0.promised.offsets }
        var offsets: [TopicPartition: Offset] = [:]
        for replica in replicas.faulty {
            guard case .damaged(let damage)? = replica.failure else { continue }
            offsets[replica.partition] = max(damage.promised, known[replica.partition] ?? .zero)
        }
        return offsets
    }

    /// Writes `damaged-logs` if the offsets have changed; the periodic task retries a failed write.
    private func store(_ offsets: [TopicPartition: Offset]) {
        let next = OffsetCheckpoint(offsets)
        let disk = directories[0].files.disk
        guard next != state.withLock({ $0.promised }) else { return }
        do throws(Errno) {
            if offsets.isEmpty {
                try remove(Self.damagedName, on: disk)
            } else {
                try CheckpointFile.replace(Self.damagedName, with: next.text, on: disk)
            }
            state.withLock { $0.promised = next }
        } catch {}
    }

    private func remove(_ name: String, on disk: any Disk) throws(Errno) {
        try disk.remove(name)
        try disk.syncDirectory("")
    }
}

extension HostedDirectory {
    /// Whether the journal had entries for a folder that is in no data directory, and was not deleted with its topic.
    fileprivate func hasLostFolder(of partition: TopicPartition) -> Bool {
        files.journal?.moved.homeless.contains(partition.description) == true
            && !retired.deletedStems.contains(RetiredName.stem(of: partition))
    }
}

extension Replica {
    /// Whether the log ends before `end`; false for a log that is still damaged, because it serves nothing.
    fileprivate func isShorter(than end: Offset) -> Bool {
        if case .damaged? = failure { return false }
        return status.endOffset < end
    }
}
