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

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client = try options.client()
        let users = try client.users(names)
        for name in names where !users.contains(where: { $0.name == name }) {
            throw Failure(noUser: name)
        }
        for user in users {
            try client.deletePasswords(
                of: user.name, for: user.mechanisms)
        }
        try Output.print(users: names, "deleted", asJSON: options.json)
    }
}
