import Avro
import Bytes
package import Encoding
import KafkaProtocol
package import SchemaCore

/// A value in Parquet's Variant binary encoding.
///
/// A schema has no such type, so a table keeps a column `VARIANT` as a struct of the two parts, which any producer can fill with
/// any bytes. Reading therefore trusts no count and no offset.
package struct Variant {
    let metadata: [UInt8]
    let value: [UInt8]

    /// The names of the struct's binary fields.
    package static let fieldNames: [String] = ["variant_metadata", "variant_value"]

    fileprivate struct Damage: Error {}

    /// The formats of the primitive types for dates and times.
    private static let timeFormats: [Int: TimeFormat] = [
        11: .date, 12: .timestampMicros, 13: .localMicros, 17: .timeMicros, 18: .timestampNanos,
        19: .localNanos,
    ]
    /// A name is stored once however often it is used, so a small value could have a text of any size.
    private static let maxGrowth: Int = 64

    package init(metadata: [UInt8], value: [UInt8]) {
        self.metadata = metadata
        self.value = value
    }

    /// Returns the fields of the struct that stores a JSON value, in Base64; a value that has just these fields is that struct.
    package static func fields(for json: JSON) throws(DataError) -> [(String, JSON)] {
        if let members = json.members, members.count == 2, members.map(\.0).sorted() == fieldNames {
            return members
        }
        var encoder: VariantEncoder = VariantEncoder(keepsDecimals: true)
        let text: [UInt8] = json.bytes
        try unsafe encoder.encode(text.span.bytes)
        return Variant(metadata: encoder.metadata.bytes.array, value: encoder.value.bytes.array)
            .fields
    }

    private var fields: [(String, JSON)] {
        zip(Self.fieldNames, [metadata, value]).map { ($0, .string(Base64.text($1))) }
    }

    /// Returns its JSON, in which dates, times, UUIDs and bytes are strings as in a printed record.
    ///
    /// If it is damaged or has an unknown type, that is the object of its two parts, so nothing is lost. `isOwn` says that a
    /// broker has encoded it from JSON, whose size is limited already.
    package func text(isOwn: Bool) -> String {
        var writer: JSONWriter = JSONWriter()
        var unread: Int = value.count
        let limit: Int = isOwn ? .max : Self.maxGrowth * (metadata.count + value.count)
        do throws(Damage) {
            guard try metadata.number(at: 0, 1) & 15 == 1 else { throw Damage() }
            try write(at: 0, depth: 0, unread: &unread, limit: limit, to: &writer)
            return writer.text
        } catch {
            return JSON.object(fields).text
        }
    }

    /// `unread` counts the bytes that are left for values, so offsets that lead to the same one cannot multiply the work.
    private func write(
        at start: Int, depth: Int, unread: inout Int, limit: Int, to writer: inout JSONWriter
    ) throws(Damage) {
        let first: Int = try value.number(at: start, 1)
        let (type, header): (Int, Int) = (first & 3, first >> 2)
        guard unread > 0, depth <= JSONScanner.maxRecordDepth, writer.count <= limit else {
            throw Damage()
        }
        unread -= 1
        guard type >= 2 else {
            let isCounted: Bool = type == 0 && (header == 15 || header == 16)
            let size: Int =
                type == 1
                ? header : try isCounted ? value.number(at: start + 1, 4) : Self.size(of: header)
            let bytes: [UInt8] = try value.part(at: start + (isCounted ? 5 : 1), size)
            unread -= size
            return try Self.write(bytes, as: type == 1 ? 16 : header, to: &writer)
        }
        let width: Int = header & 3 + 1
        let idWidth: Int = type == 2 ? (header >> 2) & 3 + 1 : 0
        let ids: Int = start + (header & (type == 2 ? 16 : 4) == 0 ? 2 : 5)
        let count: Int = try value.number(at: start + 1, ids - start - 1)
        let offsets: Int = ids + count * idWidth
        writer.write(type == 2 ? "{" : "[")
        for index in 0..<count {
            if index > 0 { writer.write(",") }
            if type == 2 {
                try Self.write(
                    name(value.number(at: ids + index * idWidth, idWidth)), as: 16, to: &writer)
                writer.write(":")
            }
            try write(
                at: offsets + (count + 1) * width
                    + value.number(at: offsets + index * width, width),
                depth: depth + 1, unread: &unread, limit: limit, to: &writer)
        }
        writer.write(type == 2 ? "}" : "]")
    }

    /// The number of bytes behind the header of a primitive type that has no length.
    private static func size(of type: Int) throws(Damage) -> Int {
        switch type {
        case 0...2: 0
        case 3...6: 1 << (type - 3)
        case 8...10: 1 + 4 << (type - 8)
        case 11, 14: 4
        case 7, 12, 13, 17...19: 8
        case 20: 16
        default: throw Damage()
        }
    }

    private static func write(_ bytes: [UInt8], as type: Int, to writer: inout JSONWriter)
        throws(Damage)
    {
        var number: Int64 {
            let unused: Int = 64 - 8 * bytes.count
            let bits: Int64 = bytes.reversed().reduce(0) { $0 << 8 | Int64($1) }
            return (bits << unused) >> unused
        }
        switch type {
        case 0: writer.writeNull()
        case 1, 2: writer.write(boolean: type == 1)
        case 3...6: writer.write(integer: number)
        case 7: writer.write(double: Double(bitPattern: UInt64(bitPattern: number)))
        case 8...10:
            let digits: [UInt8] = bytes.dropFirst().reversed()
            DecimalNumber.write(
                unsafe digits.span.bytes, precision: .max, scale: Int(bytes[0]), to: &writer)
        case 14: writer.write(float: Float(bitPattern: UInt32(truncatingIfNeeded: number)))
        case 15: unsafe writer.write(base64: bytes.span.bytes)
        case 16: do { try unsafe writer.write(utf8: bytes.span.bytes) } catch { throw Damage() }
        case 20: unsafe FixedText.write(uuid: bytes.span.bytes, to: &writer)
        default: timeFormats[type]?.write(number, to: &writer)
        }
    }

    private func name(_ id: Int) throws(Damage) -> [UInt8] {
        let width: Int = try metadata.number(at: 0, 1) >> 6 + 1
        func word(_ index: Int) throws(Damage) -> Int {
            try metadata.number(at: 1 + index * width, width)
        }
        let (count, start): (Int, Int) = try (word(0), word(id + 1))
        guard id < count else { throw Damage() }
        return try metadata.part(at: 1 + (count + 2) * width + start, word(id + 2) - start)
    }
}

extension [UInt8] {
    /// Reads an unsigned number of at most four bytes.
    fileprivate func number(at start: Int, _ width: Int) throws(Variant.Damage) -> Int {
        guard start + width <= count else { throw Variant.Damage() }
        return self[start..<start + width].reversed().reduce(0) { $0 << 8 | Int($1) }
    }

    fileprivate func part(at start: Int, _ size: Int) throws(Variant.Damage) -> [UInt8] {
        guard size >= 0, start + size <= count else { throw Variant.Damage() }
        return Array(self[start..<start + size])
    }
}

extension Column {
    /// Whether its values are Variants, either by its kind or as the struct that stores one.
    package var isVariant: Bool {
        kind == .variant
            || kind == .record && parts.map(\.name) == Variant.fieldNames
                && parts.allSatisfy { $0.kind == .binary }
    }

    /// The column for showing values, in which each struct that stores a Variant has that kind, and keeps its parts.
    package var showingVariants: Column {
        var shown: Column = self
        if isVariant { shown.kind = .variant } else { shown.parts = parts.map(\.showingVariants) }
        return shown
    }
}
