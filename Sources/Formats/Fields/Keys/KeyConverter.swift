import Avro
package import Encoding
import Parquet
package import SchemaCore

/// Rewrites the dates, times and decimals of a key as Connect's converters store them, or as what they mean.
package final class KeyConverter {
    /// Nil if the schema has no such type.
    private let root: SourceField?
    private let sample: JSON?

    /// `sample` is a stored payload, which tells whether decimals are numbers or Base64.
    package init(
        _ schema: any Schema, message: [Int] = [0], lineage: Lineage? = nil,
        like sample: JSON? = nil
    ) {
        let mapped = MappedSchema(schema)
        var root = try? mapped.field(mapped.root(message: message), .reading)
        if root?.has({ $0.isConverted }) == false { root = nil }
        if let lineage, var field = root {
            try? Relatives(of: mapped.root(message: message), in: mapped, lineage).bequeath(
                to: &field)
            root = field
        }
        // Avro's encoder takes its own decimals as numbers.
        if let avro = schema as? AvroSchema {
            root?.parts.removeAll {
                $0.step.action == .unscaled && avro.types[$0.step.type].logical != nil
            }
        }
        self.root = root
        self.sample = sample
    }

    /// Returns nil if there is nothing to rewrite, and throws for a decimal whose stored form is not certain.
    package func stored(_ key: JSON) throws(DataError) -> JSON? {
        guard let root else { return nil }
        let stored = try Self.stored(key, as: root, like: sample)
        return stored == key ? nil : stored
    }

    /// Turns a ``KeyIdentity`` into a *logical key*, which is equal however its times and decimals are stored; nil if it has none.
    ///
    /// Indexes store logical keys, and clients send them, so their form must stay as it is. None equals an identity.
    package func logicalKey(of identity: [UInt8]) -> [UInt8]? {
        root.flatMap { Self.logicalKey(of: identity, as: $0) }
    }

    /// The logical key that a key has if each text that reads as a time is one.
    package static func guessedLogicalKey(of identity: [UInt8]) -> [UInt8]? {
        logicalKey(of: identity, as: nil)
    }

    /// Whether the schema has a type that it rewrites.
    package var converts: Bool { root != nil }

    /// Whether the schema has a time that is stored as text.
    package var hasTimeText: Bool { root?.has { $0 == .timeText } ?? false }

    private static func logicalKey(of identity: [UInt8], as root: SourceField?) -> [UInt8]? {
        let start = identity.firstIndex(of: 0).map { $0 + 1 } ?? 0
        let text = Array(identity[start...])
        let key =
            (try? JSON.read(text, numbers: .exact))
            ?? .string(String(decoding: text, as: UTF8.self))
        let logical = normalized(key, as: root).text
        return logical == key.text ? nil : [0xff] + Array(identity[..<start]) + Array(logical.utf8)
    }

    /// Replaces each time and decimal with a letter and a number, which no JSON has.
    private static func normalized(_ value: JSON, as field: SourceField?) -> JSON {
        if let members = value.members {
            return .object(
                members.map { name, member in
                    let part =
                        field?.parts.first { $0.name == name }
                        ?? field?.parts.first { $0.otherNames.contains(Array(name.utf8)) }
                    return (
                        name, field != nil && part == nil ? member : normalized(member, as: part)
                    )
                })
        }
        guard let field else { return time(value) }
        switch field.step.action {
        case .wrapper: return normalized(value, as: field.parts[0])
        case .list:
            return value.items.map { .array($0.map { normalized($0, as: field.parts[0]) }) }
                ?? value
        case .timeText: return time(value)
        case .count:
            guard let count = value.integer else { return time(value) }
            return .decimal(
                "\(field.kind.isTimeOfDay ? "h" : "t")\(Int128(count) * Int128(field.step.unit))")
        case .unscaled:
            guard let base64 = try? stored(value, as: field, like: nil).string,
                let digits = Base64.bytes(base64)
            else { return value }
            var scale = field.step.digits.scale
            guard 1...16 ~= digits.count else { return .decimal("b\(base64)/\(scale)") }
            var number = digits.reduce(Int128(digits[0] < 0x80 ? 0 : -1)) { $0 << 8 | Int128($1) }
            while number != 0, number % 10 == 0 {
                number /= 10
                scale -= 1
            }
            return .decimal("d\(number)/\(number == 0 ? 0 : scale)")
        default: return value
        }
    }

    private static func time(_ value: JSON) -> JSON {
        let bytes = Array((value.string ?? "").utf8)
        if let time = unsafe TimeText.instant(bytes.span.bytes) { return .decimal("t\(time)") }
        if let time = unsafe TimeText.timeOfDay(bytes.span.bytes) { return .decimal("h\(time)") }
        return value
    }

    private static func stored(_ value: JSON, as field: SourceField, like sample: JSON?)
        throws(DataError) -> JSON
    {
        if var members = value.members {
            for (index, (name, member)) in members.enumerated() {
                guard let part = field.parts.first(where: { $0.name == name }) else { continue }
                members[index].1 = try stored(member, as: part, like: sample?[name])
            }
            return .object(members)
        }
        let bytes = Array((value.string ?? value.text).utf8)
        let text = unsafe bytes.span.bytes
        switch field.step.action {
        case .wrapper: return try stored(value, as: field.parts[0], like: sample)
        case .count:
            let isDated = [.date, .timestamp, .timestamptz].contains(field.kind)
            let unit = Int128(field.step.unit)
            guard let time = isDated ? TimeText.instant(text) : TimeText.timeOfDay(text),
                time % unit == 0
            else { return value }
            return Int64(exactly: time / unit).map(JSON.int) ?? value
        case .unscaled, .scaled:
            var scanner = JSONScanner(text)
            guard let number = try? DecimalNumber(&scanner), scanner.finish() else { return value }
            guard field.step.action == .unscaled else {
                throw DataError(
                    "give the decimal \(field.name) as the key is printed, with its scale and its "
                        + #"digits in Base64, such as {"scale":2,"value":"B8Y="} for 19.90"#)
            }
            let isNumeric = sample.map { $0.string == nil && $0 != .null } ?? false
            // Such digits in quotes are Base64 already.
            if !isNumeric, value.string != nil, bytes.count % 4 == 0,
                Base64.bytes(text.string) != nil
            {
                return value
            }
            let scale = field.step.digits.scale
            guard let digits = try unscaled(number, scale: scale) else { return value }
            return isNumeric ? decimal(digits, scale: scale) : .string(Base64.text(digits))
        default: return value
        }
    }

    /// The shortest two's complement of the digits; nil if the scale would drop one.
    private static func unscaled(_ number: DecimalNumber, scale: Int) throws(DataError) -> [UInt8]?
    {
        guard !number.isCut, number.needed.whole + scale <= 38 else {
            throw DataError("give a decimal of more than 38 digits as the key is printed")
        }
        return number.unscaled(scale: scale)?.bigEndianBytes()
    }

    private static func decimal(_ digits: [UInt8], scale: Int) -> JSON {
        func number(_ writer: borrowing JSONWriter) -> JSON { .decimal(writer.bytes.string) }
        var writer = JSONWriter()
        unsafe DecimalNumber.write(digits.span.bytes, precision: .max, scale: scale, to: &writer)
        return number(writer)
    }
}

extension SourceField {
    fileprivate func has(_ test: (Step.Action) -> Bool) -> Bool {
        test(step.action) || parts.contains { $0.has(test) }
    }
}
