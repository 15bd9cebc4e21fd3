internal import ArgumentParser

/// `strom profile delete`.
struct ProfileDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete", abstract: "Delete profiles.",
        discussion: "If the current profile is deleted, none is in use afterwards.")

    @Argument(help: "The names of the profiles.") var names: [String]

    @Flag(help: "Print JSON.")
    var json = false

    @Flag(help: "If a profile does not exist, succeed.")
    var ifExists: Bool = false

    @OptionGroup var dryRun: DryRun

    func run() throws {
        let store = ProfileStore()
        try Each.delete(names, dryRun, asJSON: json) { name in
            guard try !ifExists || store.has(name) else { return false }
            if dryRun.isOn { _ = try store.existingPath(of: name) } else { try store.delete(name) }
            return true
        }
    }
}
