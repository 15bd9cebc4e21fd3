package import KafkaProtocol
import Syscalls

/// Which tombstones and transaction markers a log lacks because compaction has purged them.
///
/// A copy that ends before one of them would keep the value that it deleted, or the transaction that it ended.
package struct PurgeMark: Sendable, Equatable {
    /// The log has all tombstones and markers from this offset on.
    package private(set) var end: Offset
    /// Changes with each purge.
    package private(set) var digest: Int64

    /// The mark of a log that lacks nothing.
    package static let none = PurgeMark(end: .zero, digest: 0)

    package init(end: Offset, digest: Int64) {
        self.end = end
        self.digest = digest
    }

    /// Whether a copy with the mark `own` that ends at `offset` can continue from a log with this mark.
    package func allowsCopy(from offset: Offset, with own: PurgeMark) -> Bool {
        end <= offset || self == own
    }

    /// The mark of a log that lacks what both lack.
    package func adding(_ other: PurgeMark) -> PurgeMark {
        PurgeMark(end: max(end, other.end), digest: digest &+ other.digest)
    }

    /// The mark of a log that gets all batches from `offset` on.
    package func limited(to offset: Offset) -> PurgeMark {
        end <= offset ? self : PurgeMark(end: offset, digest: digest &+ 1)
    }

    /// Notes that a batch has lost tombstones or its marker.
    mutating func add(_ header: RecordBatchHeader) {
        let mixed = header.nextOffset.rawValue &* 0x2545_f491_4f6c_dd1d
        self = adding(PurgeMark(end: header.nextOffset, digest: mixed ^ (mixed >> 29)))
    }

    // MARK: The file

    private static let prefix = "strom.purged."

    /// An empty file of this name holds the mark, so that a start reads nothing for it.
    var fileName: String { "\(Self.prefix)\(end.rawValue).\(UInt64(bitPattern: digest))" }

    /// Nil for the name of another file.
    init?(fileName: String) {
        guard fileName.hasPrefix(Self.prefix) else { return nil }
        let numbers = fileName.dropFirst(Self.prefix.count).split(separator: ".")
        guard numbers.count == 2, let end = Int64(numbers[0]), let digest = UInt64(numbers[1])
        else { return nil }
        self.init(end: Offset(rawValue: end), digest: Int64(bitPattern: digest))
    }
}

extension PartitionLog {
    /// Writes ``purge`` to the log's directory if it has changed; the next sync makes it durable.
    package func storePurge() throws(LogError) {
        guard purge != storedPurge ?? .none, segmentCount > 0 else { return }
        do throws(Errno) {
            if let storedPurge {
                try disk.rename(path(storedPurge.fileName), to: path(purge.fileName))
            } else {
                newFiles.append(try files.open(path(purge.fileName), .create))
            }
        } catch {
            throw LogError(writing: error)
        }
        storedPurge = purge
        newNames.append(directory)
    }
}
