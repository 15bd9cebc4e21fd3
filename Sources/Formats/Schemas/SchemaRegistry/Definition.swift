import Encoding
import SchemaClient
import SchemaCore
import SchemaFormats

/// What an id stands for: the text of a schema with its references, metadata and rules.
struct Definition {
    /// The name of a ``SchemaType``, or of a language that only another registry knows.
    var type: String
    var text: String
    var references: [SchemaReference] = []
    /// The metadata, which like the rules is in normal form (see `Shape`).
    var metadata: JSON?
    var ruleSet: JSON?

    /// The property of the metadata that repeats the number of the version.
    static let versionProperty = "confluent:version"

    /// Reads the body of a request or the value of a record.
    init(_ json: JSON) throws(RegistryResponse) {
        let type = try Shape.text().tidied(json["schemaType"], name: "schemaType")
        self.type = type?.string ?? SchemaType.avro.rawValue
        text = try Shape.text().tidied(json["schema"], name: "schema")?.string ?? ""
        metadata = try Shape.metadata.tidied(json["metadata"], name: "metadata")
        ruleSet = try Shape.ruleSet.tidied(json["ruleSet"], name: "ruleSet")
        switch json["references"] ?? .null {
        case .null: break
        case .array(let items):
            references = items.compactMap { SchemaReference($0) }
            guard references.count == items.count else {
                throw .invalidSchema("a reference needs a name, a subject and a version")
            }
        default: throw .malformed("references")
        }
    }

    /// Whether it has no text but blanks.
    var isBlank: Bool { text.utf8.allSatisfy { $0 <= 0x20 } }

    /// Whether the text may have something whose spelling the canonical text keeps, but the identity does not.
    ///
    /// These are Protobuf's maps and groups, and numbers such as `1e3`, `0.0000001` and `-0.0` in JSON Schema.
    var mayHaveOtherTexts: Bool {
        switch SchemaType(rawValue: type) {
        case .protobuf:
            Array(text.utf8).split { $0 == UInt8(ascii: " ") || $0 == UInt8(ascii: "<") }
                .contains { Self.movableWords.contains($0) }
        case .json:
            Array(text.utf8).split {
                $0 == UInt8(ascii: ":") || $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: "[")
            }
            .contains { word in
                guard let first = word.first, "-0123456789".utf8.contains(first) else {
                    return false
                }
                return word.starts(with: "-0".utf8) || word.starts(with: "0.000000".utf8)
                    || word.contains(where: "eE".utf8.contains)
            }
        case .avro, nil: false
        }
    }

    private static let movableWords = ["map", "map_entry", "group"].map { ArraySlice($0.utf8) }

    /// Sorts the references and drops repeated ones, as Confluent's registry does when it normalizes.
    mutating func sortReferences() {
        var seen: Set<SchemaReference> = []
        references = references.filter { seen.insert($0).inserted }
            .sorted { ($0.subject, $0.version) < ($1.subject, $1.version) }
    }

    /// The field names in the property `confluent:reserved` of the metadata.
    var reservedFields: Set<String> {
        let list = metadata?["properties"]?["confluent:reserved"]?.string ?? ""
        let names = list.split(separator: ",").map {
            $0.split(separator: " ").joined(separator: " ")
        }
        return Set(names).subtracting([""])
    }

    /// The JSON members of the definition in responses and in records.
    var members: [(String, JSON)] {
        var members: [(String, JSON)] = [("schemaType", .string(type))]
        if !references.isEmpty { members.append(("references", .array(references.map(\.json)))) }
        if let metadata { members.append(("metadata", metadata)) }
        if let ruleSet { members.append(("ruleSet", ruleSet)) }
        return members + [("schema", .string(text))]
    }

    /// The hash that Confluent's registry gives to the same definition.
    var guid: UInt128 {
        var bytes = Array(text.utf8)
        for reference in references {
            bytes += reference.name.utf8
            bytes += reference.subject.utf8
            bytes += [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: reference.version >> $0) }
        }
        for (shape, value) in [(Shape.metadata, metadata), (Shape.ruleSet, ruleSet)] {
            if value != nil { bytes.append(1) }
            shape.append(value, to: &bytes)
        }
        return MD5.hash(bytes)
    }

    /// The property `confluent:version`.
    var statedVersion: String? {
        get { metadata?["properties"]?[Self.versionProperty]?.string }
        set {
            let property = JSON.object([(Self.versionProperty, JSON(newValue))])
            let merged = Shape.metadata.merged(metadata, .object([("properties", property)]))
            metadata = try? Shape.metadata.tidied(merged, name: "")
        }
    }

    /// Takes what it lacks from the version before, and adds the defaults and overrides of a configuration.
    mutating func inherit(from previous: Definition?, _ config: Config) {
        func merged(_ shape: Shape, _ own: JSON?, _ name: String) -> JSON? {
            shape.merged(shape.merged(config["default" + name], own), config["override" + name])
        }
        metadata = merged(.metadata, metadata ?? previous?.metadata, "Metadata")
        ruleSet = merged(.ruleSet, ruleSet ?? previous?.ruleSet, "RuleSet")
    }

    /// Throws if clients could not run a rule set, which must be in normal form (see `Shape`).
    static func check(ruleSet: JSON?) throws(RegistryResponse) {
        var names: Set<String> = []
        for (list, rules) in ruleSet?.members ?? [] {
            for rule in rules.items ?? [] {
                let name = rule["name"]?.string ?? ""
                let mode = rule["mode"]?.string ?? ""
                let modes =
                    list == "migrationRules"
                    ? ["UPGRADE", "DOWNGRADE", "UPDOWN"] : ["WRITE", "READ", "WRITEREAD"]
                let kind = rule["kind"]?.string
                guard !name.isEmpty, names.insert(name).inserted, rule["type"] != nil,
                    modes.contains(mode), kind == "TRANSFORM" || kind == "CONDITION"
                else {
                    throw RegistryResponse(
                        error: 42210,
                        "The rule '\(name)' needs a name of its own, a type, the kind TRANSFORM or CONDITION, and one of the modes \(modes.joined(separator: ", "))"
                    )
                }
            }
        }
    }
}
