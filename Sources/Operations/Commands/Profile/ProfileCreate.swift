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

    func run() throws {
        let store = ProfileStore()
        guard try !store.has(name) else {
            throw Failure(
                "profile \(name) already exists", advice: "`strom profile set \(name)` changes it.")
        }
        try store.save(try changes.applied(to: [:], with: properties), as: name)
        ProfileChanges.review(try store.profile(named: name))
        if use { try store.use(name) }
        let next = use ? ", and in use" : "; `strom profile use \(name)` makes it the current one"
        try Output.print(["\(name): created\(next)"])
        if use { store.printOverrides() }
    }
}
