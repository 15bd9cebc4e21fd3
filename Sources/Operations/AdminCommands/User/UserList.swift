import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Security

/// `strom user list`.
struct UserList: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the users and their mechanisms.")

    @OptionGroup var options: ClientOptions

    func run() throws {
        let users = try options.client().users()
        guard !options.json else { return try Output.print(.array(users.map(\.json))) }
        guard !users.isEmpty else { return }
        var table = Table("USER", "MECHANISMS")
        for user in users {
            table.add(user.name, user.mechanisms.map(\.rawValue).joined(separator: ","))
        }
        try Output.print(table.lines)
    }

}
