import Administration
internal import ArgumentParser
import Commands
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
        let wanted = try client.withWarnings(
            found.filter { users.isEmpty || users.contains(ExactName($0.principal)) }
                .sorted(by: Acl.isListedBefore))
        defer { Self.warn(of: wanted) }
        guard KafkaOutput.isWanted, !options.json else {
            return try Self.print(wanted, asJSON: options.json)
        }
        try KafkaOutput.print(rows: KafkaOutput.rows(of: wanted))
    }

    /// Prints ACLs, one in a line.
    static func print(_ acls: [Acl], asJSON: Bool) throws {
        guard !asJSON else { return try Output.print(.array(acls.map(\.json))) }
        guard !acls.isEmpty else { return }
        var table = Table(
            "RESOURCE", "NAME", "PATTERN", "PRINCIPAL", "HOST", "PERMISSION", "OPERATION")
        for acl in acls {
            table.add(
                "\(acl.pattern.type)", acl.pattern.name, acl.pattern.kind.name, acl.principal,
                acl.host, acl.permission.name, "\(acl.operation)")
        }
        try Output.print(table.lines)
    }

    /// Warns of each ACL that does not do what it says.
    static func warn(of acls: [Acl]) {
        for text in acls.compactMap(\.warningText) { Notice.print("warning: \(text)") }
    }
}
