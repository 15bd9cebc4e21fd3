import Encoding
import Security

/// The expected structure of a JSON value in the API: metadata, a rule set or a configuration.
///
/// A shape validates a value and brings it into a normal form, called *tidy*: the members are in a
/// fixed order, and none is unknown or empty. Equal values then have equal texts and equal GUIDs.
indirect enum Shape: Sendable {
    case text(or: String? = nil)
    case flag(or: Bool? = nil)
    /// Texts whose order has no meaning.
    case set
    case map(of: Shape)
    /// Objects that differ in their `name`.
    case list(of: Shape)
    case object([(String, Shape)])

    static let metadata = Shape.object([
        ("tags", .map(of: .set)), ("properties", .map(of: .text())), ("sensitive", .set),
    ])

    static let ruleSet = Shape.object([
        ("migrationRules", .list(of: rule)), ("domainRules", .list(of: rule)),
        ("encodingRules", .list(of: rule)), ("enableAt", .text()),
    ])

    private static let rule = Shape.object([
        ("name", .text()), ("doc", .text()), ("kind", .text(or: "TRANSFORM")),
        ("mode", .text(or: "WRITEREAD")), ("type", .text()), ("tags", .set),
        ("params", .map(of: .text())), ("expr", .text()), ("onSuccess", .text()),
        ("onFailure", .text()), ("disabled", .flag(or: false)),
    ])

    /// The tidy form of the member `name`; nil if it says nothing.
    func tidied(_ value: JSON?, name: String) throws(RegistryResponse) -> JSON? {
        switch (self, value ?? .null) {
        case (.text(let usual), .null): return usual.map(JSON.string)
        case (.flag(let usual), .null): return usual.map(JSON.bool)
        case (_, .null): return nil
        case (.text, .string), (.flag, .bool): return value
        case (.text, .int), (.text, .double), (.text, .bool): return value.map { .string($0.text) }
        case (.flag, .string(let word)) where Bool(word) != nil: return .bool(word == "true")
        case (.set, .array(let items)) where items.allSatisfy({ $0.string != nil }):
            let distinct = Self.sorted(items.map { ($0.string ?? "", $0) })
            return items.isEmpty ? nil : .array(distinct.map(\.1))
        case (.map(let shape), .object(let members)):
            var kept: [(String, JSON)] = []
            for (key, value) in Self.sorted(members) {
                if let value = try shape.tidied(value, name: name) { kept.append((key, value)) }
            }
            return kept.isEmpty ? nil : .object(kept)
        case (.list(let shape), .array(let items)):
            var kept: [JSON] = []
            for item in items {
                if let item = try shape.tidied(item, name: name) { kept.append(item) }
            }
            return kept.isEmpty ? nil : .array(kept)
        case (.object(let shapes), .object):
            var kept: [(String, JSON)] = []
            for (key, shape) in shapes {
                if let value = try shape.tidied(value?[key], name: key) {
                    kept.append((key, value))
                }
            }
            return .object(kept)
        default: throw .malformed(name)
        }
    }

    /// Merges two tidy values; `new` wins where both set something.
    func merged(_ old: JSON?, _ new: JSON?) -> JSON? {
        guard let old, let new else { return new ?? old }
        switch self {
        case .text, .flag: return new
        case .set:
            let items = (old.items ?? []) + (new.items ?? [])
            return try? tidied(.array(items), name: "")
        case .map: return .object(Self.sorted((old.members ?? []) + (new.members ?? [])))
        case .list:
            let names = Set((new.items ?? []).map { $0["name"]?.string })
            let kept = (old.items ?? []).filter { !names.contains($0["name"]?.string) }
            return .array(kept + (new.items ?? []))
        case .object(let shapes):
            return .object(
                shapes.compactMap { key, shape in shape.merged(old[key], new[key]).map { (key, $0) }
                })
        }
    }

    /// Appends what a tidy value adds to a GUID.
    func append(_ value: JSON?, to bytes: inout [UInt8]) {
        guard let value else { return }
        switch self {
        case .text: bytes += (value.string ?? "").utf8
        case .flag: if value.boolean == true { bytes.append(1) }
        case .set: for item in value.items ?? [] { Shape.text().append(item, to: &bytes) }
        case .list(let shape): for item in value.items ?? [] { shape.append(item, to: &bytes) }
        case .object(let shapes):
            for (key, shape) in shapes { shape.append(value[key], to: &bytes) }
        case .map(let shape):
            for (key, value) in value.members ?? [] {
                bytes += key.utf8
                shape.append(value, to: &bytes)
            }
        }
    }

    /// The last member of each name, in the order of Java's strings.
    private static func sorted(_ members: [(String, JSON)]) -> [(String, JSON)] {
        var names: Set<ExactName> = []
        return members.reversed().filter { names.insert(ExactName($0.0)).inserted }
            .sorted { $0.0.utf16.lexicographicallyPrecedes($1.0.utf16) }
    }
}
