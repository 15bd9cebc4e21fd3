import Bytes
import KafkaProtocol
import ServiceMessages

/// The newest record of a key in one partition: a slot of the key's value in the store.
///
/// ```
/// 0 partition  4 length  8 run  12 offset  20 timestamp  28 isTombstone  29 count of terms  33 terms, body
/// ```
struct IndexEntry {
    let partition: Int32
    /// See ``PartitionCheckpoint/run``.
    let run: Int32
    let offset: Offset
    let timestamp: Int64
    let isTombstone: Bool
    /// The encoded entry.
    let bytes: ArraySlice<UInt8>
    private let bodyStart: Int

    private static let headBytes: Int = 33

    /// Bodies up to this size are copied into the entry, so that a lookup need not read and decompress a whole batch.
    private static let maxCopyBytes: Int = 1024

    /// The record's value and headers; empty if they must be read from the log.
    var body: ArraySlice<UInt8> { bytes[bodyStart...] }

    /// See ``IndexKeys/term(_:ofField:)``.
    var terms: [[UInt8]] { TermList.terms(in: termBytes) }

    /// See ``TermList/identity``.
    var identity: [UInt8] { Array(TermList.identity(in: termBytes)) }

    /// See ``TermList/bytes``.
    var termBytes: ArraySlice<UInt8> { bytes[bytes.startIndex + Self.headBytes..<bodyStart] }

    /// The terms that have postings.
    var postedTerms: [[UInt8]] {
        let terms: [[UInt8]] = terms.filter { $0[0] != IndexKeys.unpostedIdentityField }
        return terms.firstIndex(of: IndexKeys.overflow).map { Array(terms[...$0]) } ?? terms
    }

    /// The term under which its identity would be posted, if it is not.
    var omittedTerms: [[UInt8]] {
        termBytes.dropFirst().first == UInt8(IndexKeys.unpostedIdentityField)
            ? [IndexKeys.term(identity, ofField: IndexKeys.identityField)] : []
    }

    /// The entries in a value of the store.
    static func all(in value: [UInt8]) -> [IndexEntry] {
        var entries: [IndexEntry] = []
        forEach(in: value) { entries.append($0) }
        return entries
    }

    /// Shows them without an array.
    static func forEach(in value: [UInt8], _ body: (IndexEntry) -> Void) {
        var reader = ByteReader(unsafe value.span.bytes)
        while reader.remaining > 0, let entry = IndexEntry(&reader, value) { body(entry) }
    }

    /// Reads the entry with which some bytes begin.
    init?(atFrontOf value: [UInt8]) {
        var reader = ByteReader(unsafe value.span.bytes)
        self.init(&reader, value)
    }

    private init?(_ reader: inout ByteReader, _ value: [UInt8]) {
        let start = reader.position
        partition = reader.read(Int32.self)
        let end = start + 8 + Int(reader.read(UInt32.self))
        run = reader.read(Int32.self)
        offset = Offset(rawValue: reader.read(Int64.self))
        timestamp = reader.read(Int64.self)
        isTombstone = reader.readBool()
        for _ in 0..<min(Int(reader.read(UInt32.self)), reader.remaining) {
            let count = Int(reader.read(UInt8.self))
            reader.skip(count)
        }
        guard !reader.failed, reader.position <= end, end <= value.count else { return nil }
        bytes = value[start..<end]
        bodyStart = reader.position
        reader.skip(end - bodyStart)
    }

    /// Makes `slot` the entry of a record.
    static func write(
        _ record: borrowing Record, of header: RecordBatchHeader, _ mark: PartitionCheckpoint,
        terms: TermList, to slot: inout [UInt8]
    ) {
        slot.removeAll(keepingCapacity: true)
        slot.append(number: Int64(mark.partition) << 32)
        slot.append(number: Int64(mark.run), bytes: 4)
        slot.append(number: header.baseOffset.advanced(by: record.offsetDelta).rawValue)
        slot.append(number: header.timestamp(ofDelta: record.timestampDelta))
        slot.append(record.value == nil ? 1 : 0)
        slot.append(number: Int64(terms.count), bytes: 4)
        slot += terms.bytes
        if record.value != nil, record.bodyLimit <= maxCopyBytes, !record.hasLongKey {
            record.appendBody(to: &slot)
        }
        let length = slot.count - 8
        for index in 0..<4 { slot[7 - index] = UInt8(truncatingIfNeeded: length >> (8 * index)) }
    }
}

extension Record {
    /// Whether only the log has the whole key.
    var hasLongKey: Bool { key?.byteCount ?? 0 > WantedKey.maxWholeBytes }
}

extension [UInt8] {
    /// Appends the last bytes of a number, big-endian.
    mutating func append(number: Int64, bytes count: Int = 8) {
        unsafe Swift.withUnsafeBytes(of: number.bigEndian) {
            unsafe append(contentsOf: UnsafeRawBufferPointer(rebasing: $0[(8 - count)...]))
        }
    }
}
