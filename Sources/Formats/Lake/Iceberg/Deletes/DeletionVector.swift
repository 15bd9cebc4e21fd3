import Avro
import Bytes
import CZlib
import Encoding
import KafkaProtocol

/// The positions of a data file's deleted rows, a bit for each row.
package struct DeletionVector: Equatable, Sendable {
    private var words: [UInt64] = []
    /// How many rows are deleted.
    package private(set) var count: Int = 0

    /// No row is deleted.
    package init() {}

    /// Whether the row at a position is deleted.
    package func contains(_ position: Int) -> Bool {
        position >> 6 < words.count && words[position >> 6] >> UInt64(position & 63) & 1 == 1
    }

    /// Deletes a row, whose position is below 2³².
    package mutating func insert(_ position: Int) {
        guard !contains(position) else { return }
        while words.count <= position >> 6 { words.append(0) }
        words[position >> 6] |= 1 << UInt64(position & 63)
        count += 1
    }

    /// The least deleted position from `start` on.
    package func first(from start: Int) -> Int? {
        var position = start
        while position >> 6 < words.count {
            let rest = words[position >> 6] >> UInt64(position & 63)
            if rest != 0 { return position + rest.trailingZeroBitCount }
            position = (position | 63) + 1
        }
        return nil
    }
}

/// Delta's files and Iceberg's Puffin files have the same blob: its size, a portable Roaring bitmap of 64 bits, and a CRC-32.
extension DeletionVector {
    /// The most positions that a Roaring container stores as an array of their low 16 bits.
    ///
    /// The format prescribes this limit, at which the array is as large as a bitmap.
    private static let maxArrayCardinality: Int = 4096
    /// The size of a bitmap container in 64-bit words: one bit for each of 65,536 positions.
    private static let containerWords: Int = 1024
    /// The magic, one bitmap (in 64 bits), and its high bits.
    private static let head: [Int] = [1_681_511_377, 1, 0, 0]
    /// What a bitmap without runs begins with; one with runs has the next number.
    private static let cookie: Int = 12346

    /// A file of Delta with this one vector: a version, and the blob.
    package var deltaFile: [UInt8] {
        var containers: [(key: Int, count: Int, start: Int)] = []
        var body: [UInt8] = []
        while let first = first(from: ((containers.last?.key ?? -1) + 1) << 16) {
            let start = (first >> 16) * Self.containerWords
            let part = words[start...].prefix(Self.containerWords)
            let count = part.reduce(0) { $0 + $1.nonzeroBitCount }
            containers.append((first >> 16, count, body.count))
            guard count <= Self.maxArrayCardinality else {
                for word in part { body.append(littleEndian: word, count: 8) }
                body += [UInt8](repeating: 0, count: 8 * (Self.containerWords - part.count))
                continue
            }
            var position = first - 1
            for _ in 0..<count {
                position = self.first(from: position + 1) ?? position
                body.append(littleEndian: UInt64(position), count: 2)
            }
        }
        var data: [UInt8] = []
        for number in Self.head + [Self.cookie, containers.count] {
            data.append(littleEndian: UInt64(number), count: 4)
        }
        for each in containers {
            data.append(littleEndian: UInt64(each.key), count: 2)
            data.append(littleEndian: UInt64(each.count - 1), count: 2)
        }
        for each in containers {
            let offset: Int = 8 + 8 * containers.count + each.start
            data.append(littleEndian: UInt64(offset), count: 4)
        }
        return [1] + Self.blob(of: data + body)
    }

    private static func blob(of data: [UInt8]) -> [UInt8] {
        let checksum = unsafe crc32_z(0, data, data.count)
        let size: [UInt8] = Int128(data.count).bigEndianBytes(count: 4)
        return size + data + Int128(checksum).bigEndianBytes(count: 4)
    }

    /// Parses the output of ``deltaFile`` for a data file of `rowCount` rows; nil if it is damaged.
    package init?(deltaFile bytes: [UInt8], rowCount: Int) {
        guard bytes.first == 1 else { return nil }
        self.init(blob: Array(bytes.dropFirst()), rowCount: rowCount)
    }

    /// Parses any writer's blob for a data file of `rowCount` rows; nil if it is damaged.
    package init?(blob: [UInt8], rowCount: Int) {
        let data: [UInt8] = Array(blob.dropFirst(4).dropLast(4))
        guard Self.blob(of: data) == blob else { return nil }
        var reader = ByteReader(unsafe data.span.bytes)
        for number in Self.head where reader.read(UInt32.self).byteSwapped != number { return nil }
        let cookie = Int(reader.read(UInt32.self).byteSwapped)
        let hasRuns: Bool = cookie & 0xFFFF == Self.cookie + 1
        let containers = hasRuns ? cookie >> 16 + 1 : Int(reader.read(UInt32.self).byteSwapped)
        guard hasRuns || cookie == Self.cookie, containers <= rowCount >> 16 + 1 else { return nil }
        let runFlags: [UInt8] = reader.readBytes(hasRuns ? (containers + 7) / 8 : 0).array
        var heads = reader
        // The offsets of the containers follow their heads, except in a small bitmap with runs.
        reader.skip((hasRuns && containers < 4 ? 4 : 8) * containers)
        for container in 0..<containers {
            let base = Int(heads.read(UInt16.self).byteSwapped) << 16
            let count = Int(heads.read(UInt16.self).byteSwapped) + 1
            guard !reader.failed, base < rowCount else { return nil }
            if hasRuns, runFlags[container / 8] >> (container % 8) & 1 == 1 {
                var end: Int = base
                for _ in 0..<reader.read(UInt16.self).byteSwapped {
                    let start: Int = base + Int(reader.read(UInt16.self).byteSwapped)
                    guard start >= end else { return nil }
                    end = start + Int(reader.read(UInt16.self).byteSwapped) + 1
                    for position in start..<end { insert(position) }
                }
            } else if count <= Self.maxArrayCardinality {
                for _ in 0..<count { insert(base + Int(reader.read(UInt16.self).byteSwapped)) }
            } else {
                for index in 0..<Self.containerWords {
                    var word = reader.read(UInt64.self).byteSwapped
                    while word != 0 {
                        insert(base + 64 * index + word.trailingZeroBitCount)
                        word &= word - 1
                    }
                }
            }
        }
        guard !reader.failed, reader.remaining == 0, first(from: rowCount) == nil else {
            return nil
        }
    }
}
