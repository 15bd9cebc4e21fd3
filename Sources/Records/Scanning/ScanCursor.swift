import Administration
package import Bytes
import Encoding
import KafkaClient
import KafkaProtocol
package import RecordText
import Syscalls

/// A place between two records in each partition of a topic; it serves both directions.
package struct ScanCursor: Equatable, Sendable {
    package let topic: Uuid
    /// Where reading began, for partitions that could not be asked then.
    private let origin: Place
    private let beganMs: Int64
    /// The offset of the record behind the place; `Offset.none` if that is not known yet.
    var offsets: [Offset]

    private static let version: UInt8 = 1

    /// A cursor whose offsets the first scan looks up.
    package init(at origin: Place, topic: Uuid, partitionCount: Int) {
        (self.topic, self.origin, beganMs) = (topic, origin, Timestamp.now().rawValue)
        offsets = Array(repeating: Offset.none, count: partitionCount)
    }

    /// Where a partition without an offset begins: at a place, or so many offsets before it.
    ///
    /// A late one must not miss what it got since the first page.
    func origin(isLate: Bool) -> (place: Place, back: Int) {
        let began = Place.time(PointInTime(milliseconds: beganMs))
        return switch origin {
        case .end where isLate: (began, 0)
        case .beforeEnd(let count) where isLate: (began, Int(count))
        default: (origin, 0)
        }
    }

    /// Letters for a URL: two to four for a partition, since neighbours have similar offsets.
    package var text: String {
        let (kind, number): (Int64, Int64) =
            switch origin {
            case .beginning: (0, 0)
            case .offset(let offset): (0, offset)
            case .end: (1, 0)
            case .beforeEnd(let count): (1, count)
            case .time(let time): (2, time.milliseconds)
            }
        var writer = ByteWriter()
        writer.write(Self.version)
        writer.write(topic)
        for value in [kind, number, beganMs, Int64(offsets.count)] { writer.writeVarlong(value) }
        for (before, offset) in zip([.zero] + offsets, offsets) {
            writer.writeVarlong(offset.rawValue &- before.rawValue)
        }
        let buffer = writer.intoBuffer()
        return Base64.address(buffer.bytes.array)
    }

    /// Reads what ``text`` wrote.
    package init?(_ text: String) {
        guard let bytes = Base64.bytes(ofAddress: text) else { return nil }
        var reader = ByteReader(unsafe bytes.span.bytes)
        guard reader.read(UInt8.self) == Self.version else { return nil }
        topic = reader.readUuid()
        switch (reader.readVarlong(), reader.readVarlong()) {
        case (_, ..<0): return nil
        case (0, let offset): origin = .offset(offset)
        case (1, let count): origin = count == 0 ? .end : .beforeEnd(count)
        case (2, let time): origin = .time(PointInTime(milliseconds: time))
        default: return nil
        }
        beganMs = max(0, reader.readVarlong())
        let count = reader.readVarlong()
        offsets = []
        while reader.remaining > 0, !reader.failed {
            offsets.append(Offset(rawValue: (offsets.last?.rawValue ?? 0) &+ reader.readVarlong()))
        }
        guard !reader.failed, offsets.count == count else { return nil }
    }
}
