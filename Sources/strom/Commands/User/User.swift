import Administration
internal import ArgumentParser
import KafkaClient
import Security

/// `strom user`.
struct User: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Show and change the users who can log in by SCRAM.",
        discussion: """
            Listeners with the protocol SASL_SSL or SASL_PLAINTEXT require a login. The
            brokers know no passwords, only what is needed to check them.
            """,
        subcommands: [UserAdd.self, UserList.self, UserPassword.self, UserDelete.self])
}

/// How a password is kept.
struct PasswordOptions: ParsableArguments {
    @OptionGroup var input: PasswordInput

    @Option(
        name: .customLong("mechanism"),
        help: ArgumentHelp(
            "SCRAM-SHA-256 or SCRAM-SHA-512; can be repeated. (default: both)",
            valueName: "mechanism"))
    var chosen: [SaslMechanism] = []

    @Option(
        help: ArgumentHelp(
            "How often the password is hashed, from 4096 to 16384.", valueName: "number"))
    var iterations = ScramCredential.iterationRange.lowerBound

    var mechanisms: [SaslMechanism] { chosen.isEmpty ? UserPasswords.mechanisms : chosen }

    func validate() throws {
        guard ScramCredential.iterationRange.contains(iterations) else {
            throw ValidationError("--iterations must be from 4096 to 16384.")
        }
    }
}

extension SaslMechanism: ExpressibleByArgument {
    static var allValueStrings: [String] { UserPasswords.mechanisms.map(\.rawValue) }

    init?(argument: String) {
        guard
            let found = UserPasswords.mechanisms.first(where: {
                $0.rawValue == argument.uppercased()
            })
        else { return nil }
        self = found
    }
}
