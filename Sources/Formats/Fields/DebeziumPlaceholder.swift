import Avro
import Bytes
import Encoding
import KafkaProtocol
import SchemaCore
import SchemaFormats

/// What Debezium sends for a large value that an update has not changed.
///
/// There are variants for text and bytes, for `hstore` as JSON or as a map, and for arrays of texts, UUIDs, dates and numbers.
package struct DebeziumPlaceholder: Sendable {
    /// The bytes of the setting come first.
    private let texts: [[UInt8]]
    private let numbers: [Int8]
    /// JSON has bytes in Base64.
    private let textsInJSON: [[UInt8]]

    /// `setting` is the connector's `unavailable.value.placeholder`; nil stands for its default.
    package init(_ setting: String?) {
        let given: String = setting ?? "__debezium_unavailable_value"
        let bytes: [UInt8] = Self.bytes(inHex: given) ?? Array(given.utf8)
        let text: String = String(decoding: bytes, as: UTF8.self)
        let hash: UInt128 = MD5.hash(bytes)
        let uuid: Uuid = Uuid(
            high: UInt64(hash >> 64) & ~0xf000 | 0x3000,
            low: UInt64(truncatingIfNeeded: hash) & (.max >> 2) | 1 << 63)
        let others: [String] = [text, JSON.object([(text, .string(text))]).text, uuid.hyphenated]
        texts = [bytes] + others.map { Array($0.utf8) }
        textsInJSON = texts + [Array(Base64.text(bytes).utf8)]
        numbers = bytes.map(Int8.init(bitPattern:))
    }

    /// Reads Debezium's form `hex:5f00`; nil for any other text.
    private static func bytes(inHex setting: String) -> [UInt8]? {
        guard setting.hasPrefix("hex:"), setting != "hex:" else { return nil }
        return [UInt8](hexadecimal: setting.dropFirst(4))
    }

    private static func plain(_ number: some FixedWidthInteger) -> [UInt8] {
        (0..<number.bitWidth / 8).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
    }

    /// The variants as the values of a leaf in Parquet's PLAIN encoding.
    package var inParquet: [[UInt8]] {
        texts.map { Self.plain(Int32($0.count)) + $0 } + [
            numbers.flatMap { Self.plain(Int32($0)) }, numbers.flatMap { Self.plain(Int64($0)) },
            numbers.flatMap { Self.plain(Float($0).bitPattern) },
            numbers.flatMap { Self.plain(Double($0).bitPattern) },
        ]
    }

    /// The variants as values of Avro; the items of arrays and maps may be in a union with null.
    package var inAvro: [[UInt8]] {
        let counted: [[UInt8]] = texts.map { [UInt8](zigzag: $0.count) + $0 }
        let ofNumbers: [[[UInt8]]] = [
            numbers.map { [UInt8](zigzag: Int($0)) },
            numbers.map { Self.plain(Float($0).bitPattern) },
            numbers.map { Self.plain(Double($0).bitPattern) },
        ]
        var all: [[UInt8]] = counted
        for branch: [UInt8] in [[], [2]] {
            var lists: [[[UInt8]]] = (counted.map { [$0] } + ofNumbers).map {
                $0.map { branch + $0 }
            }
            lists.append([counted[1] + branch + counted[1]])
            for items in lists {
                all.append([UInt8](zigzag: items.count) + Array(items.joined()) + [0])
            }
        }
        return all
    }

    /// Whether a value of JSON is a variant.
    package func isSpelled(by text: RawSpan) -> Bool {
        guard text.byteCount <= 16 * numbers.count + 64, text.byteCount >= min(numbers.count, 36),
            let value = JSON(reading: text.array)
        else { return false }
        func isText(_ part: JSON) -> Bool {
            part.string.map { textsInJSON.contains(Array($0.utf8)) } ?? false
        }
        if let members = value.members {
            return members.count == 1 && isText(.string(members[0].0)) && isText(members[0].1)
        }
        guard let items = value.items else { return isText(value) }
        return items.count == 1 && isText(items[0])
            || items.elementsEqual(numbers) { Double($0.text) == Double($1) }
    }
}
