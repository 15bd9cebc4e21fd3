package import Bytes
import Encoding
import KafkaClient
import KafkaProtocol
package import RecordText
import Syscalls
import UserInput

/// A position between two records in each partition of a topic, from which a scan continues in either direction.
///
/// The broker keeps no state between pages. The whole cursor is encoded in ``text``, and the client sends it back.
package struct ScanCursor: Equatable, Sendable {
    package let topic: Uuid
    /// The position at which the scan began, kept for partitions whose offsets could not be looked up then.
    private let origin: OffsetSpecifier
    private let beganMs: Int64
    /// The offset of the record after the position in each partition; `Offset.none` if it is not known yet.
    var offsets: [Offset]
    /// The version of the log that each offset refers to.
    ///
    /// It is empty unless the cluster counts losses.
    var versions: [LogVersion] = []

    /// The formats of the text, without and with ``versions``.
    private static let formats: (plain: UInt8, versioned: UInt8) = (1, 2)

    /// A cursor whose offsets the first scan looks up.
    package init(at origin: OffsetSpecifier, topic: Uuid, partitionCount: Int) {
        self.topic = topic
        self.origin = origin
        beganMs = Timestamp.now().rawValue
        offsets = Array(repeating: Offset.none, count: partitionCount)
    }

    /// Where a partition without an offset begins: a place, and a number of offsets before it.
    ///
    /// A partition that the first page could not read begins at the time of that page, so that it misses no record.
    func origin(isLate: Bool) -> (place: OffsetSpecifier, back: Int) {
        let began = OffsetSpecifier.time(PointInTime(milliseconds: beganMs))
        return switch origin {
        case .end where isLate: (began, 0)
        case .beforeEnd(let count) where isLate: (began, Int(count))
        default: (origin, 0)
        }
    }

    /// The cursor as URL-safe base64; offsets are stored as differences, about two to four letters for a partition.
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
        writer.write(versions.isEmpty ? Self.formats.plain : Self.formats.versioned)
        writer.write(topic)
        for value in [kind, number, beganMs, Int64(offsets.count)] { writer.writeVarlong(value) }
        for (before, offset) in zip([.zero] + offsets, offsets) {
            writer.writeVarlong(offset.rawValue &- before.rawValue)
        }
        // Versions are run-length encoded, because most adjacent partitions have the same one.
        var rest = versions[...]
        while let version = rest.first {
            let count = rest.prefix { $0 == version }.count
            for value in [Int64(count), Int64(version.epoch.rawValue), Int64(version.lossCount)] {
                writer.writeVarlong(value)
            }
            rest = rest.dropFirst(count)
        }
        let buffer = writer.intoBuffer()
        return Base64.address(buffer.bytes.array)
    }

    /// Reads what ``text`` wrote.
    package init?(_ text: String) {
        guard let bytes = Base64.bytes(ofAddress: text) else { return nil }
        var reader = ByteReader(unsafe bytes.span.bytes)
        let format = reader.read(UInt8.self)
        guard format == Self.formats.plain || format == Self.formats.versioned else { return nil }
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
        while offsets.count < count, reader.remaining > 0, !reader.failed {
            offsets.append(Offset(rawValue: (offsets.last?.rawValue ?? 0) &+ reader.readVarlong()))
        }
        while format == Self.formats.versioned, versions.count < offsets.count {
            let run = reader.readVarlong()
            guard run > 0, run <= offsets.count - versions.count,
                let epoch = Int32(exactly: reader.readVarlong()),
                let lossCount = Int32(exactly: reader.readVarlong())
            else { return nil }
            let version = LogVersion(epoch: LeaderEpoch(rawValue: epoch), lossCount: lossCount)
            versions += Array(repeating: version, count: Int(run))
        }
        guard !reader.failed, reader.remaining == 0, offsets.count == count else { return nil }
    }
}
