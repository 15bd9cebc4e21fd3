import ClusterMetadata
import Fields
import KafkaClient
import KafkaProtocol
import LakeColumns
import RecordText
import RowPages
import SchemaFormats
import Syscalls

/// The oldest and the newest records of some partitions.
///
/// They give a table the columns that no subject of the registry declares, such as those of Connect's JSON, and an estimate of its size. They also
/// show how the keys of a keyed topic are serialized and partitioned.
struct TableSample {
    private(set) var recordCount: Int64 = 0
    /// The bytes of their keys and values, and those of their batches in the log.
    private(set) var plainBytes: Int64 = 0
    private(set) var storedBytes: Int64 = 0

    /// Each partition costs two fetches, one after the other, so this bounds the time of a sample.
    private static let maxPartitions: Int = 8
    private static let fetchBytes: Int = 16 << 10
    /// The last offsets of a partition may be markers, or aborted.
    private static let tailOffsets: Int = 16
    /// A fetch gives a whole batch, which can have many more records than these; the others count only for the sizes.
    private static let examinedOffsets: Int = 1024

    /// Reads the sample from partitions with these offsets, and lets the table's columns evolve for it.
    init(of table: OpenTable, _ logs: [Range<Offset>]) throws {
        try table.loadColumns()
        let filled = logs.enumerated().filter { !$0.element.isEmpty }.prefix(Self.maxPartitions)
        let tails = filled.map {
            ($0, max($1.lowerBound, $1.upperBound.advanced(by: -Self.tailOffsets))..<$1.upperBound)
        }
        for (partition, range) in filled.map({ ($0, $1) }) + tails {
            do {
                try read(
                    table.fetch(
                        Int32(partition), from: range.lowerBound, maxBytes: Self.fetchBytes),
                    in: range, of: Int32(partition), table)
            } catch ClientError.refused(
                .offsetOutOfRange, _, _), ClientError.damagedBatch
            {
                // Retention has just passed it, or those who read it will be told of the damage.
            }
        }
        guard table.isKeyed, recordCount == 0 else { return }
        for (partition, log) in zip(Int32(0)..., logs).prefix(Self.maxPartitions) {
            guard try table.olderRows(of: partition, before: log.lowerBound) != nil,
                let stored = try table.snapshot()
            else { continue }
            _ = try table.readKeys(
                of: stored, 0..<log.lowerBound.rawValue, in: partition,
                by: TopicKeys(table.supplier(of: .key))
            ) { _, _ in }
        }
    }

    private mutating func read(
        _ fetched: borrowing FetchedRecords, in range: Range<Offset>, of partition: Int32,
        _ table: OpenTable
    )
        throws
    {
        guard !fetched.isEmpty else { return }
        let end: Offset = min(range.upperBound, range.lowerBound.advanced(by: Self.examinedOffsets))
        let examined: Range<Offset> = end.advanced(by: -Self.examinedOffsets)..<end
        let page: RowPage = try table.page {
            _ = try table.add(fetched, in: range.lowerBound..<end, of: partition, to: $0)
        }
        _ = table.joinTwins(
            table.repeatedKeyFields.filter { !table.learned.apartFields.contains($0.key.name) },
            in: page)
        let keys: TopicKeys? = table.isKeyed ? TopicKeys(table.supplier(of: .key)) : nil
        var notes: KeyStatistics = table.newNotes(partition)
        defer { table.source.note(notes) }
        let extent = try fetched.extent(before: range.upperBound)
        storedBytes += Int64(extent.byteCount)
        try fetched.read(extent.offsets, reserving: table.memory) { place, record in
            if examined ~= place.offset, let keys, let key = record.key {
                _ = try keys.identity(of: key, in: record)
                notes.add(key, keys.form, at: place.offset.rawValue)
            }
            recordCount += 1
            plainBytes += Int64((record.key?.byteCount ?? 0) + (record.value?.byteCount ?? 0))
            return true
        }
    }
}

extension OpenTable {
    /// A call reads records for their schemas for so long; the next one goes on there.
    private static let learningMs: Int64 = 1500

    /// Reads all records whose schemas this broker has not seen, if schemas of records have given the table columns before.
    ///
    /// - Returns: false if some are left.
    func learnSchemas(in logs: [Range<Offset>]) throws -> Bool {
        guard !learned.schemas.isEmpty else { return true }
        let deadline: Instant = Instant.now().advanced(byMilliseconds: Self.learningMs)
        var ends: [Int32: Offset] = learned.ends
        defer { if ends != learned.ends { learn { $0.ends = ends } } }
        for (partition, log) in zip(Int32(0)..., logs) {
            var next: Offset = max(
                log.lowerBound, ends[partition] ?? .zero,
                lakeTable?.pointer.position(partition).nextOffset ?? .zero)
            while next < log.upperBound {
                guard Instant.now() < deadline else { return false }
                do {
                    let fetched: FetchedRecords = try fetch(
                        partition, from: next, maxBytes: 1 << 20, waitingMs: 100)
                    let range: Range<Offset> = next..<log.upperBound
                    _ = try page { page in
                        next = try fetched.read(range, reserving: memory) { found, record in
                            try page.check(record, at: RowOrigin(found, in: partition))
                            return true
                        }
                    }
                } catch is ClientError {
                    // A quota, retention or damage concerns only those who read these records.
                    return false
                }
                ends[partition] = next
            }
        }
        return true
    }
}
