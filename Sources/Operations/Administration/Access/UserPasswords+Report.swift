package import Encoding
package import KafkaClient
package import Security
import Syscalls

extension UserPasswords {
    /// The mechanisms for which users can have passwords.
    package static let mechanisms: [SaslMechanism] = SaslMechanism.allCases.filter {
        $0.scram != nil
    }

    /// Those for which this user has one.
    package var mechanisms: [SaslMechanism] { Self.mechanisms.filter { iterations[$0] != nil } }

    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([("name", .string(name)), ("mechanisms", JSON(names: mechanisms.map(\.rawValue)))])
    }
}

extension KafkaClient {
    /// Gives a user a password for these mechanisms, and deletes those for the others, so that no old one stays valid.
    package func replacePasswords(
        of user: UserPasswords, by password: String, for mechanisms: [SaslMechanism],
        iterations: Int, onlyValidating: Bool = false
    ) throws(ClientError) {
        try setPassword(
            password, of: user.name, for: mechanisms, iterations: iterations,
            onlyValidating: onlyValidating)
        try deletePasswords(
            of: user.name, for: user.mechanisms.filter { !mechanisms.contains($0) },
            onlyValidating: onlyValidating)
    }

    /// Deletes all passwords of a user, or none if the cluster refuses one.
    package func delete(_ user: UserPasswords, onlyValidating: Bool = false) throws(ClientError) {
        try deletePasswords(of: user.name, for: user.mechanisms, onlyValidating: true)
        if !onlyValidating { try deletePasswords(of: user.name, for: user.mechanisms) }
    }

    /// Fails if a user has the name: to add it would replace the password.
    package func requireNoUser(_ name: String) throws {
        guard try !users([name]).isEmpty else { return }
        throw Failure(
            "user \(name) already exists",
            advice: "`\(commandLine("user password", name))` changes the password.")
    }
}

extension Failure {
    /// No user has the name.
    package init(noUser name: String) {
        self.init("user \(name) does not exist", advice: "`strom user list` shows all users.")
    }
}
