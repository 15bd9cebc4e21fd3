package import Bytes
package import Encoding
import KafkaProtocol
package import SchemaCore

/// The encoded values of one row, as ranges of bytes that it owns.
///
/// The cells of an Avro record are its fields. Those of an object in JSON are its members, with the white space around
/// them. A cell is changed by appending its new bytes, and a row keeps its memory, so reusing one allocates nothing.
package struct Row: ~Copyable {
    private typealias Word = Tape.Word

    private struct Cell {
        var value: Word = Word()
        /// The name without escapes.
        var name: Word = Word()
        /// The name as it is spelled, with the colon.
        var label: Word = Word()
        /// The comma before it with its white space; empty for a plain comma.
        var separator: Word = Word()
        var isPresent: Bool = false
    }

    private var bytes: ByteBuffer = ByteBuffer()
    private var cells: Stack<Cell> = Stack()
    /// What precedes the first member of a text that was split, and what follows the last.
    private var margins: (head: Word, tail: Word)?

    package init() {}

    /// The number of cells, with the missing ones.
    package var count: Int { cells.count }

    /// Leaves so many missing cells.
    package mutating func removeAll(cells count: Int = 0) {
        bytes.removeAll()
        cells.truncate(to: 0)
        margins = nil
        for _ in 0..<count { cells.append(Cell()) }
    }

    /// False for a missing cell, and for one beyond the last.
    package func has(_ cell: Int) -> Bool { cell < cells.count && cells[cell].isPresent }

    /// The payload of a field with the branch of its union, or the text of a member's value.
    package subscript(cell: Int) -> RawSpan {
        @_lifetime(borrow self) get { bytes.bytes.extracting(cells[cell].value.range) }
    }

    /// Gives a cell a copy of a value.
    package mutating func set(_ cell: Int, to value: RawSpan) {
        cells[cell].value = copy(value)
        cells[cell].isPresent = true
    }

    /// Gives a cell the bytes that `body` appends.
    @inline(__always)
    package mutating func set(_ cell: Int, by body: (inout ByteBuffer) throws(DataError) -> Void)
        throws(DataError)
    {
        let start: Int = bytes.count
        try body(&bytes)
        cells[cell].value = Word(start..<bytes.count)
        cells[cell].isPresent = true
    }

    /// Makes a cell missing; the others keep their positions.
    package mutating func remove(_ cell: Int) { cells[cell].isPresent = false }

    @inline(__always) private mutating func copy(_ text: RawSpan) -> Word {
        bytes.append(text)
        return Word(bytes.count - text.byteCount..<bytes.count)
    }
}

// MARK: - Objects in JSON

extension Row {
    /// Takes the members of an object; false if the text is anything else.
    package mutating func split(json text: RawSpan, maxDepth: Int = JSONScanner.maxRecordDepth)
        -> Bool
    {
        removeAll()
        bytes.append(text)
        var scanner: JSONScanner = JSONScanner(text, maxDepth: maxDepth)
        guard scanner.peek() == "{" else { return false }
        var headEnd: Int = scanner.position + 1
        var end: Int = headEnd
        var hasMore: Bool = scanner.enter("{")
        while hasMore {
            let name: Range<Int> = scanner.name()
            let isEscaped: Bool = scanner.hadEscape
            let value: Range<Int> = scanner.value()
            guard scanner.failure == nil else { return false }
            let start: Int = name.lowerBound - 1
            if count == 0 { (headEnd, end) = (start, start) }
            cells.append(
                Cell(
                    value: Word(value),
                    name: isEscaped ? copy(unescaping: text.extracting(name)) : Word(name),
                    label: Word(start..<value.lowerBound), separator: Word(end..<start),
                    isPresent: true))
            end = value.upperBound
            hasMore = scanner.hasMore(before: "}")
        }
        margins = (Word(0..<headEnd), Word(end..<text.byteCount))
        return scanner.finish()
    }

    @inline(never) private mutating func copy(unescaping text: RawSpan) -> Word {
        let start: Int = bytes.count
        bytes.append(unescaping: text)
        return Word(start..<bytes.count)
    }

    /// The name of a member, without escapes.
    @_lifetime(borrow self) package func name(of cell: Int) -> RawSpan {
        bytes.bytes.extracting(cells[cell].name.range)
    }

    /// Appends the name of a member as it is spelled, with the colon.
    package func write(labelOf cell: Int, to out: inout ByteBuffer, isCompact: Bool = false) {
        let label: RawSpan = bytes.bytes.extracting(cells[cell].label.range)
        guard isCompact else { return out.append(label) }
        var end: Int = label.byteCount - 1
        while !label.has("\"", at: end - 1) { end -= 1 }
        out.append(label.extracting(first: end))
        out.append(UInt8(ascii: ":"))
    }

    /// Whether a member is null.
    package func isNull(_ cell: Int) -> Bool { self[cell].has("n", at: 0) }

    /// Finds a member, going backwards from the last one, or from the one before `end` and around.
    package func cell(named wanted: RawSpan, before end: Int = 0) -> Int? {
        var cell: Int = end
        for _ in 0..<count {
            cell = (cell == 0 ? count : cell) - 1
            if bytes.bytes.has(at: cells[cell].name.range, 0..<wanted.byteCount, of: wanted),
                cells[cell].isPresent
            {
                return cell
            }
        }
        return nil
    }

    /// Finds the last of the members that has the first of some names.
    package func cell(namedAs names: borrowing Row) -> Int? {
        for name in 0..<names.count {
            if let cell = cell(named: names.name(of: name)) { return cell }
        }
        return nil
    }

    /// Adds a member, whose `label` is its name in quotation marks with the colon.
    package mutating func append(label: RawSpan, name: RawSpan, value: RawSpan) {
        cells.append(
            Cell(value: copy(value), name: copy(name), label: copy(label), isPresent: true))
    }

    /// Adds a member of another row.
    package mutating func append(_ cell: Int, of other: borrowing Row) {
        append(
            label: other.bytes.bytes.extracting(other.cells[cell].label.range),
            name: other.name(of: cell), value: other[cell])
    }

    /// Appends the object without its missing members; if it `isCompact`, only its values keep their white space.
    package func write(json out: inout ByteBuffer, isCompact: Bool = false) {
        func write(_ word: Word?, or plain: Unicode.Scalar, _ out: inout ByteBuffer) {
            guard !isCompact, let range = word?.range, !range.isEmpty else {
                return out.append(UInt8(ascii: plain))
            }
            out.append(bytes.bytes.extracting(range))
        }
        write(margins?.head, or: "{", &out)
        var isFirst: Bool = true
        for cell in 0..<count where has(cell) {
            if !exchange(&isFirst, with: false) { write(cells[cell].separator, or: ",", &out) }
            self.write(labelOf: cell, to: &out, isCompact: isCompact)
            out.append(self[cell])
        }
        write(margins?.tail, or: "}", &out)
    }
}

// MARK: - Members as trees

extension Row {
    /// Creates an object whose members are null.
    package init(names: [String]) {
        self.init()
        for name in names { append(name, JSON.null.bytes) }
    }

    /// Adds a member with the text of a value.
    package mutating func append(_ name: String, _ value: [UInt8]) {
        let label: [UInt8] = JSON.string(name).bytes + ":".utf8
        let plain: [UInt8] = Array(name.utf8)
        unsafe append(label: label.span.bytes, name: plain.span.bytes, value: value.span.bytes)
    }

    /// The text of a member's value; nil removes the member, and a new one comes last.
    package subscript(name: String) -> [UInt8]? {
        get { cell(named: unsafe name.utf8Span.span.bytes).map { self[$0].array } }
        set {
            while let cell = cell(named: unsafe name.utf8Span.span.bytes) {
                if let newValue { return set(cell, to: unsafe newValue.span.bytes) }
                remove(cell)
            }
            if let newValue { append(name, newValue) }
        }
    }

    /// The text of the object.
    package var text: [UInt8] { ByteBuffer.collect { write(json: &$0) } }

    /// Builds the tree of a member.
    package func member(_ cell: Int) -> (name: String, value: JSON) {
        (name(of: cell).string, (try? JSON.read(self[cell].array, numbers: .exact)) ?? .null)
    }

    /// Builds the trees of all members.
    package var members: [(String, JSON)] { (0..<count).filter { has($0) }.map { member($0) } }
}

extension JSON {
    /// Its text as a record has it.
    package var bytes: [UInt8] { Array(text(escaping: .minimal).utf8) }
}

extension ByteBuffer {
    /// Returns the bytes that `body` appends to an empty buffer.
    package static func collect(_ body: (inout ByteBuffer) throws -> Void) rethrows -> [UInt8] {
        var buffer: ByteBuffer = ByteBuffer()
        try body(&buffer)
        return buffer.bytes.array
    }
}
