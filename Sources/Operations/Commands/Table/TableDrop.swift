import Administration
internal import ArgumentParser
import Configuration
internal import Encoding
import KafkaClient
import KafkaMessages
import Syscalls

/// `strom table drop`.
struct TableDrop: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "drop",
        abstract: "Delete a table with its topic, its schemas and its lake table.",
        discussion: """
            This cannot be undone. The schemas are deleted softly, so their IDs stay valid.
            If the command fails, run it again.

            EXAMPLES
              strom table drop orders
              strom table drop orders --keep-lake --yes
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Flag(help: "Keep the lake table with its rows.")
    var keepLake: Bool = false

    @Flag(help: "If the table does not exist, succeed.")
    var ifExists: Bool = false

    @OptionGroup var consent: LossConsent
    @OptionGroup var dryRun: DryRun
    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        try TableApi.with(topic, registry, options) { api in
            guard !dryRun.isOn else { return try preview(api) }
            try consent.obtain(dryRun) { losses(api) }
            let query: [(String, String)] = [("lake", keepLake ? "keep" : "drop")]
            let found: JSON? =
                try ifExists
                ? api.find("DELETE", api.path("/table"), query: query)
                : api.json("DELETE", api.path("/table"), query: query)
            guard let answer = found else { return try report("does not exist", nil) }
            if let warning = answer["warning"]?.string { Notice.print(warning) }
            guard !options.json else { return try Output.print(answer) }
            let hadLake: Bool = answer["lakeTables"]?.items?.isEmpty == false
            try Output.print(["\(topic): dropped\(hadLake ? ", with its lake table" : "")"])
        }
    }

    private func losses(_ api: TableApi) -> [Loss] {
        let table: Loss = Loss(.table, of: topic, count: api.count("records", at: api.path()))
        guard !keepLake else { return [table] }
        let lakes: [JSON] = ((try? api.json("GET", "/tables"))?.items ?? []).filter {
            $0["topic"]?.string == topic && $0["state"]?.string != "dropped"
        }
        return [table]
            + lakes.compactMap { $0["table"]?.string }.map {
                Loss(
                    .lakeTable, of: $0, count: api.count("rows", at: "/tables/\($0.percentEncoded)")
                )
            }
    }

    private func preview(_ api: TableApi) throws {
        guard try (ifExists ? api.find("GET", api.path()) : api.json("GET", api.path())) != nil
        else {
            return try report("does not exist", nil)
        }
        let flag: String = TopicSettings.protectionName
        guard
            (try? options.client().configs(of: .topic(topic), keys: [flag]))?.first?.value != "true"
        else {
            throw Failure("topic \(topic) has \(flag)=true")
        }
        try consent.obtain(dryRun) { losses(api) }
        try report(
            dryRun.words("dropped") + ", with its schemas\(keepLake ? "" : " and any lake table")",
            topic)
    }

    private func report(_ outcome: String, _ dropped: String?) throws {
        try options.json
            ? Output.print(.object([("topic", JSON(dropped))]))
            : Output.print(["\(topic): \(outcome)"])
    }
}
