import Bytes
import ClusterReplication
import KafkaProtocol
import LogEngine
import Syscalls

/// Tracks the copies of logs that are moving into this data directory from another one (KIP-113).
///
/// A copy has the name of its partition. A directory beside it is its marker: `NAME.ID-future` while the copy is
/// incomplete, then `NAME.ID-moved`. The marker is created before the copy and removed after it, and no other log of
/// that name is opened here meanwhile. The marker holds only the copy's recovery point.
final class MarkedCopies: Sendable {
    private let disk: any Disk
    private let retired: RetiredDirectories
    /// The names of the markers, by the stems of their partitions.
    private let markers = Lock<[String: [String]]>([:])

    private static let pointName: String = "recovery-point"

    init(on disk: any Disk, _ retired: RetiredDirectories) {
        self.disk = disk
        self.retired = retired
    }

    /// Takes note of a directory, if it is a marker.
    func note(_ name: String) {
        let stem = RetiredName.stem(in: name, .future) ?? RetiredName.stem(in: name, .moved)
        if let stem { markers.withLock { $0[stem, default: []].append(name) } }
    }

    var isEmpty: Bool { markers.withLock { $0.isEmpty } }

    /// How far a partition's copy is, `future` or `moved`; nil if there is none.
    func stage(of partition: TopicPartition) -> RetiredName.Kind? {
        markers.withLock { markers in
            guard !markers.isEmpty, let names = markers[RetiredName.stem(of: partition)] else {
                return nil
            }
            return names.contains { RetiredName.stem(in: $0, .future) != nil } ? .future : .moved
        }
    }

    /// Removes any old folder of the partition, and creates the `future` marker for a new copy.
    func begin(_ partition: TopicPartition, of topic: Uuid) throws(Errno) {
        try discard(partition)
        let marker = RetiredName(partition: partition, topicID: topic, kind: .future).description
        note(marker)
        try disk.removeTree(partition.description)
        try disk.makeDirectory(marker)
        try disk.syncDirectory("")
    }

    /// Writes a checkpoint of a copy, unless the copy was discarded and its name may be another log's.
    func store(_ checkpoint: LogCheckpoint, of partition: TopicPartition) throws(LogError) {
        try markers.withLock { markers throws(LogError) in
            guard let marker = markers[RetiredName.stem(of: partition)]?.first else {
                throw .outOfService
            }
            try checkpoint.write()
            let text: [UInt8] = OffsetCheckpoint([partition: checkpoint.recoveryPoint]).text
            do throws(Errno) {
                try CheckpointFile.replace("\(marker)/\(Self.pointName)", with: text, on: disk)
            } catch {
                throw LogError(writing: error)
            }
        }
    }

    /// Up to where the copy of a partition is known to be sound.
    func recoveryPoint(of partition: TopicPartition) -> Offset {
        guard let marker = markers.withLock({ $0[RetiredName.stem(of: partition)]?.first }),
            let text = try? CheckpointFile.read("\(marker)/\(Self.pointName)", on: disk)
        else { return .zero }
        return OffsetCheckpoint(text: text)?.offsets[partition] ?? .zero
    }

    /// Marks a copy as complete: it counts from now on if the other directory has no log.
    func complete(_ partition: TopicPartition, of topic: Uuid) throws(Errno) {
        let future = RetiredName(partition: partition, topicID: topic, kind: .future).description
        let moved = RetiredName(partition: partition, topicID: topic, kind: .moved).description
        try markers.withLock { markers throws(Errno) in
            try disk.rename(future, to: moved)
            markers[RetiredName.stem(of: partition)] = [moved]
            try disk.syncDirectory("")
        }
    }

    /// Makes a complete copy the log of its partition, even if the disk keeps the marker.
    func adopt(_ partition: TopicPartition) throws(Errno) {
        try markers.withLock { markers throws(Errno) in
            guard let names = markers.removeValue(forKey: RetiredName.stem(of: partition)) else {
                return
            }
            try remove(names)
        }
    }

    /// Gives up the copy of a partition, if there is one.
    func discard(_ partition: TopicPartition) throws(Errno) {
        try markers.withLock { markers throws(Errno) in
            guard !markers.isEmpty else { return }
            let stem = RetiredName.stem(of: partition)
            guard let names = markers[stem] else { return }
            let name = RetiredName(partition: partition, topicID: .zero, kind: .deleted).description
            if (try? disk.rename(partition.description, to: name)) != nil {
                retired.removeLater(name)
            } else {
                try disk.removeTree(partition.description)
            }
            try disk.syncDirectory("")
            try remove(names)
            markers[stem] = nil
        }
    }

    private func remove(_ names: [String]) throws(Errno) {
        for name in names { try disk.removeTree(name) }
        try disk.syncDirectory("")
    }
}
