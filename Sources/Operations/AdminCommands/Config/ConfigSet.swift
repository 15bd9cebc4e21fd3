import Administration
internal import ArgumentParser
import Commands
import Configuration
internal import Encoding
import KafkaClient
import Syscalls

/// `strom config set`.
struct ConfigSet: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Set settings.",
        discussion: """
            At a terminal, it asks before a new value deletes records. A script needs
            --yes if that can be more than half of a topic.

            EXAMPLES
              strom config set --topic orders retention.ms=3600000
              strom config set --topic orders retention.ms=7d
              strom config set --broker all log.retention.ms=86400000
              strom config set --broker-logger 1 groups=debug
              strom config set --group readers consumer.session.timeout.ms=50000
            """)

    @OptionGroup var target: ResourceOptions

    @Argument(help: ArgumentHelp("The settings and their values.", valueName: "key=value"))
    var settings: [KeyValue] = []

    @Option(
        help: ArgumentHelp(
            "Reset a setting to its default; can be repeated.", valueName: "key",
            visibility: .hidden))
    var unset: [String] = []

    @Option(
        help: ArgumentHelp(
            "Set the settings in this properties file.", valueName: "file", visibility: .hidden))
    var addConfigFile: FilePath?

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard !settings.isEmpty || !unset.isEmpty || addConfigFile != nil else {
            throw ValidationError("Missing expected argument '<key=value> ...'")
        }
    }

    func run() throws {
        let file = try addConfigFile.map(PropertyLines.init)
        let set = (file?.entries ?? []).map { KeyValue(key: $0.key, value: $0.value) } + settings
        try options.announceCluster(ifChanging: set.map(\.key) + unset)
        let client: KafkaClient = try options.client()
        let changes = try SettingChanges(
            set: set, reset: unset, of: target.resource, checkedBy: client)
        do {
            try changes.apply(onlyValidating: true)
        } catch {
            throw file?.locate(Failure(error)) ?? Failure(error)
        }
        try consent.obtain(for: [.configure(target.resource, changes.changes)], by: client, dryRun)
        try dryRun.perform {
            try changes.apply()
            client.warnOfTable(of: target.resource, after: set)
        }
        try ConfigSet.report(
            set.map(\.key) + unset, of: target.resource, dryRun.words("changed"),
            asJSON: options.json)
    }

    /// Prints the settings that were changed.
    static func report(
        _ keys: [String], of resource: ConfigResource, _ result: String, asJSON: Bool
    ) throws {
        guard !asJSON else { return try Output.print(.array(keys.map(JSON.string))) }
        let names = keys.isEmpty ? "nothing" : keys.joined(separator: ", ")
        try Output.print(["\(resource.words): \(names) \(result)"])
    }
}
