package import Encoding
import KafkaProtocol
package import SchemaCore

/// How a producer encodes keys: the frame that names their schema, and the layout of their JSON.
///
/// Keys of one identity and one form have the same bytes, so any hash sends them to the same partition.
package struct KeyForm: Equatable, Sendable {
    /// Empty if keys name no schema of a registry.
    package private(set) var frame: [UInt8]
    /// Whether a header has the frame, so that it is no part of the key.
    package private(set) var isInHeader: Bool
    /// The JSON of a key whose values are `""` or `0`; empty if keys are no JSON.
    private(set) var pattern: [UInt8]

    /// The form of keys that are only bytes.
    package static let bytes: KeyForm = KeyForm(frame: [])

    /// The form of keys in Avro or Protobuf.
    package init(frame: [UInt8], isInHeader: Bool = false) {
        self.frame = frame
        self.isInHeader = isInHeader
        pattern = []
    }

    /// The form of a key in JSON.
    init(like text: RawSpan, frame: [UInt8] = [], isInHeader: Bool = false) {
        self = .bytes
        become(like: text, frame: frame, isInHeader: isInHeader)
    }

    /// Takes the form of a key in JSON, and keeps the memory of its pattern.
    mutating func become(like text: RawSpan, frame: [UInt8] = [], isInHeader: Bool = false) {
        self.frame = frame
        self.isInHeader = isInHeader
        pattern.removeAll(keepingCapacity: true)
        var start: Int = 0
        Self.forEachMember(of: text) { _, value in
            guard !value.isEmpty else { return }
            let isString: Bool = text.has("\"", at: value.lowerBound)
            pattern.append(copying: text.extracting(start..<value.lowerBound + (isString ? 1 : 0)))
            pattern.append(UInt8(ascii: isString ? "\"" : "0"))
            start = value.upperBound
        }
        pattern.append(copying: text.extracting(droppingFirst: start))
    }

    package var isJSON: Bool { !pattern.isEmpty }

    /// The schema and a sample of the payload, if keys are in Connect's JSON.
    package var connect: (schema: any Schema, sample: JSON?)? {
        guard let parts = unsafe ConnectSchema.split(pattern.span.bytes, expecting: nil),
            let schema = try? ConnectSchema.parse(
                String(decoding: pattern[parts.schema], as: UTF8.self))
        else { return nil }
        return (schema, JSON(reading: Array(pattern[parts.payload])))
    }

    /// A key of this form, whose values only show which of them are strings.
    package var sample: JSON? { JSON(reading: pattern) }

    /// Writes a key in this layout of JSON; nil if the layout has no place for one of its values.
    ///
    /// With `escapesText`, characters outside ASCII are escaped, as Python does.
    package func text(of key: JSON, escapesText: Bool) -> [UInt8]? {
        let names: [String?] = names
        let given: [(name: String?, value: JSON)] = key.members?.map { ($0, $1) } ?? [(nil, key)]
        guard given.allSatisfy({ names.contains($0.name) || $0.value == .null }) else { return nil }
        let hasBlanks: Bool = isLikePython
        let values: [[UInt8]] = names.map { name in
            let value: JSON = given.first { $0.name == name }?.value ?? .null
            let text: String = hasBlanks ? Self.textWithBlanks(of: value) : value.text
            guard escapesText else { return Array(text.utf8) }
            return text.utf16.flatMap { unit -> [UInt8] in
                unit < 0x80
                    ? [UInt8(unit)]
                    : Array(("\\u" + String(Int(unit) | 0x10000, radix: 16).dropFirst()).utf8)
            }
        }
        return Array(zip(literals, values + [[]]).flatMap(+).dropFirst(frame.count))
    }

    /// The name of each value of a key; nil for a value that is the whole payload.
    var names: [String?] { isJSON ? unsafe Self.members(of: pattern.span.bytes).map(\.name) : [] }

    /// The bytes before, between and behind the values of a key; only the frame if keys are no JSON.
    var literals: [[UInt8]] {
        var literals: [[UInt8]] = [frame]
        var start: Int = 0
        for member in unsafe isJSON ? Self.members(of: pattern.span.bytes) : [] {
            literals[literals.count - 1] += pattern[start..<member.value.lowerBound]
            literals.append([])
            start = member.value.upperBound
        }
        literals[literals.count - 1] += pattern[start...]
        return literals
    }

    /// Whether a blank follows the colon of its first member, as in the JSON that Python writes.
    var isLikePython: Bool {
        guard let start = unsafe Self.members(of: pattern.span.bytes).first?.value.lowerBound else {
            return false
        }
        return pattern[..<start].suffix(2).elementsEqual(": ".utf8)
    }

    /// Whether the keys of both forms have the same members, in any order.
    func hasMembers(of other: KeyForm) -> Bool { Set(names) == Set(other.names) }

    private static func textWithBlanks(of value: JSON) -> String {
        switch value {
        case .array(let items): "[\(items.map(textWithBlanks).joined(separator: ", "))]"
        case .object(let members):
            "{\(members.map { "\(JSON.string($0).text): \(textWithBlanks(of: $1))" }.joined(separator: ", "))}"
        default: value.text
        }
    }

    /// A value of a key; it has no name if it is the whole payload.
    private typealias Member = (name: String?, value: Range<Int>)

    private static func members(of text: RawSpan) -> [Member] {
        var members: [Member] = []
        forEachMember(of: text) { name, value in
            guard let name else { return members.append((nil, value)) }
            let spelling: String = text.extracting(name).string
            let unescaped: String? =
                spelling.utf8.contains(UInt8(ascii: "\\"))
                ? JSON(reading: Array("\"\(spelling)\"".utf8))?.string : nil
            members.append((unescaped ?? spelling, value))
        }
        return members
    }

    private static func forEachMember(
        of text: RawSpan, _ body: (_ name: Range<Int>?, _ value: Range<Int>) -> Void
    ) {
        let payload: Range<Int> =
            ConnectSchema.split(text, expecting: nil)?.payload ?? 0..<text.byteCount
        var scanner: JSONScanner = JSONScanner(text)
        scanner.position = payload.lowerBound
        guard scanner.peek() == "{" else { return body(nil, payload) }
        guard scanner.enter("{") else { return }
        repeat { body(scanner.name(), scanner.value()) } while scanner.hasMore(before: "}")
    }
}
