internal import ArgumentParser

/// `strom profile use`.
struct ProfileUse: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "use",
        abstract: "Choose the profile for commands that name no cluster.",
        discussion: """
            It holds in all your shells. The variable STROM_PROFILE chooses one for a single
            shell, and none if it is empty.

            EXAMPLES
              strom profile use prod
              strom profile use --none
            """)

    @Argument(help: "The name of the profile.")
    var name: String?

    @Flag(name: .customLong("none"), help: "Use no profile.")
    var usesNone = false

    @OptionGroup var dryRun: DryRun

    func validate() throws {
        guard (name == nil) == usesNone else {
            throw ValidationError("Name a profile, or use --none.")
        }
    }

    func run() throws {
        guard !dryRun.isOn else {
            if let name { _ = try ProfileStore().profile(named: name) }
            return try Output.print([
                "\(name.map { "\($0):" } ?? "no profile") \(dryRun.words("in use"))"
            ])
        }
        try ProfileStore().use(name)
        try Output.print([name.map { "\($0): in use" } ?? "no profile is in use"])
        if name != nil { ProfileStore().printOverrides() }
    }
}
