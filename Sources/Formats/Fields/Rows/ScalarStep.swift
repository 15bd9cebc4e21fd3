package import Avro
package import Bytes
package import Encoding
import KafkaProtocol

/// Encodes the usual spellings of a column's numbers, texts and times from JSON text, without allocating.
///
/// It never refuses a value. What it does not take is left to the encoders of trees, which give the same bytes for
/// all that it does take.
package struct ScalarStep {
    private let kind: Column.Kind
    /// Whether the value stays the text that it is.
    private let isJSON: Bool
    /// The positions of the value and of null in an Avro union.
    private var branches: (value: Int?, null: Int?)
    /// What the magnitude of a whole number, or of a decimal's digits, must be below.
    private var limit: UInt128 = 1 << 63
    /// The scale of a decimal, or the nanoseconds in the unit of a time.
    private var scale: Int = 0

    /// Nil unless the column's values are scalars that this type of Avro holds as they are.
    package init?(_ column: Column, isInt: Bool = false, as index: Int, of schema: AvroSchema) {
        let (own, branch) = schema.only(in: index)
        let type: AvroType = schema.types[own]
        (kind, isJSON) = (column.kind, false)
        branches = (branch, branch.flatMap { schema.types[index].parts.count == 2 ? 1 - $0 : nil })
        switch (kind, type.kind, type.logical) {
        case (.boolean, .boolean, nil), (.float, .float, nil), (.double, .double, nil),
            (.string, .string, nil):
            break
        case (.long, .int, nil), (.long, .long, nil):
            if isInt || type.kind == .int { limit = 1 << 31 }
        case (.decimal, .bytes, .decimal(let precision, let places)?)
        where places == column.digits.scale:
            limit = .ten(toThe: min(Int(precision), column.digits.precision))
            scale = Int(places)
        case (.date, _, .time(.date)?): scale = TimeText.day
        case (.timestamptz, _, .time(.timestampMillis)?), (.timestamp, _, .time(.localMillis)?):
            scale = 1_000_000
        case (.timestamptz, _, .time(.timestampMicros)?), (.timestamp, _, .time(.localMicros)?):
            scale = 1_000
        case (.timestampNanos, _, .time(.timestampNanos)?), (.localNanos, _, .time(.localNanos)?):
            scale = 1
        default: return nil
        }
    }

    /// Nil unless the column's values are scalars, of which a property of JSON Schema demands only their type.
    package init?(_ column: Column, isInt: Bool = false, as property: JSON) {
        let types: [JSON] = property["type"]?.items ?? [property["type"] ?? .null]
        let keywords: Set<String> = Set(property.members?.map(\.0) ?? [])
        guard keywords.isSubset(of: ["type", "format", "description", "default"]) else {
            return nil
        }
        (kind, isJSON) = (column.kind, true)
        switch (kind, types.first { $0 != "null" }?.string, property["format"]?.string) {
        case (.boolean, "boolean", nil), (.double, "number", nil), (.string, "string", nil): break
        case (.long, "integer", let format):
            if isInt || format != nil { limit = 1 << 31 }
        case (.date, "string", "date"): scale = TimeText.day
        case (.timestamptz, "string", "date-time"): scale = 1_000
        default: return nil
        }
    }

    /// Appends a valid value of JSON; false, with some bytes appended, if it does not take it.
    package func append(_ value: RawSpan, to out: inout ByteBuffer) -> Bool {
        let first: Unicode.Scalar = Unicode.Scalar(value[at: 0])
        if let branch = first == "n" ? branches.null : branches.value {
            out.appendVarint(Int64(branch))
        }
        if isJSON { out.append(value) }
        switch first {
        case "n": return branches.null != nil
        case "t", "f":
            if !isJSON { out.append(first == "t" ? 1 : 0 as UInt8) }
            return kind == .boolean
        case "\"":
            let text: RawSpan = value.extracting(1..<value.byteCount - 1)
            return kind == .string ? append(string: text, &out) : append(time: text, &out)
        case "{", "[": return false
        default: return append(number: value, &out)
        }
    }

    private func append(string text: RawSpan, _ out: inout ByteBuffer) -> Bool {
        var escape: Int = text.index(of: "\\")
        guard !isJSON else {
            // A record has each character in its shortest form.
            while escape < text.byteCount {
                if text.has("u", at: escape + 1) || text.has("/", at: escape + 1) { return false }
                escape = text.index(of: "\\", from: escape + 2)
            }
            return true
        }
        var count: Int = escape
        if escape < text.byteCount {
            count = 0
            text.unescape { count += $0.byteCount + ($1.map(UTF8.width) ?? 0) }
        }
        out.appendVarint(Int64(count))
        if count == text.byteCount { out.append(text) } else { out.append(unescaping: text) }
        return true
    }

    /// Takes `2026-01-02`, or that with a time to the second, a fraction and a zone.
    private func append(time text: RawSpan, _ out: inout ByteBuffer) -> Bool {
        let count: Int = text.byteCount
        let zone: Int = text.has(".", at: 19) ? text.endOfDigits(from: 20) : 19
        let hasClock: Bool = text.has(":", at: 16) && text[at: 17] < UInt8(ascii: "6")
        let hasOffset: Bool = count == zone + 6 && text.has(":", at: zone + 3)
        let hasZone: Bool = hasOffset || count == zone + 1 && text.has("Z", at: zone)
        let isUsual: Bool =
            switch kind {
            case .date: count == 10
            case .timestamp, .localNanos: hasClock && count == zone
            case .timestamptz where isJSON: hasClock && hasZone && text.has("T", at: 10)
            case .timestamptz, .timestampNanos: hasClock && (hasZone || count == zone)
            default: false
            }
        guard isUsual, zone <= 29,
            let instant = TimeText.instant(text).flatMap({ Int64(exactly: $0) }),
            case (let units, 0) = instant.quotientAndRemainder(dividingBy: Int64(scale))
        else { return false }
        if !isJSON { out.appendVarint(units) }
        return true
    }

    private func append(number text: RawSpan, _ out: inout ByteBuffer) -> Bool {
        var scanner: JSONScanner = JSONScanner(text)
        guard let number = try? DecimalNumber(&scanner) else { return false }
        switch kind {
        case .long:
            let start: Int = number.isNegative ? 1 : 0
            guard text.endOfDigits(from: start) == text.byteCount, number.digits < limit,
                number.digits >= start
            else { return false }
            let magnitude: Int64 = Int64(truncatingIfNeeded: number.digits)
            if !isJSON { out.appendVarint(number.isNegative ? -magnitude : magnitude) }
        case .decimal:
            guard let digits = number.unscaled(scale: scale), digits.magnitude < limit else {
                return false
            }
            out.append(decimal: digits)
        case .double, .float:
            var isLossy: Bool = false
            guard let double = try? number.double(isLossy: &isLossy), !isLossy else { return false }
            guard kind == .float else {
                if !isJSON { out.append(double.bitPattern.byteSwapped) }
                return true
            }
            // Rounding twice goes wrong only for a double that lies in the middle between two floats.
            guard Float(double).isNormal || double == 0, double.bitPattern & 0x1fff_ffff != 1 << 28
            else { return false }
            out.append(Float(double).bitPattern.byteSwapped)
        default: return false
        }
        return true
    }
}

extension ByteBuffer {
    /// Appends the digits of a decimal as Avro's `bytes`, or as a `fixed` of this size.
    package mutating func append(decimal digits: Int128, size: Int? = nil) {
        let count: Int = size ?? digits.minByteCount
        if size == nil { appendVarint(Int64(count)) }
        for byte in (0..<count).reversed() {
            append(UInt8(truncatingIfNeeded: digits >> (8 * byte)))
        }
    }
}
