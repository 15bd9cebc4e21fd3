import Bytes
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Chooses the data directories of replicas, and notes what the controller does not know of them.
final class DirectoryAssigner {
    private let reconciler: ReplicaReconciler
    private var directories: [HostedDirectory] { reconciler.directories }
    /// The data directories that have a directory of each partition.
    private lazy var found = findLogs()

    /// The replicas that are in no directory.
    private var offline: [ReplicaLocation.Reason: [TopicPartition]] = [:]

    init(in reconciler: ReplicaReconciler) {
        self.reconciler = reconciler
    }

    /// Lists the directories of partitions, be they logs or copies.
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

    /// Sorts out what an interrupted move of a partition has left, and tells where its logs are then.
    ///
    /// A copy counts if it is complete and the old log is gone. Another one stays as long as the old log may be in
    /// a directory that cannot be used, since the metadata may name the directory of the copy already.
    private func sortOutCopies(of name: TopicPartition, assigned: Uuid, known: Int?)
        -> ReplicaLocation.Clues
    {
        let all = found[name] ?? []
        var clues = ReplicaLocation.Clues(
            found: all.filter { directories[$0].copies.stage(of: name) == nil }, assigned: assigned,
            known: known, hasUnusable: !reconciler.unusable.isEmpty)
        for (number, directory) in directories.enumerated() {
            guard let stage = directory.copies.stage(of: name) else { continue }
            if stage == .moved, clues.found.isEmpty, all.contains(number) {
                clues.found = [number]
                try? directory.copies.adopt(name)
                continue
            }
            let mayBeElsewhere =
                clues.found.isEmpty && clues.hasUnusable && assigned != .lostDirectory
            let isDiscarded = !mayBeElsewhere && (try? directory.copies.discard(name)) != nil
            if isDiscarded, stage == .future || all.contains(number) {
                reconciler.noteInterruptedMove(of: name, to: directory)
            }
            if clues.known == number, !isDiscarded || all.contains(number) { clues.known = nil }
        }
        return clues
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
        let clues = sortOutCopies(of: name, assigned: assigned, known: known)
        switch ReplicaLocation(clues) {
        case .directory(let number):
            for other in clues.found where other != number {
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

    /// Tells the operator which replicas are offline.
    func report() {
        for (reason, partitions) in offline {
            reconciler.brokerLog.offline(partitions, because: reason)
        }
    }

    /// Whether there is only one directory, and the metadata is from before directories had names.
    private func isAlone(_ assigned: Uuid) -> Bool {
        assigned == .unnamedDirectory && directories.count == 1 && reconciler.unusable.isEmpty
    }

    /// The directory of a replica that the broker gets while it runs.
    func directory(
        forNew partition: PartitionImage, of topic: Uuid, _ index: Int32, on node: Int32
    ) -> HostedDirectory {
        let (assigned, known) = assignment(of: partition, on: node)
        guard !isAlone(assigned) else { return take(0) }
        return take(
            known ?? emptiest, for: PartitionKey(topic: topic, partition: index), unless: assigned)
    }

    /// The id of the directory that the metadata names, and its number if it can be used.
    ///
    /// A directory that was missing and is back has the records, and not the one in which the replica began anew.
    private func assignment(of partition: PartitionImage, on node: Int32) -> (Uuid, Int?) {
        let id = partition.directory(on: node)
        let known = (partition.missingDirectories + [id]).lazy.compactMap { [directories] id in
            directories.firstIndex { $0.takesPartitions && $0.isOnline && $0.isCalled(id) }
        }
        return (id, known.first)
    }

    /// The directory with the fewest replicas, as in Kafka.
    private var emptiest: Int {
        let usable = directories.indices.filter {
            directories[$0].takesPartitions && directories[$0].isOnline
        }
        let sound = usable.filter { reconciler.disks.health(of: directories[$0]).fault == nil }
        return (sound.isEmpty ? usable : sound)
            .min { directories[$0].replicaCount < directories[$1].replicaCount } ?? 0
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
        reconciler.assignments.withLock { $0.note(directory, of: key) }
    }

    /// Gives another name to a log that the metadata does not mean.
    private func setAside(_ partition: TopicPartition, in directory: HostedDirectory) {
        // What the disk refuses is there at the next start too.
        guard (try? directory.retired.setAside(partition, unlessOf: nil)) == true else { return }
        directory.known.withLock { $0.forget(partition) }
    }
}
