package import Bytes
import Encoding
import KafkaProtocol
import Syscalls

/// Older segments of a manifest, which an object of their own lists.
///
/// That object has the form of a manifest without pages, and is never changed. When its first segments expire, only
/// ``span`` shrinks.
package struct ManifestPage: Sendable, Equatable {
    /// So many segments make a page.
    package static let usualCount = 256

    /// Part of the object's key.
    package let id: Uuid
    /// The size of the object.
    let byteCount: Int
    /// The segments that still count.
    package internal(set) var span: SegmentSpan
    /// The cluster that wrote the object, if this one was restored from it.
    var origin: String?

    /// The segments that still count, of those that the object lists.
    func segments(in contents: TierManifest) -> ArraySlice<TieredSegment> {
        let all = contents.segments
        return all[all.partitionPoint { $0.endOffset <= span.baseOffset }...]
    }
}

// MARK: - Bytes

extension ManifestPage {
    /// Stands for the length of an origin that the page before has too.
    private static let sameOrigin: Int16 = -1

    init(from reader: inout ByteReader, after previous: ManifestPage?) {
        id = reader.readUuid()
        byteCount = Int(reader.read(Int32.self))
        span = SegmentSpan(
            baseOffset: Offset(rawValue: reader.read()), endOffset: Offset(rawValue: reader.read()),
            byteCount: reader.read(), oldestTime: Timestamp(rawValue: reader.read()),
            latestTime: Timestamp(rawValue: reader.read()),
            firstTimestamp: Timestamp(rawValue: reader.read()),
            largestTimestamp: reader.read())
        let length = reader.read(Int16.self)
        origin = length < 0 ? previous?.origin : reader.readOrigin(Int(length))
    }

    func write(to writer: inout ByteWriter, after previous: ManifestPage?) {
        writer.write(id)
        writer.write(Int32(byteCount))
        writer.write(span.baseOffset.rawValue)
        writer.write(span.endOffset.rawValue)
        writer.write(span.byteCount)
        writer.write(span.oldestTime.rawValue)
        writer.write(span.latestTime.rawValue)
        writer.write(span.firstTimestamp.rawValue)
        writer.write(span.largestTimestamp)
        guard origin != previous?.origin else { return writer.write(Self.sameOrigin) }
        writer.write(Int16(origin?.utf8.count ?? 0))
        writer.write(origin ?? "")
    }

    var isPossible: Bool {
        span.baseOffset >= .zero && span.baseOffset < span.endOffset && span.byteCount > 0
            && byteCount > 0
    }
}
