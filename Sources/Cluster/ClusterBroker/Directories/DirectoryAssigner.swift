import Bytes
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// Chooses the data directory for each replica of this broker.
///
/// The metadata names a directory for each replica (KIP-858), but the disks can disagree after an interrupted move or
/// the loss of a disk. For an existing replica, this class collects the evidence, and ``ReplicaLocation`` decides. A
/// choice that differs from the metadata is queued for a report to the controller.
final class DirectoryAssigner {
    private let storage: NodeStorage
    private var directories: [HostedDirectory] { storage.directories }
    /// For each partition, the indexes of the data directories that contain a folder with its name.
    private lazy var found = findLogs()

    /// The replicas that stay offline, by reason.
    private var offline: [ReplicaLocation.Reason: [TopicPartition]] = [:]
    /// Where replicas were moving to when the process ended.
    private(set) var interruptedMoves: [TopicPartition: HostedDirectory] = [:]
    private let movedFolders: MovedFolders
    /// The replicas whose folders were moved away from a journal that is gone.
    private(set) var incomplete: [TopicPartition] = []

    /// `registered` are the directories that the metadata has for this broker.
    init(in storage: NodeStorage, registered: [Uuid] = []) {
        self.storage = storage
        movedFolders = MovedFolders(in: storage, registered: registered)
    }

    /// Lists the folders of partitions, both logs and copies.
    private func findLogs() -> [TopicPartition: [Int]] {
        var found: [TopicPartition: [Int]] = [:]
        for (number, directory) in directories.enumerated() {
            for entry in (try? directory.files.disk.list("")) ?? [] where entry.isDirectory {
                guard let partition = TopicPartition(directoryName: entry.name) else { continue }
                found[partition, default: []].append(number)
            }
        }
        return found
    }

    /// Cleans up after an interrupted move between directories, and returns where the partition's logs are afterwards.
    ///
    /// A complete copy becomes the log if the original is not found. An incomplete one beside its original stays for
    /// the move to go on. Any other copy is discarded, unless the original may be in an unusable directory. The directory
    /// of a copy that stays is not chosen: the metadata may already name that directory, but the copy can lack records.
    private func sortOutCopies(of name: TopicPartition, assigned: Uuid, known: Int?)
        -> ReplicaLocation.Evidence
    {
        let all = found[name] ?? []
        var evidence = ReplicaLocation.Evidence(
            found: all.filter { directories[$0].copies.stage(of: name) == nil }, assigned: assigned,
            known: known, hasUnusable: !storage.unusable.isEmpty)
        for (number, directory) in directories.enumerated() {
            guard let stage = directory.copies.stage(of: name) else { continue }
            if stage == .moved, evidence.found.isEmpty, all.contains(number) {
                evidence.found = [number]
                try? directory.copies.adopt(name)
                continue
            }
            let mayBeElsewhere =
                evidence.found.isEmpty && evidence.hasUnusable && assigned != .lostDirectory
            let goesOn: Bool =
                stage == .future && all.contains(number) && evidence.found.count == 1
                && interruptedMoves[name] == nil
            let isDiscarded =
                !mayBeElsewhere && !goesOn && (try? directory.copies.discard(name)) != nil
            if goesOn || isDiscarded && (stage == .future || all.contains(number)) {
                interruptedMoves[name] = interruptedMoves[name] ?? directory
            }
            if evidence.known == number, !isDiscarded || all.contains(number) {
                evidence.known = nil
            }
        }
        return evidence
    }

    /// The directory of a replica that the broker had before it was started; nil if it is offline.
    func directory(
        for name: TopicPartition, of topic: Uuid, _ partition: PartitionImage, on node: Int32
    ) -> HostedDirectory? {
        let (assigned, known) = assignment(of: partition, on: node)
        let key = PartitionKey(topic: topic, partition: name.partition.rawValue)
        if directories.count == 1, known != nil || isAlone(assigned),
            directories[0].copies.isEmpty
        {
            return known == nil ? take(0) : take(0, for: key, unless: assigned)
        }
        let evidence = sortOutCopies(of: name, assigned: assigned, known: known)
        switch ReplicaLocation(evidence) {
        case .directory(let number):
            if evidence.found == [number] {
                switch movedFolders.takeIn(name, foundIn: directories[number], assigned: assigned) {
                case .whole: break
                case .incomplete: incomplete.append(name)
                case .awaitsJournal:
                    offline[.absentJournal, default: []].append(name)
                    return nil
                }
            }
            for other in evidence.found where other != number {
                setAside(name, in: directories[other])
            }
            return take(number, for: key, unless: assigned)
        case .anywhere: return take(emptiest, for: key, unless: assigned)
        case .nowhere(let reason):
            if reason == .lostRecords { note(.lostDirectory, of: key) }
            offline[reason, default: []].append(name)
            return nil
        }
    }

    /// Logs the replicas that are offline.
    func report(to brokerLog: BrokerLog) {
        for (reason, partitions) in offline {
            brokerLog.offline(partitions, because: reason)
        }
        for partition in incomplete {
            brokerLog.log.warning(
                "a partition may lack its newest records; its folder was moved after a crash, and the "
                    + "journal of its former data directory is gone or damaged",
                ["partition": "\(partition)"])
        }
    }

    /// Whether the broker has only one directory, and the metadata was written before directories had ids.
    private func isAlone(_ assigned: Uuid) -> Bool {
        assigned == .unnamedDirectory && directories.count == 1 && storage.unusable.isEmpty
    }

    /// The directory of a replica that the broker gets while it runs.
    func directory(
        forNew name: TopicPartition, of topic: Uuid, _ partition: PartitionImage, on node: Int32
    ) -> HostedDirectory {
        let (assigned, known) = assignment(of: partition, on: node)
        guard !isAlone(assigned) else { return take(0) }
        let wished: Int? = storage.takeWish(for: name)
        return take(
            known ?? wished ?? emptiest,
            for: PartitionKey(topic: topic, partition: name.partition.rawValue), unless: assigned)
    }

    /// The directory id that the metadata assigns to the replica, and the index of the usable directory to prefer.
    ///
    /// A directory that was missing and has returned is preferred to the assigned one. It still has the records,
    /// whereas the replica restarted empty in the assigned directory.
    private func assignment(of partition: PartitionImage, on node: Int32) -> (Uuid, Int?) {
        let id = partition.directory(on: node)
        let known = (partition.missingDirectories + [id]).lazy.compactMap { [directories] id in
            directories.firstIndex { $0.takesPartitions && $0.isOnline && $0.isCalled(id) }
        }
        return (id, known.first)
    }

    /// The directory with the fewest replicas, as in Kafka.
    ///
    /// A cordoned one is chosen only if all others have a disk fault, and one with a fault only if there is no other.
    private var emptiest: Int {
        let usable = directories.indices.filter {
            directories[$0].takesPartitions && directories[$0].isOnline
        }
        func rank(_ number: Int) -> (Int, Int, Int) {
            let directory: HostedDirectory = directories[number]
            let isSound: Bool = storage.disks.health(of: directory).fault == nil
            return (isSound ? 0 : 1, directory.isCordoned ? 1 : 0, directory.replicaCount)
        }
        return usable.min { rank($0) < rank($1) } ?? 0
    }

    private func take(_ number: Int) -> HostedDirectory {
        directories[number].count(1)
        return directories[number]
    }

    private func take(
        _ number: Int, for key: PartitionKey, unless assigned: Uuid
    ) -> HostedDirectory {
        let directory = take(number)
        if directory.id != assigned { note(directory.id, of: key) }
        return directory
    }

    private func note(_ directory: Uuid, of key: PartitionKey) {
        storage.assignments.withLock { $0.note(directory, of: key) }
    }

    /// Renames a duplicate log, outside the replica's chosen directory, so that it is not opened again.
    private func setAside(_ partition: TopicPartition, in directory: HostedDirectory) {
        // If the rename fails, the next startup finds the folder again and retries.
        guard (try? directory.retired.setAside(partition, unlessOf: nil)) == true else { return }
        directory.known.withLock { $0.forget(partition) }
    }
}
