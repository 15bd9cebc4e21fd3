import Administration
internal import ArgumentParser
internal import Encoding
import Syscalls

/// `strom table truncate`.
struct TableTruncate: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "truncate",
        abstract: "Delete all rows of a table without a primary key, and keep its columns.",
        discussion: """
            This cannot be undone. It also deletes the topic's records for consumers. A lake
            table loses the rows with its next commit. If the command fails, run it again.

            EXAMPLES
              strom table truncate orders --yes
            """)

    @Argument(help: "The topic.")
    var topic: String

    @OptionGroup var consent: LossConsent
    @OptionGroup var dryRun: DryRun
    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        try TableApi.with(topic, registry, options) { api in
            var answer: JSON = .null
            try consent.obtain(dryRun) {
                answer = try truncate(by: api, isDryRun: true)
                return [Loss](reportedIn: answer)
            }
            try dryRun.perform { answer = try truncate(by: api, isDryRun: false) }
            if let warning = answer["warning"]?.string { Notice.print("warning: \(warning)") }
            try options.json
                ? Output.print(.object([("topic", .string(topic))]))
                : Output.print(["\(topic): \(dryRun.isOn ? "would be truncated" : "truncated")"])
        }
    }

    private func truncate(by api: TableApi, isDryRun: Bool) throws -> JSON {
        try api.json("POST", api.path("/truncate"), body: .object([("dryRun", .bool(isDryRun))]))
    }
}
