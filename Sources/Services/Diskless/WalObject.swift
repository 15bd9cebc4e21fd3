import Bytes
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import LogTier
import Syscalls

/// An object of a write-ahead log, from its packing to its confirmation.
///
/// It is not Sendable by itself: only the service's serial queue uses its variables.
final class WalObject: @unchecked Sendable {
    let number: Int64
    /// Every attempt uploads the same bytes (ZD4).
    let bytes: [UInt8]
    /// What its confirmation commits.
    let positions: [(replica: Replica, position: WalPosition)]
    var outage: Outage
    /// Whether the store has it, and had no fence afterwards.
    var isStored: Bool = false
    var hasSecondAttempt: Bool = false

    /// Packs the new batches of the first partitions of `queue`, and removes those that have no more.
    ///
    /// It returns nil if there is nothing new. The last batch may exceed `maxBytes`.
    init?(
        _ number: Int64, of wal: Uuid, confirmedEnd: Int64, from queue: inout [LedPartition],
        maxBytes: Int, at now: Instant, noting places: (WalLocations, WalFolder)? = nil
    ) {
        var index = WalIndex(confirmedEnd: confirmedEnd)
        var parts: [[UInt8]] = []
        var slices: [FileSlice] = []
        var positions: [(replica: Replica, position: WalPosition)] = []
        var rest: ArraySlice<LedPartition> = queue[...]
        while index.batchByteCount < maxBytes, let partition = rest.popFirst() {
            guard
                let (batches, position, slice) = partition.nextEntry(
                    maxBytes: maxBytes - index.batchByteCount)
            else {
                partition.queuedBytes = nil
                continue
            }
            index.add(
                batches, at: partition.packed.end..<position.end, of: partition.key.topic,
                partition.key.partition,
                in: partition.epoch, logStart: position.start)
            parts.append(batches)
            if let slice { slices.append(slice) }
            positions.append((partition.replica, position))
            partition.notePacked(
                position, byteCount: batches.count, beginsSegment: slice?.offset == 0, in: number,
                at: now)
            partition.queuedBytes? -= batches.count
            // It may have more, but must not keep the others waiting.
            rest.append(partition)
        }
        queue = Array(rest)
        guard !parts.isEmpty else { return nil }
        var bytes: [UInt8] = index.bytes(as: number, of: wal)
        bytes.reserveCapacity(bytes.count + index.batchByteCount)
        for part in parts { bytes += part }
        if let (places, folder) = places {
            places.add(bytes, as: folder.key(number, of: wal), endingWith: slices, at: now)
        }
        self.number = number
        self.bytes = bytes
        self.positions = positions
        outage = Outage(since: now)
    }
}

extension LedPartition {
    /// Reads and checks the next batches of one segment; nil if the WAL has everything, or the cache has failed.
    fileprivate func nextEntry(maxBytes: Int) -> (
        batches: [UInt8], position: WalPosition, slice: FileSlice?
    )? {
        guard stage == .leading, let (view, start) = replica.walSource else { return nil }
        var position = WalPosition(start: start, end: packed.end)
        guard packed.end < view.endOffset else {
            // An entry without batches makes a deletion of records durable.
            return position == packed ? nil : ([], position, nil)
        }
        do {
            let slice: FileSlice? = try view.read(
                from: max(packed.end, view.startOffset), upTo: view.endOffset, maxBytes: maxBytes,
                wholeFirstBatch: true)
            guard let slice else { throw LogError.corruptBatch(at: packed.end) }
            let batches: [UInt8] = try slice.file.bytes(
                in: slice.offset..<slice.offset + slice.count)
            var place: Int = 0
            while place < slice.count {
                let header = try PartitionLog.soundHeader(
                    of: unsafe batches.span.bytes.extracting(droppingFirst: place),
                    for: position.end)
                place += header.byteCount
                position.end = header.nextOffset
            }
            return (batches, position, slice)
        } catch {
            replica.fail(error as? LogError ?? .disk(error as? Errno ?? .inputOutput))
            return nil
        }
    }
}
