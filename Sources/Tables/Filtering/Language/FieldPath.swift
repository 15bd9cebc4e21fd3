package import Fields

/// The part of a record in which a field lies.
package enum FieldRoot: String, Sendable {
    case key, value, headers, partition, offset, timestamp
}

/// The way to a field, such as `items[*].sku`.
package struct FieldPath {
    package let root: FieldRoot
    package var steps: [PathStep] = []

    /// The root and the names of the members, as a mask spells them.
    package var names: [String] {
        steps.reduce(into: [root.rawValue]) { names, step in
            guard case .member(let name) = step else { return }
            names += name.split(separator: UInt8(ascii: ".")).map {
                String(decoding: $0, as: UTF8.self)
            }
        }
    }

    private static let reserved: [String] = [
        "and", "or", "not", "in", "is", "null", "true", "false",
    ]

    init(from reader: inout FilterReader) throws(FilterError) {
        let start = reader.position
        let word = reader.nextWord
        guard !Self.reserved.contains(word.lowercased()), word.first?.isNumber != true else {
            throw reader.expected("a field")
        }
        let first = try reader.name()
        root = FieldRoot(rawValue: word) ?? .value
        if word != root.rawValue { steps = [.member(first)] }
        while let step = try Self.step(from: &reader) { steps.append(step) }
        guard steps.count <= FilterReader.maxDepth else {
            throw reader.error("a field has at most \(FilterReader.maxDepth) levels", at: start)
        }
        switch root {
        case .headers:
            if steps.count == 1, case .member = steps[0] { break }
            throw reader.error("name one header, as in headers.\"trace.id\"", at: start)
        case .key, .value: break
        case .partition, .offset, .timestamp:
            guard !steps.isEmpty else { break }
            throw reader.error("\(word) has no members; did you mean value.\(word)?", at: start)
        }
    }

    private static func step(from reader: inout FilterReader) throws(FilterError) -> PathStep? {
        if reader.take(".") { return .member(try reader.name()) }
        guard reader.take("[") else { return nil }
        let index = Int(reader.nextWord)
        guard reader.take(index == nil ? "*" : reader.nextWord) else {
            throw reader.expected("an index or *")
        }
        try reader.require("]")
        return .element(index)
    }
}
