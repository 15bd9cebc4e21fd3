import Administration
internal import ArgumentParser
import Commands
import KafkaClient
package import Security

/// The options that say where a password comes from, and how it is hashed.
package struct PasswordOptions: ParsableArguments {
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
    package var iterations = ScramCredential.iterationRange.lowerBound

    package var mechanisms: [SaslMechanism] { chosen.isEmpty ? UserPasswords.mechanisms : chosen }

    package init() {}

    /// Reads the password of a user from the file, from standard input or from the terminal.
    package func read(for user: String) throws -> String { try input.password(of: user) }

    /// Refuses a number of iterations that brokers do not accept.
    package func validate() throws {
        guard ScramCredential.iterationRange.contains(iterations) else {
            throw ValidationError("--iterations must be from 4096 to 16384.")
        }
    }
}

extension SaslMechanism: ExpressibleByArgument {
    package static var allValueStrings: [String] { UserPasswords.mechanisms.map(\.rawValue) }

    package init?(argument: String) {
        guard
            let found = UserPasswords.mechanisms.first(where: {
                $0.rawValue == argument.uppercased()
            })
        else { return nil }
        self = found
    }
}
