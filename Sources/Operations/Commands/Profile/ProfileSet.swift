internal import ArgumentParser

/// `strom profile set`.
struct ProfileSet: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "set",
        abstract: "Change a profile.",
        discussion: """
            Without a name it changes the profile that is in use.

            EXAMPLES
              strom profile set prod --user bob
              strom profile set prod client.id=reports --unset schema.registry.url
            """)

    @Argument(
        help: ArgumentHelp(
            "The name of the profile, and properties of Kafka's clients as key=value.",
            valueName: "words"))
    var words: [String] = []

    @OptionGroup var changes: ProfileChanges

    @Option(help: ArgumentHelp("Remove this property; can be repeated.", valueName: "key"))
    var unset: [String] = []

    @OptionGroup var dryRun: DryRun

    private var properties: [KeyValue] { words.compactMap { KeyValue(argument: $0) } }
    private var names: [String] { words.filter { KeyValue(argument: $0) == nil } }

    func validate() throws {
        guard names.count <= 1 else {
            throw ValidationError("Name one profile, and write properties as key=value.")
        }
        guard !properties.isEmpty || !unset.isEmpty || !changes.isEmpty else {
            throw ValidationError("Name a change: key=value, --unset, or another option.")
        }
    }

    func run() throws {
        let store = ProfileStore()
        let name = try store.name(given: names.first)
        var values = try store.profile(named: name).properties.written
        for key in Set(unset) where values.removeValue(forKey: key) == nil {
            Notice.print("profile \(name) has no property \(key)")
        }
        values = try changes.applied(to: values, with: properties)
        guard !dryRun.isOn else { return try Output.print(["\(name): \(dryRun.words("changed"))"]) }
        try store.save(values, as: name)
        ProfileChanges.review(try store.profile(named: name))
        try Output.print(["\(name): changed"])
    }
}
