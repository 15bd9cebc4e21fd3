import Bytes
import ClusterMetadata
import ClusterRaft
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls
import Telemetry

/// The directories of partitions that no topic uses any more.
///
/// The directory of a deleted topic gets another name at once, so that the topic can be created again, and
/// is removed with a later round of periodic tasks. A directory of no topic is kept under another name: it may
/// belong to a cluster whose metadata is elsewhere.
final class RetiredDirectories: Sendable {
    let strays: StrayFolders
    private let disk: any Disk
    private let brokerLog: BrokerLog
    private let deleted = Lock(Removals())

    /// The directories that are to be removed.
    private struct Removals {
        var names: [String] = []
        /// Whether the next round tries: not soon again what the disk refused.
        var isDue = false
    }

    init(on disk: any Disk, brokerLog: BrokerLog) {
        self.disk = disk
        self.brokerLog = brokerLog
        strays = StrayFolders(on: disk, log: brokerLog.log)
    }

    // MARK: Directories of no topic

    /// Sorts out the directories before logs are opened: those of deleted topics will be removed, and
    /// those that belong to no topic of the image get another name.
    ///
    /// `deleted` are topics whose deletion was committed, maybe just before the broker was killed. `known` is
    /// what the checkpoints say. `copies` learns of its markers. `before` is what the broker knew when it was started,
    /// if the image continues that.
    ///
    /// - Returns: the partitions whose directories were renamed.
    func sortOut(
        against image: MetadataImage, after before: MetadataImage?, deleted: Set<Uuid>,
        known: KnownLogs, copies: MarkedCopies, on node: Int32
    ) throws(Errno) -> [TopicPartition] {
        var setAside: [TopicPartition] = []
        let entries = try disk.list("").filter(\.isDirectory)
        for entry in entries {
            copies.note(entry.name)
            strays.note(entry.name)
        }
        for entry in entries {
            if RetiredName.stem(ofDeleted: entry.name) != nil {
                removeLater(entry.name)
            } else if let partition = TopicPartition(directoryName: entry.name),
                partition != MetadataLog.partition
            {
                let topic = image.topics[partition.topic]
                if let topic, topic.isDiskless, try discardCache(of: partition, in: topic.id) {
                    continue
                }
                let replicas = topic?.anyPartition(partition.partition.rawValue)?.replicas
                var owner = replicas?.contains(node) == true ? topic?.id : nil
                if let id = owner, copies.stage(of: partition) == nil,
                    try isNameless(partition, in: id, known)
                {
                    owner = nil
                }
                let moved = before.flatMap {
                    MovedReplica(partition, on: node, before: $0, now: image)
                }
                let former = before?.topics[partition.topic]?.id
                if try self.setAside(
                    partition, unlessOf: owner, former: former, deleted: deleted, moved: moved)
                {
                    setAside.append(partition)
                }
            }
        }
        return setAside
    }

    /// Queues the files of a diskless partition for removal, unless they belong to another topic of its name.
    private func discardCache(of partition: TopicPartition, in topic: Uuid) throws(Errno) -> Bool {
        let bytes = try PartitionMetadata.read(from: partition.description, on: disk)
        guard PartitionMetadata(text: bytes)?.topicID ?? topic == topic else { return false }
        if let name = try moveAway(partition, of: topic, hadPast: false) { removeLater(name) }
        return true
    }

    /// Whether the power went before the first sync of a log, and left records without the id of their topic.
    ///
    /// They were never durable, and may be those of an earlier topic with the same name (RP6).
    private func isNameless(_ partition: TopicPartition, in topic: Uuid, _ known: KnownLogs)
        throws(Errno) -> Bool
    {
        let directory = partition.description
        let history = known.history(of: partition)
        guard !history.isClean, history.recoveryPoint == .zero, history.highWatermark == .zero
        else { return false }
        let bytes = try PartitionMetadata.read(from: directory, on: disk)
        guard PartitionMetadata(text: bytes) == nil,
            !PartitionMetadata(topicID: topic).isDamaged(in: bytes)
        else { return false }
        for entry in try disk.list(directory) where entry.name.hasSuffix(".log") {
            if try disk.open("\(directory)/\(entry.name)", .read).size() > 0 { return true }
        }
        return false
    }

    /// Renames the directory of a partition, if there is one, unless it belongs to the topic.
    ///
    /// One that does not say whose it is belongs to the topic of its name, or else to the `former` one of that name.
    ///
    /// - Returns: whether it was renamed.
    func setAside(
        _ partition: TopicPartition, unlessOf topic: Uuid?, former: Uuid? = nil,
        deleted topics: Set<Uuid> = [],
        moved: MovedReplica? = nil
    ) throws(Errno) -> Bool {
        let bytes = try PartitionMetadata.read(from: partition.description, on: disk)
        if let topic, PartitionMetadata(topicID: topic).isDamaged(in: bytes) {
            repairMetadata(of: partition, in: topic)
            return false
        }
        let id = PartitionMetadata(text: bytes)?.topicID
        guard topic == nil || id != nil && id != topic else { return false }
        if let id = id ?? former, topics.contains(id) {
            if let name = try moveAway(partition, of: id, hadPast: true) { removeLater(name) }
            try disk.syncDirectory("")
            return true
        }
        // The checkpoints tell of it until they are written anew, and another start may come before that:
        // an empty directory of a deleted topic has it forget them too. A full disk has no room for it, nor
        // for a later topic.
        let deleted = RetiredName(partition: partition, topicID: id ?? .zero, kind: .deleted)
        if (try? disk.makeDirectory("\(deleted)")) != nil { removeLater("\(deleted)") }
        let stray = try renameStray(partition, of: id ?? .zero)
        try disk.syncDirectory("")
        if let moved, (id ?? former) == moved.key.topic {
            strays.note(stray, of: moved)
            brokerLog.setAside(moved: partition, as: stray)
        } else {
            brokerLog.setAside(partition, as: stray)
        }
        return true
    }

    /// What the disk refuses is tried again by the next start.
    private func repairMetadata(of partition: TopicPartition, in topic: Uuid) {
        let path = "\(partition)/\(PartitionMetadata.fileName)"
        brokerLog.log.warning(
            "the topic's id in a file is damaged; writing it anew", ["file": path])
        try? CheckpointFile.replace(path, with: PartitionMetadata(topicID: topic).text, on: disk)
    }

    /// Gives the directory of no topic its new name.
    ///
    /// Another may have that already, such as one before it that does not say whose it is either: then the
    /// next id is taken.
    func renameStray(
        _ partition: TopicPartition, of topic: Uuid
    ) throws(Errno) -> String {
        let stray = RetiredName(partition: partition, topicID: topic, kind: .stray).description
        do throws(Errno) {
            try disk.rename(partition.description, to: stray)
            strays.note(stray)
            return stray
        } catch .directoryNotEmpty, .fileExists {
            return try renameStray(
                partition, of: Uuid(high: topic.high, low: topic.low &+ 1))
        }
    }

    // MARK: Directories of deleted topics

    /// Moves the directory of a deleted topic's partition out of the way.
    ///
    /// `hadPast` is whether checkpoints may tell of its log.
    ///
    /// - Returns: the new name, which is not durable yet (``Retirements``); nil if there is none.
    func retire(_ partition: TopicPartition, of topic: Uuid, hadPast: Bool) -> String? {
        do throws(Errno) {
            return try moveAway(partition, of: topic, hadPast: hadPast)
        } catch {
            brokerLog.cannotMove(partition, because: error)
            return nil
        }
    }

    /// Renames the directory of a log, or makes an empty one where it was lost.
    ///
    /// As long as that is there, the next start does not take what checkpoints tell of the log for
    /// the past of a later topic.
    private func moveAway(
        _ partition: TopicPartition, of topic: Uuid, hadPast: Bool
    ) throws(Errno) -> String? {
        let name = RetiredName(partition: partition, topicID: topic, kind: .deleted).description
        do throws(Errno) {
            try rename(partition.description, to: name)
        } catch .noSuchFile {
            guard hadPast else { return nil }
            try disk.makeDirectory(name)
        } catch .directoryNotEmpty, .fileExists {
            // The partition has left this broker before, and that directory is not removed yet.
            return try moveAway(
                partition, of: Uuid(high: topic.high, low: topic.low &+ 1), hadPast: hadPast)
        }
        return name
    }

    /// Renames a directory; on a full disk the longer name may take some of the reserve.
    private func rename(_ directory: String, to name: String) throws(Errno) {
        do throws(Errno) {
            try disk.rename(directory, to: name)
        } catch .noSpace {
            let reserve = Reserve(on: disk)
            guard reserve.giveBackIfNeeded() else { throw .noSpace }
            defer { reserve.take() }
            try disk.rename(directory, to: name)
        }
    }

    // MARK: Removal

    /// Queues a directory for removal in a later round.
    func removeLater(_ directory: String) {
        deleted.withLock { deleted in
            deleted.names.append(directory)
            deleted.isDue = true
        }
    }

    /// The ``RetiredName/stem(of:)`` of each partition with a directory that is to be removed: the next start
    /// forgets what the checkpoints say of it, also where that is of a later log.
    var deletedStems: Set<String> {
        Set(deleted.withLock { $0.names }.compactMap { RetiredName.stem(ofDeleted: $0) })
    }

    /// Removes what was deleted before: the directories once `forget` has written checkpoints
    /// without it, the files at once, since on a full disk the checkpoints need their room.
    ///
    /// What is deleted meanwhile stays for the next call: these may still tell of it. What the disk refuses
    /// waits for ``tryAgain()``, and when the broker is stopping the rest waits for the next start.
    func removeDeleted(unless isStopping: () -> Bool = { false }, after forget: () -> Bool) {
        let directories = deleted.withLock { deleted in
            defer { deleted.isDue = false }
            return deleted.isDue ? deleted.names : []
        }
        guard !directories.isEmpty else { return }
        for directory in directories { removeFiles(in: directory, unless: isStopping) }
        guard !isStopping(), forget() else { return }
        let removed = Set(directories.filter { (try? disk.removeTree($0)) != nil })
        deleted.withLock { deleted in deleted.names.removeAll { removed.contains($0) } }
    }

    /// Makes the next round retry what the disk refused to remove.
    func tryAgain() {
        deleted.withLock { $0.isDue = !$0.names.isEmpty }
    }

    /// What the disk does not remove goes with the directory.
    private func removeFiles(in directory: String, unless isStopping: () -> Bool) {
        for entry in (try? disk.list(directory)) ?? [] where !entry.isDirectory {
            if isStopping() { return }
            try? disk.remove("\(directory)/\(entry.name)")
        }
    }
}
