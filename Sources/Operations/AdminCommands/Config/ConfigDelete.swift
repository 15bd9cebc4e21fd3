import Administration
internal import ArgumentParser
import Commands
import KafkaClient

/// `strom config delete`.
struct ConfigDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Reset settings to their defaults.",
        discussion: """
            EXAMPLES
              strom config delete --topic orders retention.ms
            """)

    @OptionGroup var target: ResourceOptions

    @Argument(help: "The settings.")
    var keys: [String]

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster(ifChanging: keys)
        let client: KafkaClient = try options.client()
        let changes: SettingChanges = try SettingChanges(
            set: [], reset: keys, of: target.resource, checkedBy: client)
        try changes.apply(onlyValidating: true)
        try consent.obtain(for: [.configure(target.resource, changes.changes)], by: client, dryRun)
        try dryRun.perform { try changes.apply() }
        try ConfigSet.report(keys, of: target.resource, dryRun.words("reset"), asJSON: options.json)
    }
}
