internal import ArgumentParser
internal import Encoding
import KafkaClient
import Security

/// `strom acl list`.
struct AclList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List ACLs.",
        discussion: """
            EXAMPLES
              strom acl list
              strom acl list --topic orders --pattern match
              strom acl list --principal alice --json
            """)

    @OptionGroup var resources: AclResources

    @Option(
        help: ArgumentHelp("Only ACLs of this user; can be repeated.", valueName: "principal"))
    var principal: [AclPrincipal] = []

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let filters = resources.filters.isEmpty ? [AclFilter()] : resources.filters
        var found: Set<Acl> = []
        for filter in filters { found.formUnion(try client.acls(matching: filter)) }
        let users = Set(principal.map { ExactName($0.text) })
        let wanted = found.filter { users.isEmpty || users.contains(ExactName($0.principal)) }
            .sorted { Self.key(of: $0) < Self.key(of: $1) }
        guard KafkaOutput.isWanted, !options.json else {
            return try Self.print(wanted, asJSON: options.json)
        }
        try KafkaOutput.print(rows: KafkaOutput.rows(of: wanted))
    }

    private static func key(of acl: Acl) -> (Int8, String, Int8, String, Int8) {
        let pattern = acl.pattern
        return (
            pattern.type.rawValue, pattern.name, pattern.kind.rawValue, acl.principal,
            acl.operation.rawValue
        )
    }

    /// Prints ACLs, one in a line.
    static func print(_ acls: [Acl], asJSON: Bool) throws {
        guard !asJSON else { return try Output.print(.array(acls.map(json(of:)))) }
        guard !acls.isEmpty else { return }
        var table = Table(
            "RESOURCE", "NAME", "PATTERN", "PRINCIPAL", "HOST", "PERMISSION", "OPERATION")
        for acl in acls {
            table.add(
                "\(acl.pattern.type)", acl.pattern.name, name(of: acl.pattern.kind), acl.principal,
                acl.host, name(of: acl.permission), "\(acl.operation)")
        }
        try Output.print(table.lines)
    }

    private static func json(of acl: Acl) -> JSON {
        .object([
            ("resource_type", .string("\(acl.pattern.type)")), ("name", .string(acl.pattern.name)),
            ("pattern_type", .string(name(of: acl.pattern.kind))),
            ("principal", .string(acl.principal)), ("host", .string(acl.host)),
            ("operation", .string("\(acl.operation)")),
            ("permission", .string(name(of: acl.permission))),
        ])
    }

    static func name(of kind: ResourcePattern.Kind) -> String {
        kind == .prefixed ? "PREFIXED" : "LITERAL"
    }

    static func name(of permission: Acl.Permission) -> String {
        permission == .allow ? "ALLOW" : "DENY"
    }
}
