package import Encoding

/// A tree takes up to twenty times the memory of its text, so commands count the values of their input before they build one.
extension JSONScanner {
    /// Consumes what `tree` would, and returns how many texts, numbers, words, arrays and objects that has.
    package mutating func countValues() -> Int {
        var count: Int = 1
        switch peek() {
        case "{":
            guard enter("{") else { break }
            repeat {
                _ = name()
                count += countValues()
            } while hasMore(before: "}")
        case "[":
            guard enter("[") else { break }
            repeat { count += countValues() } while hasMore(before: "]")
        case "\"": value()
        default: _ = tree(.rounded)
        }
        return count
    }

    /// Consumes a value, and builds it unless it has more bytes or values than this.
    package mutating func tree(maxBytes: Int = .max, maxValues: Int = .max) -> JSON? {
        _ = peek()
        var builder: JSONScanner = self
        let count: Int = countValues()
        guard failure == nil, count <= maxValues, position - builder.position <= maxBytes
        else { return nil }
        return builder.tree(.rounded)
    }
}

extension JSON {
    /// The most values that a command takes in a cluster file, a schema, or an entry of an export.
    package static let maxValues: Int = 500_000

    /// Returns how many values a text has before its end or its first mistake.
    package static func countValues(in text: RawSpan) -> Int {
        var scanner: JSONScanner = JSONScanner(text, maxDepth: maxDepth)
        return scanner.countValues()
    }
}
