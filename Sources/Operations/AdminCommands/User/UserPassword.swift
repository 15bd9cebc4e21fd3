import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Security
import Syscalls

/// `strom user password`.
struct UserPassword: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "password",
        abstract: "Change the password of a user.",
        discussion: """
            The old password stops working: with --mechanism, the user keeps only the
            mechanisms that are named. Connections that are open stay open.

            EXAMPLES
              strom user password alice
              strom user password alice --password-file secret
            """)

    @Argument(help: "The name of the user.") var name: String

    @OptionGroup var password: PasswordOptions

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        guard let user = try client.users([name]).first else { throw Failure(noUser: name) }
        try client.replacePasswords(
            of: user, by: try password.read(for: name),
            for: password.chosen.isEmpty ? user.mechanisms : password.chosen,
            iterations: password.iterations, onlyValidating: dryRun.isOn)
        try Output.print(users: [name], dryRun.words("changed"), asJSON: options.json)
    }
}
