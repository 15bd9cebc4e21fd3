import Encoding
import SchemaFormats

/// The configuration of a subject or a context.
struct Config: Sendable {
    /// The settings in normal form (see `Shape`), as a record stores them.
    private var json: JSON = .object([])

    /// One that sets nothing.
    static let empty = Config()
    /// The defaults, which apply where nothing is set.
    static let usual = Config(
        json: .object([(levelName, .string(CompatibilityLevel.backward.rawValue))]))

    private static let levelName = "compatibilityLevel"
    /// What PUT calls the level, in its request and in its answer.
    private static let levelNameOfUpdates = "compatibility"

    private static let shape = Shape.object([
        ("alias", .text()), ("aliasForDeks", .text()), ("normalize", .flag()),
        ("validateFields", .flag()), ("validateNewSchemas", .flag()), ("validateRules", .flag()),
        (levelName, .text()), ("compatibilityPolicy", .text()), ("compatibilityGroup", .text()),
        ("defaultMetadata", .metadata), ("overrideMetadata", .metadata),
        ("defaultRuleSet", .ruleSet), ("overrideRuleSet", .ruleSet),
    ])

    subscript(name: String) -> JSON? { json[name] }

    var members: [(String, JSON)] { json.members ?? [] }

    /// The configuration as the response to a PUT has it, with a warning about what is only stored.
    var updateAnswer: JSON {
        let shown = members.map { ($0.0 == Self.levelName ? Self.levelNameOfUpdates : $0.0, $0.1) }
        let idle = ["validateRules", "compatibilityPolicy", "aliasForDeks"].filter {
            json[$0] != nil && json[$0]?.boolean != false
        }
        guard !idle.isEmpty else { return .object(shown) }
        let warning = "the registry stores \(idle.joined(separator: " and ")) without effect"
        return .object(shown + [("warning", .string(warning))])
    }

    var level: CompatibilityLevel {
        json[Self.levelName]?.string.flatMap { CompatibilityLevel(rawValue: $0) } ?? .backward
    }

    /// Whether it adds metadata or rules to new versions.
    var addsToSchemas: Bool { members.contains { $0.1.members != nil } }

    /// Returns a copy with these members replaced; a `null` removes the member.
    func replacing(_ new: [(String, JSON)]) throws(RegistryResponse) -> Config {
        Config(json: try Self.shape.tidied(.object(members + new), name: "the body") ?? json)
    }

    /// Returns a copy in which the settings of a narrower scope take precedence.
    func overridden(by other: Config) -> Config { (try? replacing(other.members)) ?? self }

    /// Returns a copy that has this compatibility level, unless it sets one itself.
    func completed(with level: CompatibilityLevel) -> Config {
        Config(json: .object([(Self.levelName, .string(level.rawValue))])).overridden(by: self)
    }

    /// Returns a copy with the changes in the body of a PUT request.
    func updated(by body: JSON) throws(RegistryResponse) -> Config {
        var changes = (body.members ?? []).filter { $0.0 != Self.levelName }
        if let given = body[Self.levelNameOfUpdates] {
            let level = given.string.flatMap { CompatibilityLevel(rawValue: $0.uppercased()) }
            guard level != nil || given == .null else {
                throw RegistryResponse(
                    error: 42203,
                    "Invalid compatibility level. Valid values are none, backward, forward, full, backward_transitive, forward_transitive, and full_transitive"
                )
            }
            changes.append((Self.levelName, JSON(level?.rawValue)))
        }
        let config = try replacing(changes)
        try Definition.check(ruleSet: config["defaultRuleSet"])
        try Definition.check(ruleSet: config["overrideRuleSet"])
        return config
    }
}
