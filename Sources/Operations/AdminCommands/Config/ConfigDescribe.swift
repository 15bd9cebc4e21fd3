import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import Syscalls

/// `strom config describe`.
struct ConfigDescribe: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show settings, their values and where the values come from.",
        discussion: """
            EXAMPLES
              strom config describe --topic orders
              strom config describe --broker 1 log.retention.ms log.retention.hours
              strom config describe --topic orders --changed --json
            """)

    @OptionGroup var target: ResourceOptions

    @Argument(help: "Show only these settings.")
    var keys: [String] = []

    @Flag(help: "Show only settings that differ from their defaults.")
    var changed = false

    /// Without it, kafka-configs shows only what is set for the resource itself.
    @Flag(help: .hidden) var all = false

    @OptionGroup var options: ClientOptions

    private static let fallbackSource: Int8 = 5

    func run() throws {
        let client = try options.client()
        let found = try client.configs(of: target.resource, keys: keys.isEmpty ? nil : keys)
        // The defaults for all brokers are listed only if they are set.
        for key in keys
        where target.resource != .allBrokers && !found.contains(where: { $0.name == key }) {
            throw Failure.noSetting(
                key, of: target.resource,
                among: try client.configs(of: target.resource).map(\.name))
        }
        let configs = found.filter {
            !changed || $0.configSource != Self.fallbackSource || $0.isOfTopic
        }
        guard !options.json else { return try Output.print(.array(configs.map(\.json))) }
        guard !KafkaOutput.isWanted else {
            return try Output.print(
                KafkaOutput.lines(
                    of: configs, for: target.resource, showingAll: all || !keys.isEmpty))
        }
        var table = Table("KEY", "VALUE", "FROM", "MEANING")
        for config in configs {
            table.add(
                config.name, config.isSensitive ? "(secret)" : config.value ?? "-",
                config.sourceName, config.documentation ?? "")
        }
        try Output.print(table.lines)
    }

}
