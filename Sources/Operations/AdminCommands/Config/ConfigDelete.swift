import Administration
internal import ArgumentParser
import Commands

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

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster(ifChanging: keys)
        try SettingChanges(
            set: [], reset: keys, of: target.resource, checkedBy: try options.client()
        ).apply(onlyValidating: dryRun.isOn)
        try ConfigSet.report(keys, of: target.resource, dryRun.words("reset"), asJSON: options.json)
    }
}
