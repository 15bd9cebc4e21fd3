import Bytes
import Encoding
import SchemaCore

extension TableColumns {
    /// The placeholders that Debezium sends for a large value that an update has not changed, in Parquet's PLAIN encoding.
    ///
    /// There are variants for text and bytes, for `hstore` as JSON, for arrays of UUIDs, and for arrays of dates and numbers.
    package var placeholders: [[UInt8]] {
        let setting: String = placeholder ?? "__debezium_unavailable_value"
        let bytes: [UInt8] = Self.bytes(inHex: setting) ?? Array(setting.utf8)
        let text: String = String(decoding: bytes, as: UTF8.self)
        let hash: UInt128 = MD5.hash(bytes)
        let uuid: Uuid = Uuid(
            high: UInt64(hash >> 64) & ~0xf000 | 0x3000,
            low: UInt64(truncatingIfNeeded: hash) & (.max >> 2) | 1 << 63)
        func plain(_ number: some FixedWidthInteger) -> [UInt8] {
            (0..<number.bitWidth / 8).map { UInt8(truncatingIfNeeded: number >> (8 * $0)) }
        }
        let texts: [String] = [text, JSON.object([(text, .string(text))]).text, uuid.hyphenated]
        let numbers: [Int8] = bytes.map(Int8.init(bitPattern:))
        return ([bytes] + texts.map { Array($0.utf8) }).map { plain(Int32($0.count)) + $0 } + [
            numbers.flatMap { plain(Int32($0)) }, numbers.flatMap { plain(Int64($0)) },
            numbers.flatMap { plain(Float($0).bitPattern) },
            numbers.flatMap { plain(Double($0).bitPattern) },
        ]
    }

    /// Reads Debezium's form `hex:5f00`; nil for any other text.
    private static func bytes(inHex setting: String) -> [UInt8]? {
        let digits: [UInt8] = setting.dropFirst(4).compactMap { $0.hexDigitValue.map(UInt8.init) }
        guard setting.hasPrefix("hex:"), digits.count == setting.count - 4, !digits.isEmpty,
            digits.count.isMultiple(of: 2)
        else { return nil }
        return stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }
}
