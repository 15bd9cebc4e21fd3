/// The filter of records: a subject is the index of a path, and a constant has the type that its spelling shows.
struct RecordDialect: FilterParser {
    var reader: FilterReader
    let time: (String) -> Int64?
    private(set) var paths: [FieldPath] = []

    static let equatesNull: Bool = true
    static let allowsNotAsName: Bool = false

    func presence(of path: Int) -> Condition { .field(path, .present) }

    func ordering(of path: Int, in orders: ClosedRange<Int>, _ literals: [Literal]) -> Condition {
        .field(path, .order(orders, literals))
    }

    mutating func readSubject() throws -> Int {
        guard paths.count < FilterReader.maxFields else {
            throw reader.error("a filter has at most \(FilterReader.maxFields) conditions")
        }
        paths.append(try FieldPath(from: &reader))
        return paths.count - 1
    }

    mutating func readOwnTest(of path: Int) throws -> Condition {
        let tests: [(String, ([UInt8]) -> TextPattern?)] = [
            ("contains", { TextPattern(containing: $0) }), ("like", TextPattern.init(like:)),
            ("matches", TextPattern.init(expression:)),
        ]
        for (word, compile) in tests where reader.take(word) {
            return .field(path, .pattern(try reader.pattern(compile)))
        }
        throw reader.expected("a comparison, such as =, >, in, contains or is null")
    }

    mutating func readConstant(for path: Int) throws -> Literal {
        let start = reader.position
        if let number = reader.number() { return number }
        for word in ["true", "false"] where reader.take(word) {
            return Literal(text: Array(word.utf8), time: time)
        }
        guard let text = try reader.quoted() else {
            throw reader.expected("a number, a text in quotes, true or false")
        }
        guard paths[path].root == .timestamp else { return Literal(text: text, time: time) }
        guard let milliseconds = time(String(decoding: text, as: UTF8.self)),
            let number = Literal(number: Array(String(milliseconds).utf8))
        else { throw reader.error("expected a time, such as '2026-12-01T10:00Z'", at: start) }
        return number
    }
}
