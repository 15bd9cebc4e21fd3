package import Bytes
package import KafkaProtocol

/// Records whose keys and values lie in one buffer, so that adding one allocates nothing.
package struct RecordList: ~Copyable {
    /// One record, as ranges of ``bytes``.
    package struct Item {
        /// The number of what it was made from, such as a change of a row.
        package var origin: Int
        package var partition: Int32?
        package let key: Range<Int>?
        package let value: Range<Int>?
        /// The size of its key, its value and its headers.
        package fileprivate(set) var byteCount: Int
        fileprivate var headers: Int?

        /// Describes a record without headers.
        package init(origin: Int, partition: Int32?, key: Range<Int>?, value: Range<Int>?) {
            (self.origin, self.partition, self.key, self.value) = (origin, partition, key, value)
            byteCount = (key?.count ?? 0) + (value?.count ?? 0)
        }
    }

    package var bytes: ByteBuffer = ByteBuffer()
    package var items: [Item] = []
    private var headers: [[(name: String, value: [UInt8]?)]] = []

    package init() {}

    /// Adds a copy of a record, without its timestamp.
    @discardableResult package mutating func append(_ record: ProducedRecord, origin: Int = 0)
        -> Item
    {
        var item: Item = Item(
            origin: origin, partition: record.partition, key: record.key.map { copy($0) },
            value: record.value.map { copy($0) })
        item.byteCount = record.byteCount
        item.headers = headers.count
        headers.append(record.headers)
        items.append(item)
        return item
    }

    private mutating func copy(_ part: [UInt8]) -> Range<Int> {
        bytes.append(unsafe part.span.bytes)
        return bytes.count - part.count..<bytes.count
    }

    /// A copy of a record.
    package subscript(item: Item) -> ProducedRecord {
        var record: ProducedRecord = ProducedRecord(
            key: item.key.map { bytes.bytes.extracting($0).array },
            value: item.value.map { bytes.bytes.extracting($0).array },
            headers: item.headers.map { headers[$0] } ?? [])
        record.partition = item.partition
        return record
    }

    /// Appends a record to a batch.
    package func append(_ item: Item, at timestamp: Int64, to batch: inout RecordBatchBuilder) {
        let key: RawSpan = bytes.bytes.extracting(item.key ?? 0..<0)
        let value: RawSpan = bytes.bytes.extracting(item.value ?? 0..<0)
        batch.append(
            timestamp: timestamp, key: item.key == nil ? nil : key,
            value: item.value == nil ? nil : value, headers: item.headers.map { headers[$0] } ?? [])
    }
}
