internal import ArgumentParser

/// `strom config`.
struct Config: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract:
            "Show and change the settings of topics, brokers, groups and metrics subscriptions.",
        subcommands: [ConfigDescribe.self, ConfigSet.self, ConfigDelete.self])
}
