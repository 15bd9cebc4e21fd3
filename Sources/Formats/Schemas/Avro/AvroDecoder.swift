import Encoding
import SchemaCore

/// Converts one Avro payload to JSON by interpreting a `StepTable`.
///
/// Avro's binary form has no tags, so only the schema says what the next bytes are. The decoder reads
/// the payload once and writes JSON as it goes, without building a tree. A few bytes can stand for many
/// items or levels, so `limit` and `levels` bound the output and the recursion.
struct AvroDecoder: ~Escapable {
    private var reader: PayloadReader
    private let steps: Span<Step>
    private let texts: RawSpan
    /// The size in bytes that the JSON writer may reach.
    private let limit: Int
    /// How many more arrays and objects may be opened.
    private var levels: Int = SchemaLimits.depth

    @_lifetime(copy payload, copy steps, copy texts)
    init(_ payload: RawSpan, steps: Span<Step>, texts: RawSpan, limit: Int) {
        reader = PayloadReader(payload)
        self.steps = steps
        self.texts = texts
        self.limit = limit
    }

    mutating func decode(into writer: inout JSONWriter) throws(DataError) {
        try call(0, &writer)
        guard writer.count <= limit else { throw Self.larger(than: writer.room) }
        guard reader.remaining == 0 else {
            throw DataError(
                "the value ends after \(reader.position) of \(reader.bytes.byteCount) bytes")
        }
    }

    /// Decodes the value of a step at the front of the payload, and says how many bytes it has.
    mutating func decodeFront(_ step: Int, into writer: inout JSONWriter) throws(DataError) -> Int {
        try call(step, &writer)
        return reader.position
    }

    /// Decodes one value.
    ///
    /// Only the loops over fields and items inline this code. All other callers use `call`.
    @inline(__always)
    private mutating func value(_ first: Int, _ writer: inout JSONWriter) throws(DataError) {
        var index = first
        var action = steps[first].action
        if action == .union {
            index = try part(of: first)
            action = steps[index].action
            guard steps[index].bareness == .always else {
                return try branch(index, of: first, &writer)
            }
        }
        switch action {
        case .null: writer.writeNull()
        case .boolean:
            let byte = try reader.fixed(UInt8.self)
            guard byte <= 1 else { throw PayloadReader.error("a boolean is neither 0 nor 1") }
            writer.write(boolean: byte == 1)
        case .int: writer.write(integer: try reader.int())
        case .long: writer.write(integer: try reader.long())
        case .float: writer.write(float: Float(bitPattern: try reader.fixed(UInt32.self)))
        case .double: writer.write(double: Double(bitPattern: try reader.fixed(UInt64.self)))
        case .string: try writer.write(utf8: reader.counted())
        case .symbol:
            let symbol = try part(of: index)
            writer.write(verbatim: text(of: symbol))
        case .record: try record(steps[index].parts, &writer)
        case .array, .map: try items(of: index, &writer)
        case .time:
            let format = steps[index].format
            format.write(try format.kind == .int ? reader.int() : reader.long(), to: &writer)
        case .bytes, .decimal, .bigDecimal, .uuid, .duration: try bytes(steps[index], &writer)
        case .union: preconditionFailure("a union holds no union")
        }
    }

    @inline(never)
    private mutating func call(_ index: Int, _ writer: inout JSONWriter) throws(DataError) {
        try value(index, &writer)
    }

    @inline(__always) @_lifetime(copy self) private func text(of index: Int) -> RawSpan {
        unsafe texts.extracting(unchecked: steps[index].text)
    }

    /// Reads the position of a branch or a symbol, and returns its step.
    @inline(__always) private mutating func part(of index: Int) throws(DataError) -> Int {
        let position = Int(try reader.long())
        let parts = steps[index].parts
        guard position >= 0, position < parts.upperBound &- parts.lowerBound else {
            throw Self.missing(position, in: steps[index])
        }
        return parts.lowerBound &+ position
    }

    @inline(__always) private mutating func descend() throws(DataError) {
        guard levels > 0 else { throw .tooDeep }
        levels &-= 1
    }

    @inline(never)
    private mutating func record(_ fields: Range<Int>, _ writer: inout JSONWriter) throws(DataError)
    {
        try descend()
        if fields.isEmpty { writer.write("{") }
        for field in fields {
            writer.write(verbatim: text(of: field))
            do {
                try value(field, &writer)
            } catch {
                throw error.inside(field: Self.string(name(of: field)))
            }
        }
        writer.write("}")
        levels &+= 1
        guard writer.count <= limit else { throw Self.larger(than: writer.room) }
    }

    @inline(never)
    private mutating func items(of index: Int, _ writer: inout JSONWriter) throws(DataError) {
        let item = steps[index].parts.lowerBound
        let isMap = steps[index].action == .map
        try descend()
        if isMap { writer.write("{") } else { writer.write("[") }
        var left = try reader.block()
        var done = 0
        while left > 0 {
            let start = reader.position
            let written = writer.count
            if isMap {
                try writer.write(utf8: reader.counted())
                writer.write(":")
            }
            do {
                try value(item, &writer)
            } catch {
                throw isMap ? try error.inside(field: key(at: start)) : error.inside(item: done)
            }
            writer.write(",")
            left = left &- 1
            done = done &+ 1
            // Items without bytes are all the same, so the size of the whole block is known.
            let room = limit &- writer.count
            guard room >= 0, reader.position > start || left <= room / (writer.count &- written)
            else {
                throw Self.larger(than: writer.room)
            }
            if left == 0 { left = try reader.block() }
        }
        if done > 0 { writer.truncate(to: writer.count &- 1) }
        if isMap { writer.write("}") } else { writer.write("]") }
        levels &+= 1
    }

    /// Decodes a branch that may need its name around it.
    @inline(never)
    private mutating func branch(_ index: Int, of union: Int, _ writer: inout JSONWriter)
        throws(DataError)
    {
        switch steps[index].bareness {
        case .unlessKeyIsBranch where try !mayLookWrapped(in: union):
            return try call(index, &writer)
        case .asString, .asNumber:
            let start = reader.position
            let written = writer.count
            try call(index, &writer)
            let isString = writer.last == UInt8(ascii: "\"")
            if isString == (steps[index].bareness == .asString) { return }
            reader.position = start
            writer.truncate(to: written)
        default: break
        }
        try descend()
        writer.write(verbatim: text(of: index))
        try call(index, &writer)
        writer.write("}")
        levels &+= 1
    }

    /// Whether the next map begins with a block of one key, which is the name of a branch.
    private func mayLookWrapped(in union: Int) throws(DataError) -> Bool {
        var ahead = reader
        guard try ahead.block() == 1 else { return false }
        let key = try ahead.counted()
        for branch in steps[union].parts {
            let name = name(of: branch)
            var same = 0
            while same < key.byteCount, name.byteCount == key.byteCount,
                key.littleEndian(UInt8.self, at: same) == name.littleEndian(UInt8.self, at: same)
            {
                same += 1
            }
            if same == name.byteCount { return true }
        }
        return false
    }

    @inline(never)
    private mutating func bytes(_ step: Step, _ writer: inout JSONWriter) throws(DataError) {
        let size = step.size < 0 ? Int(try reader.long()) : Int(step.size)
        let bytes = try reader.take(size)
        switch step.action {
        case .decimal:
            DecimalNumber.write(
                bytes, precision: Int(step.precision), scale: Int(step.scale), to: &writer)
        case .bigDecimal: DecimalNumber.write(big: bytes, to: &writer)
        case .uuid: FixedText.write(uuid: bytes, to: &writer)
        case .duration: FixedText.write(duration: bytes, to: &writer)
        default: writer.write(base64: bytes)
        }
    }

    /// The name of a field or a branch, without the punctuation of its text.
    @_lifetime(copy self) private func name(of index: Int) -> RawSpan {
        texts.extracting(steps[index].text.dropFirst(2).dropLast(2))
    }

    private func key(at position: Int) throws(DataError) -> String {
        var earlier = reader
        earlier.position = position
        return Self.string(try earlier.counted()).quoted
    }

    private static func string(_ bytes: RawSpan) -> String {
        unsafe bytes.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) }
    }

    @inline(never) private static func missing(_ position: Int, in step: Step) -> DataError {
        DataError(
            step.action == .union
                ? "the union has no branch \(position)" : "the enum has no symbol \(position)")
    }

    private static func larger(than room: Int) -> DataError {
        DataError("the value is larger than \(room) bytes of JSON")
    }
}
