import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol
import RecordText
import Syscalls

/// Detects that a reader's offset no longer means what it meant, so that it gets an error and not wrong rows.
///
/// A log can lose committed records in an unclean election, and later have others at their offsets. Compaction can purge a
/// tombstone before a slow reader has seen it, and that reader would keep the deleted row for ever.
extension PartitionRows {
    /// Returns the partition's version, unless it has lost records that the caller has read under an earlier one.
    func checkedVersion() throws -> LogVersion {
        let current: LogVersion = leaders.versions[Int(partition)]
        guard let known = request.version, let from else { return current }
        // This broker's metadata may be older than that of the last one.
        guard known.epoch <= current.epoch else { return known }
        // A change of leaders alone keeps all committed records, so only a loss needs a request.
        guard known.lossCount != current.lossCount else { return current }
        guard table.passed == nil else {
            throw TableReadError(
                .offsetsLost, "\(name) has lost records during the read", advice: "Read it again.")
        }
        let shared: Offset = try table.source.sharedEnd(of: partition, before: from, in: known)
        guard shared < from else { return current }
        divergence = shared
        throw TableReadError(
            .offsetsLost,
            "\(name) has lost its records from offset \(shared) on, of which some were read",
            advice: "Read it again from there.")
    }

    /// Refuses to go on if compaction has purged a tombstone that the reader needs for a row that it has.
    func checkDeletes(before fetched: borrowing FetchedRecords, from start: Offset) throws {
        let configuration: TopicConfiguration = table.configuration
        guard let known = request.snapshot ?? origin?.compactedEnd, table.isKeyed, start > .zero,
            configuration.isCompacted
        else { return }
        let own: DescribeTableResponse.Partitions = try table.source.describe(partition)
        let seen: Int64 = max(start, known).rawValue
        var hasMissed: Bool = own.purgedOffset > seen
        // The tier keeps no record of its purges, so the age of the next record decides.
        if own.cleanedInTier > seen {
            try fetched.read(start..<Offset(rawValue: .max), reserving: table.memory) { place, _ in
                let time: Timestamp = Timestamp(rawValue: place.timestamp)
                let ageMs: Int64 = table.source.wallTime.milliseconds(since: time)
                hasMissed = hasMissed || ageMs > configuration.deleteRetentionMs
                return false
            }
        }
        guard hasMissed else { return }
        guard !request.skipsLostOffsets else {
            return table.warning =
                "compaction may have purged deletes of \(name) that the reader needs"
        }
        throw TableReadError(
            .offsetsLost,
            "compaction may have purged deletes of \(name) that a reader at offset \(start) needs",
            advice:
                "Read the topic again from its start. A higher delete.retention.ms gives readers more time."
        )
    }

    /// Leads the caller to the nearest offset that can be read; a snapshot with holes is of no use, so it still fails.
    func emptyPage(after lost: TableReadError, at from: Offset) throws -> EncodedRows {
        guard from >= request.snapshot ?? .zero else { throw lost }
        let log: Range<Offset> = try logRange()
        next = min(divergence ?? from, log.upperBound)
        if next < log.lowerBound {
            let start: Offset = try table.start(of: partition, log: log)
            next = next < start ? start : log.lowerBound
        }
        if readsChanges {
            next = max(next, Offset(rawValue: try table.source.describe(partition).compactedOffset))
        }
        guard next != from else { throw lost }
        next = min(next, end)
        table.warning = "\(lost.message), so the reader goes on at offset \(next)"
        try table.loadColumns()
        return try answer { _ in }
    }
}
