import Bytes
package import ClusterMetadata
package import KafkaProtocol
import LogEngine
import Syscalls

/// This node's ``MetadataHistory``, and the two files in which it outlasts the process.
///
/// They are not in the directory of the metadata log: a node that has lost that still knows to which cluster and
/// history its partitions belong.
///
/// - `cluster-birth` has the cluster's mark.
/// - `metadata-committed` has the end of the committed records and the checksum of their last batch. It is
///   written with each commit and never synced, so it counts only if the log has that batch. The checkpoint of high
///   watermarks is durable, and seconds older.
///
/// A broker that is alone has neither.
package final class StoredHistory: Sendable {
    private let log: MetadataLog
    /// Whether the node has started without a metadata log.
    private let wasEmpty: Bool
    private let state: Lock<State>

    private struct State {
        var history: MetadataHistory
        var storedBirth: ClusterIncarnation?
        var committedFile: (any DiskFile)?
    }

    static let birthFile = "cluster-birth"
    static let committedFile = "metadata-committed"

    /// Reads the mark; a new data directory has none.
    init(of log: MetadataLog, isNew: Bool) throws(Errno) {
        self.log = log
        wasEmpty = log.endOffset == .zero
        let birth = isNew ? nil : try Self.birth(on: log.disk)
        state = Lock(State(history: MetadataHistory(birth: birth), storedBirth: birth))
    }

    var current: MetadataHistory { state.withLock { $0.history } }

    /// Compares the history of another node with this one's.
    ///
    /// With `isComplete` this node must have all records that the other knows to be committed.
    package func conflict(with other: MetadataHistory, isComplete: Bool) -> MetadataHistory
        .Conflict?
    {
        current.conflict(with: other, completeEnd: isComplete ? log.endOffset : nil, batch: batch)
    }

    /// Notes that the records before `end` are committed, and have this mark.
    ///
    /// The last batch is recorded only with `isShared`, because only other nodes compare it.
    package func advance(to end: Offset, birth: ClusterIncarnation?, isShared: Bool) {
        guard end > current.end else { return }
        let last = isShared ? batch(at: end.advanced(by: -1)) : nil
        let disk = log.disk
        state.withLock { state in
            guard end > state.history.end else { return }
            state.history = MetadataHistory(
                birth: birth ?? state.history.birth, end: end, last: last)
            guard let last else { return }
            // A write error is ignored: the next commit or the checkpoint makes up for it.
            state.committedFile =
                state.committedFile ?? (try? disk.open(Self.committedFile, .create))
            try? state.committedFile?.write(Array("\(end.rawValue) \(last.checksum)\n".utf8), at: 0)
        }
    }

    /// Raises the high watermark of the log that was just opened to what the process before has seen.
    func restoreHighWatermark() {
        guard let (end, checksum) = storedCommit else { return }
        if batch(at: end.advanced(by: -1))?.checksum == checksum { log.commit(to: end) }
    }

    /// Whether the log, which has caught up, lacks what the process before has seen committed.
    ///
    /// If only a snapshot covers that offset, there is no checksum to compare. The snapshot is then trusted only if the
    /// node started with a log, which ``Admission`` has compared.
    package var hasLostCommitted: Bool {
        guard let (end, checksum) = storedCommit else { return false }
        guard let batch = batch(at: end.advanced(by: -1)) else {
            return end > log.endOffset || wasEmpty
        }
        return batch.checksum != checksum
    }

    private var storedCommit: (end: Offset, checksum: UInt32)? {
        guard let bytes = try? CheckpointFile.read(Self.committedFile, on: log.disk),
            let (first, second) = Self.words(of: bytes),
            let number = Int64(first), number > 0, let checksum = UInt32(second)
        else { return nil }
        return (Offset(rawValue: number), checksum)
    }

    /// Makes the mark durable, if it is not; what the disk refuses is left to the next call.
    package func storeBirth() {
        let (birth, stored) = state.withLock { ($0.history.birth, $0.storedBirth) }
        guard let birth, birth != stored else { return }
        let text = Array("\(birth.id) \(birth.offset.rawValue)\n".utf8)
        guard (try? CheckpointFile.replace(Self.birthFile, with: text, on: log.disk)) != nil else {
            return
        }
        state.withLock { $0.storedBirth = birth }
    }

    private static func birth(on disk: any Disk) throws(Errno) -> ClusterIncarnation? {
        guard let bytes = try CheckpointFile.read(birthFile, on: disk),
            let (first, second) = words(of: bytes), let id = Uuid(first), let offset = Int64(second)
        else { return nil }
        return ClusterIncarnation(id: id, offset: offset)
    }

    /// The two words of the first line.
    private static func words(of bytes: [UInt8]) -> (String, String)? {
        let words = bytes.prefix { $0 != UInt8(ascii: "\n") }.split(separator: UInt8(ascii: " "))
            .map { String(decoding: $0, as: UTF8.self) }
        return words.count == 2 ? (words[0], words[1]) : nil
    }

    /// The batch with an offset; nil if the log does not have it, or it is damaged.
    private func batch(at offset: Offset) -> MetadataHistory.Batch? {
        guard let slice = try? log.all(from: offset, maxBytes: 1),
            let bytes = try? MetadataLog.contents(of: slice),
            let header = try? PartitionLog.soundHeader(of: unsafe bytes.span.bytes, for: offset),
            header.baseOffset <= offset, offset < header.nextOffset
        else { return nil }
        return MetadataHistory.Batch(epoch: header.leaderEpoch, checksum: header.checksum)
    }
}
