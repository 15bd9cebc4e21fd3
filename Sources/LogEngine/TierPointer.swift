package import Bytes
package import KafkaProtocol
package import Syscalls

/// The metadata log's summary of what the object store holds of a partition.
///
/// It names the manifest, which lists the segments. It also has the offsets that brokers need to manage their local
/// copies, so that they need not ask the store. It is a class to keep the many partitions without one small.
package final class TierPointer: Sendable, Equatable, CustomStringConvertible {
    /// The name of the manifest.
    ///
    /// Each manifest has a new one.
    package let manifest: Uuid
    package let manifestByteCount: Int
    /// The first offset that can be read.
    package let startOffset: Offset
    /// The offset after the last record.
    package let endOffset: Offset
    /// The offset below which the records in the object store are compacted.
    package let cleanedTo: Offset
    /// The leader epoch of the last record.
    package let lastEpoch: LeaderEpoch
    /// The size of all segments in bytes.
    package let byteCount: Int64
    /// The time from which the age of the first segment counts.
    package let oldestTime: Timestamp

    package init(
        manifest: Uuid, manifestByteCount: Int, startOffset: Offset, endOffset: Offset,
        cleanedTo: Offset, lastEpoch: LeaderEpoch, byteCount: Int64, oldestTime: Timestamp
    ) {
        self.manifest = manifest
        self.manifestByteCount = manifestByteCount
        self.startOffset = startOffset
        self.endOffset = endOffset
        self.cleanedTo = cleanedTo
        self.lastEpoch = lastEpoch
        self.byteCount = byteCount
        self.oldestTime = oldestTime
    }

    package static func == (left: TierPointer, right: TierPointer) -> Bool {
        left === right
            || left.manifest == right.manifest && left.startOffset == right.startOffset
                && left.endOffset == right.endOffset
    }

    package var description: String { "\(startOffset)..<\(endOffset) in \(manifest)" }
}

// MARK: - Bytes

extension TierPointer {
    private static let format: UInt8 = 1

    /// The encoding in metadata records and requests: a format byte, then the properties in order, big-endian.
    package var bytes: [UInt8] {
        var writer = ByteWriter(capacity: 65)
        writer.write(Self.format)
        writer.write(manifest)
        writer.write(Int32(manifestByteCount))
        writer.write(startOffset.rawValue)
        writer.write(endOffset.rawValue)
        writer.write(cleanedTo.rawValue)
        writer.write(lastEpoch.rawValue)
        writer.write(byteCount)
        writer.write(oldestTime.rawValue)
        let buffer = writer.intoBuffer()
        return unsafe buffer.bytes.withUnsafeBytes { unsafe Array($0) }
    }

    /// Reads a pointer; nil for no bytes, which say that there is nothing in the object store.
    package convenience init?(_ bytes: [UInt8]) {
        var reader = ByteReader(unsafe bytes.span.bytes)
        guard reader.read(UInt8.self) == Self.format else { return nil }
        let manifest = reader.readUuid()
        let manifestByteCount = Int(reader.read(Int32.self))
        let startOffset = Offset(rawValue: reader.read())
        let endOffset = Offset(rawValue: reader.read())
        let cleanedTo = Offset(rawValue: reader.read())
        let lastEpoch = LeaderEpoch(rawValue: reader.read())
        let byteCount = reader.read(Int64.self)
        let oldestTime = Timestamp(rawValue: reader.read())
        guard !reader.failed, manifestByteCount > 0, startOffset >= .zero, startOffset <= endOffset
        else { return nil }
        self.init(
            manifest: manifest, manifestByteCount: manifestByteCount, startOffset: startOffset,
            endOffset: endOffset, cleanedTo: cleanedTo, lastEpoch: lastEpoch, byteCount: byteCount,
            oldestTime: oldestTime)
    }
}

extension TierPointer {
    /// Returns a copy that says that the records before `startOffset` were deleted.
    package func moved(to startOffset: Offset) -> TierPointer {
        TierPointer(
            manifest: manifest, manifestByteCount: manifestByteCount,
            startOffset: min(max(self.startOffset, startOffset), endOffset), endOffset: endOffset,
            cleanedTo: cleanedTo, lastEpoch: lastEpoch,
            byteCount: byteCount, oldestTime: oldestTime)
    }
}

extension PartitionLog {
    /// The size of the closed segments that reach beyond `offset`.
    package func closedByteCount(after offset: Offset) -> Int64 {
        closed.reversed().prefix { $0.endOffset > offset }.reduce(0) { $0 + Int64($1.size) }
    }

    /// Whether the object store has the same records as this log, as far as it reaches.
    ///
    /// A log differs if it has records that were never committed, or if compaction has removed an epoch from it.
    package func agrees(with pointer: TierPointer) -> Bool {
        epochs.agree(with: pointer.lastEpoch, upTo: pointer.endOffset, logEnd: endOffset)
    }
}

extension EpochHistory {
    /// Whether a log with these epochs has the same records before `end` as another one, whose last record there is of
    /// `epoch`.
    package func agree(with epoch: LeaderEpoch, upTo end: Offset, logEnd: Offset) -> Bool {
        guard end <= logEnd else { return false }
        guard let known = endOffset(for: epoch, logEnd: logEnd) else { return entries.isEmpty }
        return known.epoch == epoch && known.startOffset >= end
    }
}
