internal import ArgumentParser
import Syscalls

/// `strom profile create`.
struct ProfileCreate: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Create a profile.",
        discussion: """
            Paths are stored as absolute ones. Other users of the machine can see a command
            line, so give passwords at the prompt, by --password-file or in a file.

            EXAMPLES
              strom profile create dev -b localhost:9092 --use
              strom profile create prod -b kafka1:9093 --ca ca.pem --user alice
              strom profile create cloud --command-config client.properties
              strom profile create ci -b kafka1:9094 --tls ssl.keystore.location=ci.pem
            """)

    @Argument(help: "The name of the profile.")
    var name: String

    @Argument(help: ArgumentHelp("Properties of Kafka's clients.", valueName: "key=value"))
    var properties: [KeyValue] = []

    @OptionGroup var changes: ProfileChanges

    @Flag(help: "Make it the current profile.")
    var use = false

    @Flag(help: "If the profile already exists, say what differs, and succeed.")
    var ifNotExists: Bool = false

    @OptionGroup var dryRun: DryRun

    func run() throws {
        let store = ProfileStore()
        if ifNotExists, try store.has(name) {
            let present: [String: String] = try store.profile(named: name).properties.written
            let others: [String] = try changes.applied(to: [:], with: properties).filter {
                present[$0] != $1
            }.keys.sorted()
            return try Output.print([
                (["\(name): already exists"] + others.map { "\($0) differs" }).joined(
                    separator: "; ")
            ])
        }
        guard try !store.has(name) else {
            throw Failure(
                "profile \(name) already exists", advice: "`strom profile set \(name)` changes it.")
        }
        let values: [String: String] = try changes.applied(to: [:], with: properties)
        guard !dryRun.isOn else { return try Output.print(["\(name): \(dryRun.words("created"))"]) }
        try store.save(values, as: name)
        ProfileChanges.review(try store.profile(named: name))
        if use { try store.use(name) }
        let next = use ? ", and in use" : "; `strom profile use \(name)` makes it the current one"
        try Output.print(["\(name): created\(next)"])
        if use { store.printOverrides() }
    }
}
