package import Bytes
package import KafkaProtocol
package import Syscalls

/// A segment in the object store: whole batches, followed by their ``SegmentDetails``.
///
/// A manifest stores these properties in the order of their declaration, big-endian.
package struct TieredSegment: Sendable, Equatable {
    /// Part of the object's key.
    ///
    /// No two objects have the same.
    package let id: Uuid
    package let baseOffset: Offset
    /// The offset after the last record.
    package let endOffset: Offset
    /// The size of the batches, with which the object begins.
    package let byteCount: Int
    /// The size of the details behind them.
    package let detailsByteCount: Int
    /// The largest timestamp of the first batch; -1 if it has none.
    let firstTimestamp: Int64
    /// An upper bound on the timestamps of the segment's records; -1 if none has a timestamp.
    package let largestTimestamp: Int64
    /// The time from which the age of the records counts.
    package let latestTime: Timestamp
    /// The cluster that wrote the object, if this one was restored from it.
    package internal(set) var origin: String?
}

extension TieredSegment {
    init(from reader: inout ByteReader) {
        id = reader.readUuid()
        baseOffset = Offset(rawValue: reader.read())
        endOffset = Offset(rawValue: reader.read())
        byteCount = Int(reader.read(Int64.self))
        detailsByteCount = Int(reader.read(Int32.self))
        firstTimestamp = reader.read()
        largestTimestamp = reader.read()
        latestTime = Timestamp(rawValue: reader.read())
        origin = reader.readOrigin(Int(reader.read(UInt8.self)))
    }

    func write(to writer: inout ByteWriter) {
        writer.write(id)
        writer.write(baseOffset.rawValue)
        writer.write(endOffset.rawValue)
        writer.write(Int64(byteCount))
        writer.write(Int32(detailsByteCount))
        writer.write(firstTimestamp)
        writer.write(largestTimestamp)
        writer.write(latestTime.rawValue)
        // It is a name in a key, so it has at most 255 bytes.
        writer.write(UInt8(origin?.utf8.count ?? 0))
        writer.write(origin ?? "")
    }

    var isPossible: Bool {
        baseOffset >= .zero && baseOffset < endOffset && byteCount > 0 && detailsByteCount > 0
    }
}

extension ByteReader {
    /// Reads the name of a cluster; nil if it has no bytes.
    mutating func readOrigin(_ count: Int) -> String? {
        let name = readBytes(count)
        guard !name.isEmpty else { return nil }
        return unsafe name.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) }
    }
}
