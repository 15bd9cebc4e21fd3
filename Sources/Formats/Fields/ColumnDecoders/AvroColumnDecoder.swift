import Avro
import Encoding
import Parquet
import SchemaCore

/// Decodes one Avro payload directly into the columns of a row, by following the steps of a `Plan`.
///
/// Avro has no tags: the values follow each other in the order of the writer's schema. So one pass suffices, but it
/// must also decode the values that nobody wants, to find where the next one begins.
struct AvroColumnDecoder: ~Escapable {
    private var reader: PayloadReader
    private let steps: Span<Step>
    private let texts: RawSpan
    private let printers: Span<MappedSchema.Printer>

    @_lifetime(copy payload, copy steps, copy texts, copy printers)
    init(
        _ payload: RawSpan, steps: Span<Step>, texts: RawSpan, printers: Span<MappedSchema.Printer>
    ) {
        reader = PayloadReader(payload)
        self.steps = steps
        self.texts = texts
        self.printers = printers
    }

    mutating func fill(_ root: Int, _ cells: inout Cells) throws(DataError) {
        try call(root, 0, &cells)
        // Without tags, bytes that are left over may be the only sign of a wrong schema.
        guard reader.remaining == 0 else {
            throw DataError(
                "the value ends after \(reader.position) of \(reader.bytes.byteCount) bytes")
        }
    }

    /// Decodes the default of a later field, which lies in the plan's texts.
    @inline(never) func fill(default index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        var decoder = AvroColumnDecoder(texts, steps: steps, texts: texts, printers: printers)
        decoder.reader.position = steps[index].payload.lowerBound
        try cells.spend(steps[index].payload.count)
        try decoder.call(index, repetition, &cells)
    }

    /// Decodes one value.
    ///
    /// Only the loop over fields inlines this code. All other callers use `call`.
    @inline(always)
    private mutating func value(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        if steps[index].branches >= 0 {
            let branch = Int(try reader.long())
            guard branch >= 0, branch < steps[index].branches else { throw Self.missing(branch) }
            if branch == steps[index].nullBranch {
                guard steps[index].leaf == Step.noted else {
                    return cells.null(steps[index], repetition)
                }
                try cells.tape.open(index)
                return cells.tape.last.isNull = true
            }
        }
        guard steps[index].leaf != Step.noted else { return try note(index, &cells) }
        try content(index, repetition, &cells)
    }

    @inline(never) private mutating func note(_ index: Int, _ cells: inout Cells) throws(DataError)
    {
        let node = try cells.tape.open(index)
        let start = reader.position
        try content(index, 0, &cells)
        cells.tape.close(node, source: Tape.Word(start..<reader.position))
    }

    @inline(always)
    private mutating func content(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let leaf = steps[index].leaf
        switch steps[index].action {
        case .boolean:
            let byte = try reader.fixed(UInt8.self)
            guard byte <= 1 else { throw .bad("a boolean is neither 0 nor 1") }
            cells.put(byte == 1, leaf, repetition)
        case .int: try cells.put(long: reader.int(), steps[index], repetition)
        case .long: try cells.put(long: reader.long(), steps[index], repetition)
        case .date: cells.put(Int32(try reader.int()), leaf, repetition)
        case .milliseconds:
            let count = try reader.long()
            let (microseconds, overflows) = count.multipliedReportingOverflow(by: 1_000)
            guard !overflows || cells.isLenient else { throw .bad("the timestamp is out of range") }
            cells.put(overflows ? count.signum() &* Int64.max : microseconds, leaf, repetition)
        case .float:
            let number = Float(bitPattern: try reader.fixed(UInt32.self))
            cells.put(float: number, steps[index], repetition)
        case .double:
            let number = Double(bitPattern: try reader.fixed(UInt64.self))
            cells.put(number, leaf, repetition)
        case .string: try cells.string(reader.counted(), leaf, repetition)
        case .symbol:
            let position = Int(try reader.long())
            let symbols = steps[index].parts
            guard position >= 0, position < symbols.count else {
                throw DataError("the enum has no symbol \(position)")
            }
            try cells.symbol(name(of: symbols.lowerBound &+ position), leaf, repetition)
        case .record: try record(index, repetition, &cells)
        case .list, .map: try entries(index, repetition, &cells)
        case .union: try union(index, repetition, &cells)
        case .json: try text(index, repetition, &cells)
        case .null: cells.null(steps[index], repetition)
        case .count, .timeText, .scaled: try convert(steps[index], repetition, &cells)
        default: try bytes(index, repetition, &cells)
        }
    }

    @inline(never)
    private mutating func call(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        try value(index, repetition, &cells)
    }

    @inline(__always) @_lifetime(copy self) private func name(of index: Int) -> RawSpan {
        texts.extracting(steps[index].name)
    }

    @inline(never)
    private mutating func record(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        var field: Int = steps[index].parts.lowerBound
        let end: Int = steps[index].parts.upperBound
        while true {
            field = PlainFields(reader.bytes, steps: steps, texts: texts).fill(
                field..<end, at: &reader.position, repetition, &cells)
            guard field < end else { break }
            do {
                try value(field, repetition, &cells)
            } catch {
                throw error.inside(field: name(of: field))
            }
            field &+= 1
        }
        for field in steps[index].defaults { try fill(default: field, repetition, &cells) }
        cells.end(index, of: steps, repetition)
    }

    @inline(never)
    private mutating func entries(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let parts = steps[index].parts
        let firstKey = cells.keys.entries.count
        var count = try reader.block()
        var done = 0
        guard count > 0 else { return cells.empty(steps[index], repetition) }
        while count > 0 {
            // An entry can take no bytes, as a null does, so the size of the payload does not bound the count.
            try cells.spend(entries: count, in: steps[index].leaves)
            for _ in 0..<count {
                let level = done == 0 ? repetition : steps[index].repetition
                do {
                    if parts.count == 2 {
                        let key = try reader.counted()
                        let leaf = steps[parts.lowerBound].leaf
                        if leaf == Step.noted { try cells.tape.open(parts.lowerBound) }
                        try cells.string(key, leaf, level)
                        cells.keys.push(key)
                    }
                    try call(parts.upperBound &- 1, level, &cells)
                } catch {
                    throw error.inside(item: done)
                }
                done &+= 1
            }
            count = try reader.block()
        }
        if parts.count == 2 { try cells.endMap(from: firstKey) }
    }

    @inline(never)
    private mutating func union(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let branch = Int(try reader.long())
        let step = steps[index]
        guard branch >= 0, branch < step.parts.count + (step.nullBranch < 0 ? 0 : 1) else {
            throw Self.missing(branch)
        }
        guard branch != step.nullBranch else { return cells.null(step, repetition) }
        // Each branch has columns of its own, and those of the other branches need their nulls.
        for part in step.parts {
            if steps[part].branch == branch {
                try call(part, repetition, &cells)
            } else {
                cells.null(steps[part], repetition)
            }
        }
        cells.end(index, of: steps, repetition)
    }

    @inline(never)
    private mutating func text(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let print = printers[steps[index].printer]
        let rest = reader.bytes.extracting(droppingFirst: reader.position)
        let limit = cells.budget
        cells.json.removeAll()
        reader.position += try print(steps[index].type, rest, limit, &cells.json)
        try cells.takeJSON(steps[index].leaf, repetition)
    }

    @inline(never)
    private mutating func convert(_ step: Step, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        switch step.action {
        case .count:
            cells.time(count: try step.isShort ? reader.int() : reader.long(), step, repetition)
        case .timeText:
            let text = try reader.counted()
            try cells.string(text, Step.skipped, 0)
            cells.time(text: text, step, repetition)
        default:
            let scale = Int(try reader.int())
            try cells.decimal(unscaled: reader.counted(), scale: scale, step, repetition)
        }
    }

    @inline(never)
    private mutating func bytes(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let size = steps[index].size
        let digits = steps[index].digits
        let leaf = steps[index].leaf
        let count =
            size == Step.counted
            ? Int(try reader.long()) : size == Step.rest ? reader.remaining : size
        let bytes = try reader.take(count)
        cells.json.removeAll()
        switch steps[index].action {
        case .bytes: return cells.put(bytes, leaf, repetition)
        // A path prints a decimal from its stored bytes.
        case .decimal where cells.isLenient: return
        case .decimal:
            guard count > 0 else { throw .bad("the decimal has no bytes") }
            guard let number = Int128(twosComplement: bytes),
                number.magnitude < .ten(toThe: digits.precision)
            else { throw .bad("the decimal has more digits than its precision") }
            return try cells.put(decimal: number, steps[index], repetition)
        case _ where leaf == Step.skipped: return
        case .unscaled:
            return try cells.decimal(unscaled: bytes, scale: digits.scale, steps[index], repetition)
        case .longDecimal:
            DecimalNumber.write(
                bytes, precision: digits.precision, scale: digits.scale, to: &cells.json)
        case .bigDecimal: DecimalNumber.write(big: bytes, to: &cells.json)
        case .uuid: FixedText.write(uuid: bytes, to: &cells.json)
        case .duration: FixedText.write(duration: bytes, to: &cells.json)
        default: preconditionFailure("Avro has no such step")
        }
        try cells.takeJSON(isBare: true, leaf, repetition)
    }

    @inline(never) private static func missing(_ branch: Int) -> DataError {
        DataError("the union has no branch \(branch)")
    }
}
