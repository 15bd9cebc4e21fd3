import Bytes
import Encoding
package import Parquet
import SchemaCore

/// The row that is being filled, and the scratch buffers of the column decoders.
///
/// A *column decoder* decodes a payload of one format into the row's cells. The buffers are reused from row to
/// row, so that they allocate only to grow.
package struct Cells: ~Copyable {
    package var rows: RowGroup
    var tape: Tape = Tape()
    /// For the text of one cell.
    var text: ByteBuffer = ByteBuffer()
    var json: JSONWriter = JSONWriter()
    /// The keys of the maps that are open.
    var keys: KeyStack = KeyStack()
    /// The fields of the Protobuf messages that are open.
    var fields: FieldStack = FieldStack()
    /// One byte for each field of the JSON objects being decoded, which says whether the field has been seen.
    var marks: ByteBuffer = ByteBuffer()
    /// The undeclared members of the JSON objects that are open.
    var extras: ByteBuffer = ByteBuffer()
    var variant: VariantEncoder = VariantEncoder()
    /// Whether the cells hold less than the payload, so that its bytes must be kept.
    package internal(set) var isLossy: Bool = false
    /// A leaf that has got null for a value that is malformed or out of range; whoever reads this clears it.
    package var unfitLeaf: Int?
    /// A leaf that its JSON Schema gives 32 bits, and that has got a longer number; only writers refuse that.
    package var longLeaf: Int?
    var hasUnknownFields: Bool = false
    /// Whether values pass that their format allows and no column could hold, as they do for paths.
    var isLenient: Bool = false
    /// Whether a change event has had a row.
    var hasRow: Bool = false
    /// The bytes that the payload's cells may still take, beside those that are copied from it.
    private(set) var budget: Int = 0

    package init(fields: [Field]) { rows = RowGroup(fields: fields) }

    /// About the memory of the buffers that grow with a payload.
    var scratchByteCount: Int {
        tape.nodes.byteCount + tape.bytes.capacity + fields.values.byteCount + text.capacity
            + extras.capacity + json.count
    }

    /// Starts a payload, and clears any state that a failed payload has left.
    @inline(__always) mutating func begin(payloadOf byteCount: Int) {
        isLossy = false
        budget = 16 << 20 &+ 4 &* byteCount
        hasUnknownFields = false
        hasRow = false
        tape.begin(maxCount: budget / 8)
        keys.removeAll()
        fields.removeAll()
        marks.removeAll()
        extras.removeAll()
    }

    /// Charges output to the budget, because a few bytes can expand to millions of nulls or symbols.
    @inline(__always) mutating func spend(_ byteCount: Int) throws(DataError) {
        guard afford(byteCount) else { throw .bad("its cells would take too much memory") }
    }

    /// Charges output to the budget, and returns false if that is too small.
    @inline(__always) mutating func afford(_ byteCount: Int) -> Bool {
        guard byteCount <= budget else { return false }
        budget &-= byteCount
        return true
    }

    /// Charges the entries of a list or a map to the budget, at 8 bytes for each leaf of each entry.
    @inline(__always) mutating func spend(entries count: Int, in leaves: Range<Int>)
        throws(DataError)
    {
        // The count comes from the payload. The cap exceeds any budget, and keeps the product from wrapping.
        try spend(min(count, 1 << 40) &* 8 &* (leaves.upperBound &- leaves.lowerBound))
    }

    @inline(__always) mutating func null(_ step: Step, _ repetition: Int) {
        guard step.leaf >= 0 else { return }
        rows.appendNull(to: step.leaves, repetition: repetition, definition: step.definition)
    }

    /// Ends the map whose keys begin at `first`.
    mutating func endMap(from first: Int) throws(DataError) {
        if !isLenient { try keys.sort(from: first) }
        keys.remove(from: first)
    }

    /// A list or a map without entries.
    @inline(__always) mutating func empty(_ step: Step, _ repetition: Int) {
        guard step.leaf >= 0 else { return }
        rows.appendNull(to: step.leaves, repetition: repetition, definition: step.definition &+ 1)
    }

    /// Ends a record, with nulls for the columns that its schema lacks.
    @inline(__always) mutating func end(_ record: Int, of steps: Span<Step>, _ repetition: Int) {
        if steps[record].isRow { hasRow = true }
        for index in steps[record].absent { null(steps[index], repetition) }
    }

    @inline(__always) mutating func string(_ bytes: RawSpan, _ leaf: Int, _ repetition: Int)
        throws(DataError)
    {
        guard bytes.isShortASCII || bytes.isUTF8 else { throw .bad("the string is not UTF-8") }
        put(bytes, leaf, repetition)
    }

    @inline(__always) mutating func symbol(_ text: RawSpan, _ leaf: Int, _ repetition: Int)
        throws(DataError)
    {
        try spend(text.byteCount)
        put(text, leaf, repetition)
    }

    /// Moves what `json` has into a cell, without the quotation marks around it if `isBare`.
    mutating func takeJSON(isBare: Bool = false, _ leaf: Int, _ repetition: Int) throws(DataError) {
        try spend(json.count)
        let margin = isBare && json.last == UInt8(ascii: "\"") ? 1 : 0
        Self.put(json, margin: margin, leaf, repetition, &rows, &tape)
    }
}

// A value goes to its leaf of the row, to the node that the tape has opened last, or nowhere.
extension Cells {
    @inline(__always) mutating func put(_ value: Bool, _ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(value, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(value ? 1 : 0) }
    }

    @inline(__always) mutating func put(_ value: Int32, _ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(value, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(UInt64(truncatingIfNeeded: value)) }
    }

    @inline(__always) mutating func put(_ value: Int64, _ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(value, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(UInt64(bitPattern: value)) }
    }

    @inline(__always) mutating func put(_ value: Double, _ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(value, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(value.bitPattern) }
    }

    @inline(__always) mutating func put(_ value: RawSpan, _ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(value, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(value) }
    }

    @inline(__always) mutating func put(float value: Float, _ step: Step, _ repetition: Int) {
        guard step.leaf >= 0, step.kind == .float else {
            return put(Double(value), step.leaf, repetition)
        }
        rows.append(value, to: step.leaf, repetition: repetition)
    }

    @inline(__always) mutating func put(long value: Int64, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        guard let wider = step.wider else { return put(value, step.leaf, repetition) }
        try put(Int128(value), scale: 0, as: wider, step.leaf, repetition)
    }

    /// Puts the digits of a decimal with the step's scale.
    @inline(__always) mutating func put(decimal: Int128, _ step: Step, _ repetition: Int)
        throws(DataError)
    {
        guard let wider = step.wider else { return put(decimal: decimal, step.leaf, repetition) }
        try put(decimal, scale: step.digits.scale, as: wider, step.leaf, repetition)
    }

    @inline(never) private mutating func put(
        _ digits: Int128, scale: Int, as wider: WiderNumber, _ leaf: Int, _ repetition: Int
    ) throws(DataError) {
        switch wider.value(of: digits, scale: scale) {
        case .floating(let number)?: put(number, leaf, repetition)
        case .integer(let digits)?: put(decimal: digits, leaf, repetition)
        default: throw .bad("the number has more digits than the type of its column keeps")
        }
    }

    private mutating func put(decimal: Int128, _ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(decimal: decimal, to: leaf, repetition: repetition) }
        guard leaf == Step.noted else { return }
        tape.bytes.append(decimal)
        tape.last.cell = Tape.Word(tape.bytes.count - 16..<tape.bytes.count)
    }

    /// Puts what `text` has.
    mutating func putText(_ leaf: Int, _ repetition: Int) {
        if leaf >= 0 { return rows.append(text, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(text) }
    }

    private static func put(
        _ json: borrowing JSONWriter, margin: Int, _ leaf: Int, _ repetition: Int,
        _ rows: inout RowGroup, _ tape: inout Tape
    ) {
        let text = json.bytes.extracting(margin..<json.count - margin)
        if leaf >= 0 { return rows.append(text, to: leaf, repetition: repetition) }
        if leaf == Step.noted { tape.put(text) }
    }
}

// These take whole buffers, because a span of one property of `Cells` would borrow all its properties.
extension RowGroup {
    mutating func append(
        _ buffer: borrowing ByteBuffer, from start: Int = 0, to leaf: Int, repetition: Int = 0
    ) {
        append(buffer.bytes.extracting(droppingFirst: start), to: leaf, repetition: repetition)
    }
}

extension Tape {
    fileprivate mutating func put(_ buffer: borrowing ByteBuffer) { put(buffer.bytes) }
}

extension RawSpan {
    /// Whether it is ASCII of 4 to 16 bytes, as most cells are; two overlapping loads tell that without a loop.
    @inline(always) var isShortASCII: Bool {
        guard byteCount >= 4, byteCount <= 16 else { return false }
        guard byteCount >= 8 else {
            let last: UInt32 = littleEndian(UInt32.self, at: byteCount &- 4)
            return (littleEndian(UInt32.self, at: 0) | last) & 0x8080_8080 == 0
        }
        return (word(at: 0) | word(at: byteCount &- 8)) & 0x8080_8080_8080_8080 == 0
    }
}

extension DataError {
    @inline(never) static func bad(_ reason: StaticString) -> DataError {
        DataError(reason.description)
    }

    /// Returns the error with the name of an enclosing field prepended to its path.
    @inline(never) func inside(field name: RawSpan) -> DataError {
        inside(field: name.extracting(first: 200).string)
    }
}
