import ClusterMetadata
import Configuration
import KafkaClient
import KafkaProtocol

/// Keeps deleted rows from readers, and the rows of a replacement until the old ones are deleted.
extension OpenTable {
    /// Nil unless rows of the table were ever deleted.
    var deleted: DeletedRows? { topic.definition.state.deletedRows }

    /// Refuses a bounded read whose earlier pages may have had rows that are deleted now.
    func require(deletionsRevision planned: Int64) throws {
        try requireDeletions(upTo: planned)
        guard planned < deleted?.shownRevision ?? 0 else { return }
        throw TableReadError(
            .offsetsLost, "rows of \(topic.name) were deleted or replaced during the read",
            advice: "Read it again.")
    }

    /// Refuses to answer while another broker knows of deletions that this one lacks.
    func requireDeletions(upTo revision: Int64) throws {
        guard revision > deleted?.revision ?? 0 else { return }
        throw TableReadError(
            .unavailable, "rows of \(topic.name) are being deleted", advice: "Try again.")
    }

    /// Returns whether a record is still a row; it throws if it belongs to a replacement that is pending.
    func isRow(_ found: RecordPosition, of partition: Int32, by deleted: DeletedRows) throws -> Bool
    {
        if let pending = deleted.pending, found.producerID?.rawValue == pending.producerID {
            throw replacing
        }
        return !deleted.runs.contains(
            found.offset.rawValue, of: partition, epoch: found.leaderEpoch.rawValue)
    }

    /// Returns whether a record that the index has found is still a row; the index tells neither its leader epoch nor its producer.
    func isRow(at offset: Int64, of partition: Int32) throws -> Bool {
        guard let deleted else { return true }
        let first: Int64? = deleted.pending?.firstRecords.offsets(of: partition).ranges.first?
            .lowerBound
        guard offset < first ?? .max else { throw replacing }
        guard deleted.runs.offsets(of: partition).contains(offset) else { return true }
        guard !deletedOffsets(of: partition).contains(offset) else { return false }
        try call.requireThread()
        let range: Range<Offset> = Offset(rawValue: offset)..<Offset(rawValue: offset + 1)
        var isShown: Bool = false
        _ = try read(
            fetch(partition, from: range.lowerBound, maxBytes: 1), in: range, of: partition
        ) { _, _ in
            isShown = true
            return false
        }
        return isShown
    }

    /// The offsets of a partition that are known to have no row, without a look at their records.
    func deletedOffsets(of partition: Int32) -> RangeSet<Int64> {
        deleted?.runs.offsets(of: partition, lossCount: topic.partition(partition)?.lossCount ?? 0)
            ?? RangeSet()
    }

    /// Counts those in a range.
    func deletedCount(in range: Range<Int64>, of partition: Int32) -> Int64 {
        deletedOffsets(of: partition).ranges.reduce(0) { $0 + Int64($1.clamped(to: range).count) }
    }

    private var replacing: TableReadError {
        TableReadError(
            .unavailable, "rows of \(topic.name) are being replaced", advice: "Try again.")
    }
}
