import Bytes
import ClusterMetadata
package import Encoding
import KafkaClient
package import KafkaProtocol
package import RecordText
import RowPages
import Syscalls
package import TableWriting

/// Reads a topic as a table of typed rows, for one request of one caller.
///
/// The rows come from the topic's log, from its key index, or from its lake table, all through a ``TableSource``.
/// ``CurrentOffsets`` states which row of a key is current. A reader refuses a request with a ``TableReadError``, and
/// passes on the errors of its source. Only one thread at a time may use it.
package struct TableReader {
    private let table: OpenTable

    /// Opens a topic; `topicID`, from its description, makes sure that it is still the topic that was described.
    ///
    /// With `readsPartition`, an id from before a rescaling is refused too, since its owner would miss the new partitions.
    package init(
        of topic: TableTopic, _ query: RowQuery, topicID: String? = nil,
        readsPartition: Bool = false, from source: any TableSource
    ) throws {
        table = OpenTable(topic, query, source)
        if let topicID { try table.require(planID: topicID, readsPartition: readsPartition) }
    }

    /// Returns the table's columns, key, offsets and size; with `time`, also the first offsets at or after it.
    ///
    /// `withWrites`, the partitions end behind all acknowledged writes, and otherwise at their first open transaction.
    package func describe(
        at time: Int64? = nil, withStatistics: Bool = false, withWrites: Bool = true
    ) throws -> JSON {
        try TableDescription(
            table, at: time, withStatistics: withStatistics, withWrites: withWrites
        ).json()
    }

    /// Returns one page of a partition's records, of its changes, or of the rows that were current at an offset.
    package func read(_ request: PageRequest) throws -> PartitionPage {
        try table.requireCurrentRows()
        return try PartitionRows(table, request).page()
    }

    /// Shows all current rows of a table; `open` gives a reader for each page, whose query must ask for JSON.
    package static func forEachRow(
        of open: () throws -> TableReader, _ body: ([JSON]) throws -> Void
    )
        throws
    {
        let table: OpenTable = try open().table
        for (partition, log) in zip(Int32(0)..., try table.logRanges()) {
            var request: PageRequest = PageRequest(partition: partition)
            request.end = log.upperBound
            request.snapshot = table.isKeyed ? log.upperBound : nil
            while request.from ?? .zero < request.end {
                try table.call.proceed()
                let page: PartitionPage = try open().read(request)
                for row in try JSON.read(page.rows.bytes, numbers: .exact).items ?? [] {
                    try body(row.items ?? [])
                }
                (request.from, request.version, request.origin) = (
                    page.next, page.version, page.origin
                )
            }
        }
    }

    /// Finds the rows that a statement deletes, or nil if they are too scattered.
    ///
    /// `open` gives a reader for each page, whose query must ask for places.
    package static func findRows(in open: @escaping () throws -> TableReader) throws -> FoundRows? {
        try open().table.requireCurrentRows()
        return try RowSearch { try open().table }.rows()
    }

    /// Counts the rows of an open transaction from its first offsets on, and throws if one does not meet that query.
    package static func countNewRows(
        of producer: ProducerID, from firsts: [Int32: Offset],
        in open: @escaping () throws -> TableReader
    ) throws -> Int64 {
        try RowSearch { try open().table }.countNewRows(of: producer, from: firsts)
    }

    /// Returns the first of some new records whose row would not meet such a query.
    package func firstStray(among records: borrowing RecordList) throws -> RecordList.Item? {
        guard !records.items.isEmpty else { return nil }
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        let now: Int64 = table.source.wallTime.rawValue
        for item in records.items { records.append(item, at: now, to: &batch) }
        try table.call.hold(3 * batch.byteCount)
        let bytes: ByteBuffer = batch.finish()
        let fetched: FetchedRecords = FetchedRecords(copying: bytes.bytes, of: table.topic.name, 0)
        var rest: Range<Offset> = .zero..<Offset(rawValue: Int64(records.items.count))
        while !rest.isEmpty {
            let (rows, next) = try table.places(in: fetched, rest, of: 0, by: nil)
            if let stray = rows.first(where: { !$0.isMatch }) {
                return records.items[Int(stray.offset)]
            }
            rest = next..<rest.upperBound
        }
        return nil
    }

    /// Returns the current rows of some keys, or of some values of an indexed column.
    package func lookUp(_ question: KeyQuestion) throws -> EncodedRows {
        try RowLookup(table, question).answer()
    }

    /// Returns the bytes and the partition with which a writer replaces the row of each key.
    package func locate(_ question: KeyQuestion) throws -> JSON {
        try table.loadColumns()
        return try KeyRouter(table).json(for: question)
    }

    /// Returns the same for the keys of records, with a warning if that is only a guess.
    package func destinations(ofKeysIn records: [ProducedRecord]) throws -> (
        all: [[KeyPlacer.Destination]], warning: String?
    ) {
        try table.loadColumns()
        let router: KeyRouter = try KeyRouter(table)
        return (try router.destinations(ofKeysIn: records), router.warning)
    }

    /// Returns the table as a writer of its rows or of its definition needs it.
    package func forWriting() throws -> any WritableTable { try TableForWriting(table) }
}

/// The rows of an answer.
package struct EncodedRows {
    /// An Arrow IPC stream, or a JSON array with an array for each row.
    package let bytes: [UInt8]
    /// The names of the columns, which only Arrow has in its bytes.
    package var namesInJSON: [String]?
    /// What a query for places gets instead of bytes.
    var places: [RowPage.Place] = []
    /// How many records were left out because they cannot be decoded.
    package let skippedCount: Int
    /// Why the rows may be incomplete or out of date.
    package let warning: String?
}
