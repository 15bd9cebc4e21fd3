import KafkaClient
import KafkaProtocol
import RecordScanning

/// The oldest and the newest records of some partitions.
///
/// They give a table the columns that no subject tells of, as those of Connect's JSON, and an estimate of its size.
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
    }

    private mutating func read(
        _ fetched: borrowing FetchedRecords, in range: Range<Offset>, of partition: Int32,
        _ table: OpenTable
    )
        throws
    {
        guard !fetched.isEmpty else { return }
        _ = try table.page { _ = try table.add(fetched, in: range, of: partition, to: $0) }
        let extent = try fetched.extent(before: range.upperBound)
        storedBytes += Int64(extent.byteCount)
        try fetched.read(extent.offsets, reserving: table.memory) { _, record in
            recordCount += 1
            plainBytes += Int64((record.key?.byteCount ?? 0) + (record.value?.byteCount ?? 0))
            return true
        }
    }
}

extension TopicLeaders {
    /// The offsets of the committed records in these partitions, or in all.
    func stableRanges(of chosen: [Int32]? = nil) throws -> [Range<Offset>] {
        try ranges(of: chosen ?? Array(partitions), .readCommitted).sorted { $0.key < $1.key }.map {
            try $0.value.get()
        }
    }
}
