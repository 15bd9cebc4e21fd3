internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls

/// `strom diff`.
struct Diff: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Show how a cluster differs from a file.",
        discussion: """
            A line begins with + for what the cluster lacks, ~ for what differs, - for what
            only the cluster has, and ! for what `strom apply` cannot change. The exit code
            is 0 if nothing differs, and 2 if something does. A file with a scope is
            compared only with what it owns.

            EXAMPLES
              strom diff cluster.yaml
              strom diff teams/ --json
            """)

    /// The exit code for differences; 1 says that the command has failed.
    static let exitCode: Int32 = 2

    @OptionGroup var files: DeclarationFiles

    @Flag(help: "Leave out what only the cluster has.")
    var ignoreExtra: Bool = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let declarations: [Declaration] = try files.read()
        let client: KafkaClient = try options.client()
        let differences: [Difference] = try Comparison.plan(
            of: declarations.map {
                Comparison(
                    client: client, file: $0, findsExtras: !ignoreExtra, deletes: !ignoreExtra,
                    services: HttpServices(option: files.registry, options: options)
                )
            })
        try options.json
            ? Output.print(.object([("differences", .array(differences.map(\.json)))]))
            : Self.print(differences)
        let prefixes: [String] = declarations.filter { $0.topics != nil }.flatMap {
            $0.scope?.topics ?? [""]
        }
        if !prefixes.isEmpty, !ignoreExtra { try client.requireAllTopics(under: prefixes) }
        guard differences.isEmpty else { throw Failure("", exitCode: Self.exitCode) }
    }

    /// Prints differences for people.
    static func print(_ differences: [Difference]) throws {
        let lines: [String] = differences.flatMap {
            $0.action == .manual ? SuggestedCommands.completed($0.lines) : $0.lines
        }
        try Output.print(lines + [differences.summary])
    }
}
