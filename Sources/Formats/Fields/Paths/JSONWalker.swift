import Bytes
import Encoding

/// Follows paths through JSON text, without building a tree.
///
/// One pass validates a whole text and notes where the topmost member of every path is, so each path
/// then scans only its own member. If a name is repeated, its last value counts.
final class JSONWalker {
    private let paths: PathList
    /// For each path, the range of the value from which it goes on, and the position there.
    private var starts: Stack<Start> = Stack()
    /// For each position in the paths, the `head` of the name that it asks for.
    private var heads: Stack<UInt64> = Stack()
    /// The `bit` of each wanted topmost name, so that most members need no comparison.
    private var names: UInt64 = 0
    /// Nil before the pass.
    private var isValid: Bool?
    private var buffer: ByteBuffer = ByteBuffer()

    private struct Start {
        var value: (start: Int, end: Int) = (0, 0)
        var position: Int = -1
    }

    init(_ paths: PathList) {
        self.paths = paths
        for position in paths.entries.indices {
            heads.append(.max)
            guard let name = paths.name(at: position) else { continue }
            heads[position] = Self.head(of: name.indices, in: unsafe name.span.bytes)
        }
        for start in paths.starts {
            starts.append(Start())
            names |= Self.bit(of: heads[start])
        }
    }

    var byteCount: Int { buffer.capacity }

    func beginText() { isValid = nil }

    /// Whether the whole text is valid.
    @inline(__always) func isJSON(_ text: RawSpan) -> Bool {
        if isValid == nil { isValid = pass(over: text) }
        return isValid == true
    }

    /// Whether `body` holds for a value of a path in the whole text, which has none unless it is JSON.
    func any(path: Int, in text: RawSpan, _ body: (FieldValue) -> Bool) -> Bool {
        guard isJSON(text) else { return false }
        let start = starts[path]
        guard start.position >= 0 else { return false }
        return any(start.position, in: text.extracting(start.value.start..<start.value.end), body)
    }

    /// Whether `body` holds for a value of a path from a position on, in one valid value without white space around it.
    func any(_ position: Int, in json: RawSpan, _ body: (FieldValue) -> Bool) -> Bool {
        if paths.isEnd(position), !json.has("[", at: 0) || !paths.entersArrays {
            return body(FieldValue(json: json))
        }
        var scanner = JSONScanner(json)
        return any(position, in: json, &scanner, isLast: true, body)
    }

    /// Whether `body` holds inside the scanner's next value, which it consumes unless the result is true or the value `isLast`.
    private func any(
        _ position: Int, in json: RawSpan, _ scanner: inout JSONScanner, isLast: Bool = false,
        _ body: (FieldValue) -> Bool
    ) -> Bool {
        let first = scanner.peek()
        if first == "[", let (wanted, next) = paths.element(at: position) {
            guard scanner.enter("[") else { return false }
            var index = 0
            repeat {
                if wanted ?? index != index {
                    scanner.value()
                } else if any(next, in: json, &scanner, body) {
                    return true
                }
                index += 1
            } while (!isLast || index <= wanted ?? .max) && scanner.hasMore(before: "]")
            return false
        }
        guard first == "{", !paths.isEnd(position) else {
            let value = scanner.value()
            guard paths.isEnd(position) else { return false }
            return body(FieldValue(json: json.extracting(value)))
        }
        guard scanner.enter("{") else { return false }
        var found: Range<Int>?
        repeat {
            let name = scanner.name()
            let fits = asks(for: name, in: json, isEscaped: scanner.hadEscape, at: position)
            let value = scanner.value()
            if fits { found = value }
        } while scanner.hasMore(before: "}")
        guard let found else { return false }
        return any(position + 1, in: json.extracting(found), body)
    }

    /// Shows a value as it is, or a string as its characters.
    func test(_ json: RawSpan, as form: FieldValue.Form, _ body: (RawSpan) -> Bool) -> Bool {
        guard form != .json, json.has("\"", at: 0) else { return body(json) }
        let text = json.extracting(1..<json.byteCount - 1)
        guard text.contains("\\") else { return body(text) }
        buffer.assign(unescaping: text)
        return buffer.test(0..<buffer.count, body)
    }

    /// Shows an array or an object without its white space.
    func test(compacting json: RawSpan, _ body: (RawSpan) -> Bool) -> Bool {
        var scanner = JSONScanner(json)
        buffer.removeAll()
        while !scanner.isAtEnd() {
            let start = scanner.position
            if scanner.peek() == "\"" { scanner.value() } else { scanner.position += 1 }
            buffer.append(json.extracting(start..<scanner.position))
        }
        return buffer.test(0..<buffer.count, body)
    }

    private func pass(over text: RawSpan) -> Bool {
        for path in 0..<starts.count { starts[path] = Start() }
        var scanner = JSONScanner(text)
        let isObject = scanner.peek() == "{"
        let first = scanner.position
        if !isObject {
            scanner.value()
        } else if scanner.enter("{") {
            repeat {
                let name = scanner.name()
                let isEscaped = scanner.hadEscape
                let value = scanner.value()
                guard isEscaped || names & Self.bit(of: Self.head(of: name, in: text)) != 0 else {
                    continue
                }
                note(name, in: text, isEscaped: isEscaped, at: value)
            } while scanner.hasMore(before: "}")
        }
        let whole = (first, scanner.position)
        for path in 0..<starts.count where !isObject || paths.isEnd(paths.starts[path]) {
            starts[path] = Start(value: whole, position: paths.starts[path])
        }
        return scanner.finish()
    }

    /// The first seven bytes of a name and its length, which are all of a short name.
    @inline(always) private static func head(of name: Range<Int>, in text: RawSpan) -> UInt64 {
        let count = UInt64(truncatingIfNeeded: name.upperBound &- name.lowerBound)
        let mask: UInt64 = 1 &<< (8 &* min(count, 7)) &- 1
        return text.word(at: name.lowerBound) & mask | min(count, 255) &<< 56
    }

    /// One of 64 bits, by a hash.
    @inline(always) private static func bit(of head: UInt64) -> UInt64 {
        1 &<< ((head &* 0x9E37_79B9_7F4A_7C15) &>> 58)
    }

    private func note(_ name: Range<Int>, in text: RawSpan, isEscaped: Bool, at value: Range<Int>) {
        for path in 0..<starts.count
        where asks(for: name, in: text, isEscaped: isEscaped, at: paths.starts[path]) {
            starts[path] = Start(
                value: (value.lowerBound, value.upperBound), position: paths.starts[path] + 1)
        }
    }

    @inline(__always)
    private func asks(for name: Range<Int>, in text: RawSpan, isEscaped: Bool, at position: Int)
        -> Bool
    {
        if isEscaped { return asks(forEscaped: text.extracting(name), at: position) }
        guard Self.head(of: name, in: text) == heads[position] else { return false }
        return name.count < 8 ? true : paths.asks(for: text.extracting(name), at: position)
    }

    @inline(never) private func asks(forEscaped name: RawSpan, at position: Int) -> Bool {
        buffer.assign(unescaping: name)
        return buffer.test(0..<buffer.count) { paths.asks(for: $0, at: position) }
    }
}

extension ByteBuffer {
    /// Shows some of the bytes, because a span of a class's property cannot be kept.
    @inline(__always) func test(_ range: Range<Int>, _ body: (RawSpan) -> Bool) -> Bool {
        body(bytes.extracting(range))
    }
}
