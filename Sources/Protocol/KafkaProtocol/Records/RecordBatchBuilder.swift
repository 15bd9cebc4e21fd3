package import Bytes

/// Builds a record batch, for a producing client or for the broker's own records.
///
/// Records get the offset deltas 0, 1, 2 … unless the caller passes others, as for a compacted batch with gaps.
package struct RecordBatchBuilder: ~Copyable {
    /// The batch header.
    ///
    /// Base offset, leader epoch, producer and attributes may be set before ``finish()``; counts,
    /// timestamps, length and checksum follow from the records.
    package var header = RecordBatchHeader()

    private var records: ByteBuffer
    private let compression: Compression

    /// Creates an empty batch, which is compressed when it is finished.
    package init(compression: Compression = Compression(.none), capacity: Int = 0) {
        self.compression = compression
        records = ByteBuffer(capacity: capacity)
    }

    /// How many records were appended.
    package var recordCount: Int { Int(header.recordCount) }

    /// How many bytes the batch has so far, before compression.
    package var byteCount: Int { RecordBatchHeader.byteCount + records.count }

    /// Appends a record.
    ///
    /// - Parameters:
    ///   - timestamp: milliseconds since 1970, or -1 for none.
    ///   - key: the key, or nil for null.
    ///   - value: the value, or nil for null.
    ///   - headers: names and values, in their order.
    ///   - offsetDelta: the offset less the base offset, if it is not just the next one.
    package mutating func append(
        timestamp: Int64, key: RawSpan?, value: RawSpan?,
        headers: [(name: String, value: [UInt8]?)] = [], offsetDelta: Int32? = nil
    ) {
        begin(timestamp, key, value, offsetDelta, headerBytes: Self.byteCount(of: headers))
        append(headers)
    }

    /// Appends a record with the key and the headers of another one, and optionally with a further header.
    package mutating func append(
        like record: borrowing Record, timestamp: Int64, value: RawSpan?, offsetDelta: Int32,
        adding further: (name: String, value: [UInt8]?)? = nil
    ) {
        let count: Int64 = Int64(record.headerCount) + (further == nil ? 0 : 1)
        begin(
            timestamp, record.key, value, offsetDelta,
            headerBytes: Varint.byteCount(count) + record.headerBytes.byteCount
                + (further.map(Self.byteCount(ofHeader:)) ?? 0))
        records.appendVarint(count)
        records.append(record.headerBytes)
        if let further { append(header: further) }
    }

    /// Appends all of a record but its headers.
    private mutating func begin(
        _ timestamp: Int64, _ key: RawSpan?, _ value: RawSpan?, _ offsetDelta: Int32?,
        headerBytes: Int
    ) {
        let offsetDelta = offsetDelta ?? header.lastOffsetDelta + 1
        precondition(offsetDelta > header.lastOffsetDelta, "offsets must grow")
        if header.recordCount == 0 { header.baseTimestamp = timestamp }
        header.maxTimestamp = max(header.maxTimestamp, timestamp)
        header.lastOffsetDelta = offsetDelta
        header.recordCount += 1
        let timestampDelta = timestamp &- header.baseTimestamp
        var byteCount = 1 + Varint.byteCount(timestampDelta) + Varint.byteCount(Int64(offsetDelta))
        byteCount += Self.sizedByteCount(key?.byteCount) + Self.sizedByteCount(value?.byteCount)
        byteCount += headerBytes
        records.appendVarint(Int64(byteCount))
        records.append(0 as UInt8)
        records.appendVarint(timestampDelta)
        records.appendVarint(Int64(offsetDelta))
        records.appendSized(key)
        records.appendSized(value)
    }

    /// Appends a record whose key and value are arrays.
    package mutating func append(
        timestamp: Int64, key: [UInt8]?, value: [UInt8]?,
        headers: [(name: String, value: [UInt8]?)] = [], offsetDelta: Int32? = nil
    ) {
        let noKey = key == nil
        let noValue = value == nil
        let key = key ?? []
        let value = value ?? []
        unsafe append(
            timestamp: timestamp, key: noKey ? nil : key.span.bytes,
            value: noValue ? nil : value.span.bytes, headers: headers, offsetDelta: offsetDelta)
    }

    /// Appends the batch to the buffer, with its length and checksum.
    ///
    /// - Returns: its header.
    @discardableResult
    package consuming func finish(into buffer: inout ByteBuffer) -> RecordBatchHeader {
        var header = header
        header.write(records.bytes, with: compression, into: &buffer)
        return header
    }

    /// The batch, with its length and checksum.
    package consuming func finish() -> ByteBuffer {
        var buffer = ByteBuffer(capacity: byteCount)
        finish(into: &buffer)
        return buffer
    }
}

// MARK: - Headers

extension RecordBatchBuilder {
    private mutating func append(_ headers: [(name: String, value: [UInt8]?)]) {
        records.appendVarint(Int64(headers.count))
        for header in headers { append(header: header) }
    }

    private mutating func append(header: (name: String, value: [UInt8]?)) {
        records.appendVarint(Int64(header.name.utf8.count))
        for byte in header.name.utf8 { records.append(byte) }
        if let value = header.value {
            unsafe records.appendSized(value.span.bytes)
        } else {
            records.appendSized(nil)
        }
    }

    private static func byteCount(of headers: [(name: String, value: [UInt8]?)]) -> Int {
        headers.reduce(Varint.byteCount(Int64(headers.count))) { $0 + byteCount(ofHeader: $1) }
    }

    private static func byteCount(ofHeader header: (name: String, value: [UInt8]?)) -> Int {
        sizedByteCount(header.name.utf8.count) + sizedByteCount(header.value?.count)
    }

    /// The size of `count` bytes with their length prefix; a `count` of nil stands for null.
    private static func sizedByteCount(_ count: Int?) -> Int {
        Varint.byteCount(Int64(count ?? -1)) + (count ?? 0)
    }
}

extension ByteBuffer {
    /// Appends a number in zigzag form, seven bits to a byte, as Kafka's records and Avro have it.
    package mutating func appendVarint(_ value: Int64) {
        var rest = Varint.folded(value)
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(truncatingIfNeeded: rest))
    }

    /// The bytes with their length before them; -1 for null.
    package mutating func appendSized(_ bytes: RawSpan?) {
        guard let bytes else { return appendVarint(-1) }
        appendVarint(Int64(bytes.byteCount))
        append(bytes)
    }
}
