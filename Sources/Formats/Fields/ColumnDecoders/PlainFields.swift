import Encoding
import Parquet

/// Decodes the commonest fields of an Avro record in one loop without calls or errors, whose state stays in registers.
///
/// It stops before any other field, and before a value that is damaged or unusual. ``AvroColumnDecoder`` decodes that one, so
/// only that type decides what is wrong.
struct PlainFields: ~Escapable {
    private let bytes: RawSpan
    private let steps: Span<Step>
    private let texts: RawSpan

    @inline(always) @_lifetime(copy bytes, copy steps, copy texts)
    init(_ bytes: RawSpan, steps: Span<Step>, texts: RawSpan) {
        self.bytes = bytes
        self.steps = steps
        self.texts = texts
    }

    /// Returns the first of the fields that it has not decoded, and moves `position` to its value.
    @inline(always)
    func fill(_ fields: Range<Int>, at position: inout Int, _ repetition: Int, _ cells: inout Cells)
        -> Int
    {
        guard bytes.byteCount >= 8, fields.lowerBound < fields.upperBound,
            steps[fields.lowerBound].isPlain
        else {
            return fields.lowerBound
        }
        return run(fields, at: &position, repetition, &cells)
    }

    @inline(never)
    private func run(
        _ fields: Range<Int>, at position: inout Int, _ repetition: Int, _ cells: inout Cells
    ) -> Int {
        var index: Int = fields.lowerBound
        var start: Int = position
        while index < fields.upperBound, steps[index].isPlain,
            let end = value(index, at: start, repetition, &cells)
        {
            start = end
            index &+= 1
        }
        position = start
        return index
    }

    /// Returns where the value ends; nil if it has changed nothing.
    @inline(always)
    private func value(_ index: Int, at first: Int, _ repetition: Int, _ cells: inout Cells) -> Int?
    {
        let (action, leaf): (Step.Action, Int) = (steps[index].action, steps[index].leaf)
        var start: Int = first
        if steps[index].branches >= 0 {
            guard let (branch, end) = long(at: start), branch >= 0, branch < steps[index].branches
            else { return nil }
            guard branch != steps[index].nullBranch else {
                cells.null(steps[index], repetition)
                return end
            }
            start = end
        }
        guard action != .double else {
            guard start <= bytes.byteCount &- 8 else { return nil }
            if leaf >= 0 {
                cells.rows.append(
                    Double(bitPattern: bytes.word(at: start)), to: leaf, repetition: repetition)
            }
            return start &+ 8
        }
        guard let (number, end) = long(at: start) else { return nil }
        if action == .string {
            guard number >= 0, number <= bytes.byteCount &- end else { return nil }
            let text: RawSpan = unsafe bytes.extracting(
                unchecked: Range(uncheckedBounds: (end, end &+ number)))
            guard text.isShortASCII || text.isUTF8 else { return nil }
            if leaf >= 0 { cells.rows.append(text, to: leaf, repetition: repetition) }
            return end &+ number
        }
        if action == .long || action == .int && Int32(exactly: number) != nil {
            if leaf >= 0 { cells.rows.append(Int64(number), to: leaf, repetition: repetition) }
        } else if action == .milliseconds, number.magnitude < 1 << 52 {
            if leaf >= 0 {
                cells.rows.append(Int64(number) &* 1_000, to: leaf, repetition: repetition)
            }
        } else if action == .boolean, end == start &+ 1, number == 0 || number == -1 {
            // The byte 1 is the varint -1.
            if leaf >= 0 { cells.rows.append(number != 0, to: leaf, repetition: repetition) }
        } else if action == .symbol, number >= 0, number < steps[index].parts.count {
            let name: RawSpan = texts.extracting(
                steps[steps[index].parts.lowerBound &+ number].name)
            guard cells.afford(name.byteCount) else { return nil }
            if leaf >= 0 { cells.rows.append(name, to: leaf, repetition: repetition) }
        } else {
            return nil
        }
        return end
    }

    /// Reads a zigzag varint of up to eight bytes.
    @inline(always) private func long(at start: Int) -> (number: Int, end: Int)? {
        let left: Int = bytes.byteCount &- start
        guard left > 0 else { return nil }
        // Near the end, the last eight bytes are loaded, and zeros follow them.
        let behind: Int = max(8 &- left, 0)
        var word: UInt64 =
            unsafe bytes.unsafeLoadUnaligned(
                fromUncheckedByteOffset: start &- behind, as: UInt64.self
            ).littleEndian &>> (8 &* behind)
        var count: Int = 1
        if word & 0x80 == 0 {
            word &= 0x7f
        } else {
            let ends: UInt64 = ~word & 0x8080_8080_8080_8080
            count = ends.trailingZeroBitCount / 8 &+ 1
            guard count <= min(left, 8) else { return nil }
            word &= ends ^ (ends &- 1)
            word = word & 0x007f_007f_007f_007f | (word & 0x7f00_7f00_7f00_7f00) &>> 1
            word = word & 0x0000_3fff_0000_3fff | (word & 0x3fff_0000_3fff_0000) &>> 2
            word = word & 0x0fff_ffff | (word &>> 32) &<< 28
        }
        return (Int(truncatingIfNeeded: (word &>> 1) ^ (0 &- (word & 1))), start &+ count)
    }
}
