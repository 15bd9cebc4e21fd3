import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Syscalls

/// `strom user delete`.
struct UserDelete: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "delete",
        abstract: "Delete users.",
        discussion: "Connections that are open stay open.")

    @Argument(help: "The names of the users.") var names: [String]

    @Flag(help: "If a user does not exist, succeed.")
    var ifExists: Bool = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        let users = try client.users(names)
        let missing: [String] = names.filter { name in !users.contains { $0.name == name } }
        if let name = missing.first, !ifExists { throw Failure(noUser: name) }
        let steps: [Step] = users.map { Step(.deleteUser($0)) }
        try consent.obtain(for: steps.compactMap(\.change), by: client, dryRun)
        try StepSender(client: client, onlyValidates: dryRun.isOn).send(steps)
        try Output.print(
            users: names.filter { !missing.contains($0) }, dryRun.words("deleted"),
            asJSON: options.json)
        if !options.json { try Output.print(missing.map { "\($0): does not exist" }) }
    }
}
