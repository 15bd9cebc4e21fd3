internal import ArgumentParser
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
        guard !options.json else { return try Output.print(.array(users.map(Self.json))) }
        guard !users.isEmpty else { return }
        var table = Table("USER", "MECHANISMS")
        for user in users { table.add(user.name, Self.mechanisms(of: user).joined(separator: ",")) }
        try Output.print(table.lines)
    }

    private static func mechanisms(of user: UserPasswords) -> [String] {
        user.iterations.keys.map(\.rawValue).sorted()
    }

    static func json(_ user: UserPasswords) -> JSON {
        .object([
            ("name", .string(user.name)),
            ("mechanisms", .array(mechanisms(of: user).map(JSON.string))),
        ])
    }
}
