import Bytes
import Encoding
import SchemaCore

/// Decodes one JSON payload directly into the columns of a row, by following the steps of a `Plan`.
///
/// It checks the types of the JSON Schema, and no other keyword. Members that the schema does not
/// declare are kept as JSON text in `__extra`.
struct JSONColumnDecoder: ~Escapable {
    private var scanner: JSONScanner
    private let steps: Span<Step>
    private let texts: RawSpan

    @_lifetime(copy scanner, copy steps, copy texts)
    init(_ scanner: JSONScanner, steps: Span<Step>, texts: RawSpan) {
        self.scanner = scanner
        self.steps = steps
        self.texts = texts
    }

    mutating func fill(_ root: Int, _ cells: inout Cells) throws(DataError) {
        try value(root, 0, &cells)
        if !scanner.finish() { try scanner.check() }
    }

    @inline(always)
    private mutating func value(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        guard steps[index].leaf != Step.noted else { return try note(index, &cells) }
        try content(index, repetition, &cells)
    }

    @inline(never) private mutating func note(_ index: Int, _ cells: inout Cells) throws(DataError)
    {
        let node = try cells.tape.open(index)
        cells.tape.last.isNull = scanner.peek() == "n"
        let start = scanner.position
        try content(index, 0, &cells)
        cells.tape.close(node, source: Tape.Word(start..<scanner.position))
    }

    @inline(always)
    private mutating func content(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let first = scanner.peek()
        let leaf = steps[index].leaf
        guard first != "n" else {
            scanner.value()
            return cells.null(steps[index], repetition)
        }
        let isNumber = first == "-" || "0"..."9" ~= first
        if isNumber, leaf == Step.skipped, skipShortNumber(steps[index].action) { return }
        switch steps[index].action {
        case .boolean where first == "t" || first == "f":
            scanner.value()
            cells.put(first == "t", leaf, repetition)
        case .long where isNumber:
            guard let number = try DecimalNumber(&scanner).integer else {
                throw .bad("the number is no integer of 64 bits")
            }
            if steps[index].isShort, leaf >= 0, Int32(exactly: number) == nil {
                cells.longLeaf = leaf
            }
            try cells.put(long: number, steps[index], repetition)
        case .double where isNumber:
            let number: DecimalNumber = try DecimalNumber(&scanner)
            let nearest: Double = try number.double(isLossy: &cells.isLossy)
            if steps[index].keepsLongs, number.isIntegerRounded(to: nearest), number.integer != nil
            {
                throw .bad(
                    "a double would round this integer, so its column must be a long again, or have the JSON Schema {} if it has fractions too"
                )
            }
            cells.put(nearest, leaf, repetition)
        case .float where isNumber || first == "\"":
            let number =
                try isNumber
                ? DecimalNumber(&scanner).double(isLossy: &cells.isLossy) : word()
            guard steps[index].isShort else { return cells.put(number, leaf, repetition) }
            if Float(number).isFinite != number.isFinite { cells.isLossy = true }
            cells.put(float: Float(number), steps[index], repetition)
        case .string where first == "\"":
            let text = scanner.string()
            guard scanner.hadEscape else { return copy(text, leaf, repetition, &cells) }
            cells.text.assign(unescaping: scanner.bytes.extracting(text))
            cells.putText(leaf, repetition)
        case .json: copy(scanner.value(), leaf, repetition, &cells)
        case .record where first == "{": try object(index, repetition, &cells)
        case .list where first == "[": try entries(index, until: "]", repetition, &cells)
        case .map where first == "{": try entries(index, until: "}", repetition, &cells)
        default:
            let range = scanner.value()
            try scanner.check()
            guard steps[index].action.isConverted else { throw Self.mismatch(steps[index].action) }
            guard leaf != Step.skipped else { return }
            try cells.convert(json: scanner.bytes.extracting(range), steps[index], repetition)
        }
    }

    /// Takes a number that is too short to exceed its type, without computing it.
    @inline(always) private mutating func skipShortNumber(_ action: Step.Action) -> Bool {
        guard action == .long || action == .double else { return false }
        let start = scanner.position
        var hasFraction = false
        let exponent = scanner.number { hasFraction = $1 }
        // Any integer of 18 digits fits into 64 bits.
        if exponent == 0, scanner.position &- start <= 18, action == .double || !hasFraction {
            return true
        }
        scanner.position = start
        return false
    }

    /// Connect writes the floats that JSON lacks as strings.
    private mutating func word() throws(DataError) -> Double {
        let range = scanner.string()
        let text = scanner.bytes.extracting(range)
        if text.spells("NaN") { return .nan }
        guard text.spells("Infinity") || text.spells("-Infinity") else {
            throw Self.mismatch(.double)
        }
        return text.has("-", at: 0) ? -.infinity : .infinity
    }

    @inline(__always)
    private func copy(_ range: Range<Int>, _ leaf: Int, _ repetition: Int, _ cells: inout Cells) {
        cells.put(scanner.bytes.extracting(range), leaf, repetition)
    }

    @inline(never)
    private mutating func entries(
        _ index: Int, until close: Unicode.Scalar, _ repetition: Int, _ cells: inout Cells
    ) throws(DataError) {
        guard scanner.enter(close == "}" ? "{" : "[") else {
            return cells.empty(steps[index], repetition)
        }
        let firstKey = cells.keys.entries.count
        var done = 0
        repeat {
            let level = done == 0 ? repetition : steps[index].repetition
            try cells.spend(entries: 1, in: steps[index].leaves)
            do {
                if close == "}" {
                    let name = scanner.name()
                    cells.text.assign(unescaping: scanner.bytes.extracting(name))
                    let key = steps[index].parts.lowerBound
                    if steps[key].leaf == Step.noted { try cells.tape.open(key) }
                    cells.putText(steps[key].leaf, level)
                    cells.keys.push(cells.text)
                }
                try value(steps[index].parts.upperBound &- 1, level, &cells)
            } catch {
                throw error.inside(item: done)
            }
            done &+= 1
        } while scanner.hasMore(before: close)
        if close == "}" { try cells.endMap(from: firstKey) }
    }

    /// Fills the columns of an object, whose members may come in any order or not at all.
    ///
    /// Each leaf has a buffer of its own, so the order does not matter. But each field must be filled exactly once, or
    /// later values would land in the wrong rows. A mark for each field finds those that come twice, and those that
    /// need a null.
    @inline(never)
    private mutating func object(_ index: Int, _ repetition: Int, _ cells: inout Cells)
        throws(DataError)
    {
        let parts = steps[index].parts
        let firstMark = cells.marks.count
        let firstExtra = cells.extras.count
        let shift = firstMark &- parts.lowerBound
        for _ in 0...parts.count / 8 { cells.marks.append(0 as UInt64) }
        var expected = parts.lowerBound
        var hasMore = scanner.enter("{")
        while hasMore {
            let isExpected = expected < parts.upperBound && take(nameOf: expected)
            let name = isExpected ? 0..<0 : scanner.name()
            if scanner.failure != nil { try scanner.check() }
            if let part = isExpected ? expected : find(name, among: parts, &cells) {
                do throws(DataError) {
                    guard cells.marks.bytes[at: shift &+ part] == 0 else {
                        throw .bad("the member comes twice")
                    }
                    cells.marks.overwrite(at: shift &+ part, with: 1 as UInt8)
                    try value(part, repetition, &cells)
                } catch {
                    throw error.inside(field: texts.extracting(steps[part].name))
                }
                expected = part &+ 1
            } else {
                try extra(name, of: parts, isFirst: cells.extras.count == firstExtra, &cells)
            }
            hasMore = scanner.hasMore(before: "}")
        }
        if cells.extras.count > firstExtra {
            let extra = parts.upperBound - 1
            cells.extras.append(UInt8(ascii: "}"))
            cells.rows.append(
                cells.extras, from: firstExtra, to: steps[extra].leaf,
                repetition: repetition)
            cells.extras.truncate(to: firstExtra)
            cells.marks.overwrite(at: shift + extra, with: 1 as UInt8)
        }
        for part in parts where cells.marks.bytes[at: shift &+ part] == 0 {
            cells.null(steps[part], repetition)
        }
        cells.marks.truncate(to: firstMark)
        cells.end(index, of: steps, repetition)
    }

    /// Keeps a member that the schema does not declare, as it is written.
    @inline(never)
    private mutating func extra(
        _ name: Range<Int>, of parts: Range<Int>, isFirst: Bool, _ cells: inout Cells
    ) throws(DataError) {
        guard steps[parts.upperBound - 1].action == .extra else {
            throw DataError("the schema allows no such member")
                .inside(field: scanner.bytes.extracting(name))
        }
        let end = scanner.value().upperBound
        guard steps[parts.upperBound - 1].leaf >= 0 else { return }
        cells.extras.append(UInt8(ascii: isFirst ? "{" : ","))
        cells.extras.append(scanner.bytes.extracting(name.lowerBound - 1..<end))
    }

    /// Consumes a step's name and the colon if they come next; members mostly come in the order of the schema.
    @inline(always) private mutating func take(nameOf part: Int) -> Bool {
        guard steps[part].hasPlainName, scanner.peek() == "\"" else { return false }
        let name = steps[part].name
        let start = scanner.position &+ 1
        let end = start &+ name.upperBound &- name.lowerBound
        guard scanner.bytes.has("\"", at: end), scanner.bytes.has(":", at: end &+ 1),
            scanner.bytes.has(at: start..<end, name, of: texts)
        else { return false }
        scanner.position = end &+ 2
        return true
    }

    /// The step of the member whose name was scanned last.
    @inline(__always)
    private func find(_ name: Range<Int>, among parts: Range<Int>, _ cells: inout Cells) -> Int? {
        guard scanner.hadEscape else { return search(scanner.bytes.extracting(name), among: parts) }
        cells.text.assign(unescaping: scanner.bytes.extracting(name))
        return search(cells.text.bytes, among: parts)
    }

    private func search(_ name: RawSpan, among parts: Range<Int>) -> Int? {
        // A closure for `partitionPoint` would capture spans; see `Span<Step>.find(_:among:)`.
        var low = parts.lowerBound
        var high = parts.upperBound
        while low < high {
            let middle = (low + high) / 2
            let part = steps[middle].ranked
            let order = name.compare(texts.extracting(steps[part].name))
            // A member that is declared as `__extra` is ranked before the step for the undeclared.
            if order == 0, steps[part].action != .extra { return part }
            if order > 0 { low = middle + 1 } else { high = middle }
        }
        return nil
    }

    @inline(never) private static func mismatch(_ action: Step.Action) -> DataError {
        switch action {
        case .boolean: DataError("it is not a boolean")
        case .long: DataError("it is not an integer")
        case .double, .float: DataError("it is not a number")
        case .string: DataError("it is not a string")
        case .list: DataError("it is not an array")
        default: DataError("it is not an object")
        }
    }
}
