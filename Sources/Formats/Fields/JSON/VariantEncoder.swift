import Encoding
import Bytes
import Parquet
import SchemaCore

/// Turns JSON into the two parts of a Variant (Parquet's Variant binary encoding).
///
/// The *metadata* is a dictionary of member names, and the *value* refers to those names by id. The
/// encoder builds both in one pass over the text. A container's table of offsets precedes its values,
/// so it is inserted when the container ends.
struct VariantEncoder: ~Copyable {
    /// The types of the specification that JSON needs.
    private enum Primitive: UInt8 {
        case null, `true`, `false`, int8, int16, int32, int64, double
        case decimal4, decimal8, decimal16
        case string = 16
    }

    private(set) var metadata: ByteBuffer = ByteBuffer()
    private(set) var value: ByteBuffer = ByteBuffer()
    /// Whether a number has lost digits.
    private(set) var isLossy: Bool = false
    /// The names of members, and where each begins and the last ends.
    private var names: ByteBuffer = ByteBuffer()
    private var bounds: [Int] = []
    /// A cache of name ids, indexed by the hash of the name.
    ///
    /// A name that was evicted gets a second id, which the specification allows.
    private var recent: [Int] = []
    /// The members and the items of the objects and arrays that are open.
    private var entries: KeyStack = KeyStack()
    private var text: ByteBuffer = ByteBuffer()

    private let keepsDecimals: Bool

    /// With `keepsDecimals`, each fraction of at most 38 digits is a decimal, as in Spark.
    init(keepsDecimals: Bool = false) { self.keepsDecimals = keepsDecimals }

    mutating func encode(_ json: RawSpan) throws(DataError) {
        if recent.isEmpty { recent = [Int](repeating: .max, count: 1_024) }
        value.removeAll()
        names.removeAll()
        entries.removeAll()
        bounds.removeAll(keepingCapacity: true)
        bounds.append(0)
        isLossy = false
        var scanner = JSONScanner(json)
        try append(&scanner)
        if !scanner.finish() { try scanner.check() }
        let width = Self.width(of: max(names.count, bounds.count))
        metadata.removeAll()
        metadata.append(UInt8(1 | (width - 1) << 6))
        metadata.append(littleEndian: bounds.count - 1, width: width)
        for bound in bounds { metadata.append(littleEndian: bound, width: width) }
        metadata.append(contentsOf: names)
    }

    private mutating func append(_ scanner: inout JSONScanner) throws(DataError) {
        let first = scanner.peek()
        switch first {
        case "{": try container(&scanner, until: "}")
        case "[": try container(&scanner, until: "]")
        case "t", "f", "n":
            scanner.value()
            begin(first == "n" ? .null : first == "t" ? .true : .false)
        case "\"":
            let string = scanner.string()
            text.assign(unescaping: scanner.bytes.extracting(string))
            // A short string has its length in the upper six bits of its header.
            if text.count < 64 {
                value.append(UInt8(text.count << 2 | 1))
            } else {
                begin(.string)
                value.append(littleEndian: text.count, width: 4)
            }
            value.append(contentsOf: text)
        default:
            let number = try DecimalNumber(&scanner)
            try append(number)
        }
    }

    private mutating func begin(_ type: Primitive) { value.append(type.rawValue << 2) }

    /// Without ``keepsDecimals``, only a number that is too long for a double, and at least 1, becomes a decimal.
    ///
    /// DuckDB 1.5 prints smaller decimals as invalid JSON, and crashes at 1e-18.
    private mutating func append(_ number: DecimalNumber) throws(DataError) {
        let isExact = !number.isCut && (keepsDecimals ? -38 : -37)...0 ~= number.exponent
        let digits = number.isNegative ? -Int128(number.digits) : Int128(number.digits)
        if number.exponent == 0, let whole = Int(exactly: digits), whole != 0 || !number.isNegative
        {
            let bits = 65 - (whole < 0 ? ~whole : whole).leadingZeroBitCount
            let (type, width): (Primitive, Int) =
                bits <= 8
                ? (.int8, 1) : bits <= 16 ? (.int16, 2) : bits <= 32 ? (.int32, 4) : (.int64, 8)
            begin(type)
            value.append(littleEndian: whole, width: width)
        } else if isExact,
            keepsDecimals
                ? digits != 0 || !number.isNegative
                : number.digits >= .ten(toThe: max(18, -number.exponent))
        {
            let precision: Int = max(number.digitCount, -number.exponent)
            let (type, width): (Primitive, Int) =
                precision <= 9
                ? (.decimal4, 4) : precision <= 18 ? (.decimal8, 8) : (.decimal16, 16)
            begin(type)
            value.append(UInt8(-number.exponent))
            value.append(digits.byteSwapped)
            value.truncate(to: value.count - 16 + width)
        } else {
            let double = try number.double(isLossy: &isLossy)
            begin(.double)
            value.append(double.bitPattern.byteSwapped)
        }
    }

    /// Appends the values first, and then puts the table of their ids and offsets before them.
    private mutating func container(
        _ scanner: inout JSONScanner, until close: Unicode.Scalar
    ) throws(DataError) {
        let isObject = close == "}"
        let start = value.count
        let first = entries.entries.count
        if scanner.enter(isObject ? "{" : "[") {
            repeat {
                text.removeAll()
                if isObject {
                    let name = scanner.name()
                    text.assign(unescaping: scanner.bytes.extracting(name))
                }
                let id = isObject ? idOfText() : 0
                entries.push(text, id: id, offset: value.count - start)
                try append(&scanner)
            } while scanner.hasMore(before: close)
        }
        // Readers search the table by name. Only it must be sorted, so the values stay where they are.
        if isObject { try entries.sort(from: first) }
        let own = first..<entries.entries.count
        let size = value.count - start
        let width = Self.width(of: size)
        let idWidth = Self.width(of: bounds.count)
        let large = own.count > 255 ? 1 : 0
        let header = width - 1 | (isObject ? (idWidth - 1) << 2 | large << 4 : large << 2)
        text.removeAll()
        text.append(UInt8(header << 2 | (isObject ? 2 : 3)))
        text.append(littleEndian: own.count, width: 1 + 3 * large)
        for index in own where isObject {
            text.append(littleEndian: entries.entries[index].id, width: idWidth)
        }
        for index in own { text.append(littleEndian: entries.entries[index].offset, width: width) }
        text.append(littleEndian: size, width: width)
        value.insert(contentsOf: text, at: start)
        entries.remove(from: first)
    }

    private mutating func idOfText() -> Int {
        var hash = 0
        for offset in 0..<text.count { hash = hash &* 31 &+ Int(text.bytes[at: offset]) }
        let slot = hash & 1_023
        let next = bounds.count - 1
        let id = recent[slot]
        // The cache is never cleared, so the id may be that of an earlier payload or of another name.
        if id < next, names.bytes.extracting(bounds[id]..<bounds[id + 1]).compare(text.bytes) == 0 {
            return id
        }
        names.append(contentsOf: text)
        bounds.append(names.count)
        recent[slot] = next
        return next
    }

    /// The bytes that a number takes, at least one.
    private static func width(of number: Int) -> Int { (71 - (number | 1).leadingZeroBitCount) / 8 }
}

extension ByteBuffer {
    fileprivate mutating func append(contentsOf other: borrowing ByteBuffer) { append(other.bytes) }

    fileprivate mutating func insert(contentsOf other: borrowing ByteBuffer, at start: Int) {
        insertGap(of: other.count, at: start)
        for offset in 0..<other.count {
            overwrite(at: start &+ offset, with: other.bytes[at: offset])
        }
    }

    fileprivate mutating func append(littleEndian number: Int, width: Int) {
        append(number.byteSwapped)
        truncate(to: count &- 8 &+ width)
    }
}
