import Administration
internal import ArgumentParser
internal import Encoding
import Syscalls

/// `strom table delete`.
struct TableDelete: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete the rows that meet a condition from a table without a primary key.",
        discussion: """
            This cannot be undone. All readers of rows lose them at once, and a lake table
            with its next commit. Consumers still get their records, so this is no erasure.

            EXAMPLES
              strom table delete orders --where "day = '2026-12-01'" --dry-run
              strom table delete orders --where 'price < 0'
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Option(
        name: .customLong("where"),
        help: ArgumentHelp("The condition in SQL that the rows meet.", valueName: "condition"))
    var condition: String

    @Flag(help: "Keep the records that cannot be decoded, instead of failing.")
    var skipBadRecords: Bool = false

    @OptionGroup var consent: LossConsent
    @OptionGroup var dryRun: DryRun
    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard condition.allSatisfy(\.isWhitespace) else { return }
        throw ValidationError(
            "--where needs a condition. `\(commandLine("table truncate", topic))` deletes all rows."
        )
    }

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        try TableApi.with(topic, registry, options) { api in
            let query: [(String, String)] = skipBadRecords ? [("badRecords", "skip")] : []
            var answer: JSON = .null
            try consent.obtain(dryRun) {
                answer = try api.delete(where: condition, isDryRun: true, query: query)
                return [Loss(.rows, of: topic, count: answer["deleted"]?.integer)]
            }
            try dryRun.perform { answer = try api.delete(where: condition, query: query) }
            if let warning = answer["warning"]?.string { Notice.print("warning: \(warning)") }
            let count: Int64 = answer["deleted"]?.integer ?? 0
            try options.json
                ? Output.print(.object([("topic", .string(topic)), ("deleted", .int(count))]))
                : Output.print([
                    "\(topic): \(Count.of(Int(count), "row")) \(dryRun.isOn ? "would be deleted" : "deleted")"
                ])
        }
    }
}

extension TableApi {
    /// Deletes the rows that meet a filter; with a transaction, the broker commits that in the same moment.
    func delete(
        where filter: String, committing transaction: String? = nil, isDryRun: Bool = false,
        query: [(String, String)] = []
    ) throws -> JSON {
        let body: JSON = .object(
            [("filter", .string(filter)), ("dryRun", .bool(isDryRun))]
                + (transaction.map { [("transaction", .string($0))] } ?? []))
        return try json("POST", path("/deletions"), query: query, body: body)
    }
}
