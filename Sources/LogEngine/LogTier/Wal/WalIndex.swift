package import Bytes
package import KafkaProtocol
package import ObjectStorage

/// The beginning of an object of a write-ahead log: it says whose batches follow, and where.
///
/// docs/internals/tier-format.md has the bytes.
package struct WalIndex: Sendable, Equatable {
    /// Consecutive batches of one partition; an entry without batches only moves the log's start.
    package struct Entry: Sendable, Equatable {
        package let topicID: Uuid
        package let partition: Int32
        package let leaderEpoch: LeaderEpoch
        package let logStart: Offset
        /// From the log's end before these batches to its end after them.
        package let offsets: Range<Offset>
        /// Where the batches lie, counted from the end of the index.
        package let place: Range<Int>
        /// The CRC-32C of the batches, whose own checksums leave out their offsets and epochs.
        package let checksum: UInt32
    }

    /// All objects before this number were confirmed when this one was packed.
    package let confirmedEnd: Int64
    package private(set) var entries: [Entry] = []

    private static let headerByteCount: Int = 44
    private static let entryByteCount: Int = 56
    /// The first read takes the whole object up to this size, which is enough for those of a quiet broker.
    private static let maxWholeBytes: Int = 32 << 10

    package init(confirmedEnd: Int64) { self.confirmedEnd = confirmedEnd }

    /// The size of the index in its object.
    package var byteCount: Int { Self.headerByteCount + entries.count * Self.entryByteCount }

    /// The size of the batches that follow the index.
    package var batchByteCount: Int { entries.last?.place.upperBound ?? 0 }

    /// Adds an entry for batches that the caller puts behind those of the earlier entries.
    package mutating func add(
        _ batches: [UInt8], at offsets: Range<Offset>, of topicID: Uuid, _ partition: Int32,
        in epoch: LeaderEpoch, logStart: Offset
    ) {
        entries.append(
            Entry(
                topicID: topicID, partition: partition, leaderEpoch: epoch, logStart: logStart,
                offsets: offsets,
                place: batchByteCount..<batchByteCount + batches.count,
                checksum: CRC32C.checksum(unsafe batches.span.bytes)))
    }

    /// Encodes the index for the object with this number.
    package func bytes(as number: Int64, of wal: Uuid) -> [UInt8] {
        var writer = ChecksummedFrame.writer(.walIndex, capacity: byteCount)
        writer.write(wal)
        writer.write(number)
        writer.write(confirmedEnd)
        writer.write(Int32(entries.count))
        for entry in entries {
            writer.write(entry.topicID)
            writer.write(entry.partition)
            writer.write(entry.leaderEpoch.rawValue)
            writer.write(entry.logStart.rawValue)
            writer.write(entry.offsets.lowerBound.rawValue)
            writer.write(entry.offsets.upperBound.rawValue)
            writer.write(UInt32(entry.place.count))
            writer.write(entry.checksum)
        }
        return ChecksummedFrame.seal(writer)
    }

    /// Decodes the index at the front of `bytes`; nil if it is damaged, or belongs to another object.
    package init?(_ bytes: [UInt8], as number: Int64, of wal: Uuid) {
        let span: RawSpan = unsafe bytes.span.bytes.extracting(first: Self.byteCount(in: bytes))
        var reader = ByteReader(span)
        ChecksummedFrame.open(.walIndex, &reader, of: span)
        guard reader.readUuid() == wal, reader.read() == number, !reader.failed else { return nil }
        confirmedEnd = reader.read()
        for _ in 0..<reader.read(UInt32.self) {
            let topicID: Uuid = reader.readUuid()
            let partition: Int32 = reader.read()
            let epoch = LeaderEpoch(rawValue: reader.read())
            let logStart = Offset(rawValue: reader.read())
            let base = Offset(rawValue: reader.read())
            let end = Offset(rawValue: reader.read())
            guard base <= end, !reader.failed else { return nil }
            entries.append(
                Entry(
                    topicID: topicID, partition: partition, leaderEpoch: epoch, logStart: logStart,
                    offsets: base..<end,
                    place: batchByteCount..<batchByteCount + Int(reader.read(UInt32.self)),
                    checksum: reader.read()))
        }
    }

    private static func byteCount(in bytes: [UInt8]) -> Int {
        var reader = ByteReader(
            unsafe bytes.span.bytes.extracting(droppingFirst: headerByteCount - 4))
        return headerByteCount + Int(reader.read(UInt32.self)) * entryByteCount
    }

    /// Downloads the index of an object of `size` bytes, and returns it with all the bytes that were read.
    ///
    /// An index of more than `expectedBytes` takes a second request.
    package static func read(
        _ number: Int64, of wal: Uuid, size: Int, expectedBytes: Int = 32 << 10,
        in folder: WalFolder, _ store: any ObjectStore
    ) throws(ObjectStoreError) -> (index: WalIndex, front: [UInt8]) {
        let key: String = folder.key(number, of: wal)
        let first: Int =
            size <= maxWholeBytes ? size : min(size, max(expectedBytes, headerByteCount))
        var front: [UInt8] = size == 0 ? [] : try store.read(key, in: 0..<first)
        let end: Int = min(byteCount(in: front), size)
        if end > front.count { front += try store.read(key, in: front.count..<end) }
        guard let index = WalIndex(front, as: number, of: wal) else {
            throw .damaged("\(key) is damaged")
        }
        return (index, front)
    }
}
