import Commands
import KafkaClient
import Security
import Syscalls

/// The passwords that kafka-configs sets and deletes: `--add-config SCRAM-SHA-256=[iterations=8192,password=secret]`.
struct PasswordChanges {
    private let user: String
    private(set) var set: [(mechanism: SaslMechanism, iterations: Int, password: String)] = []
    let deleted: [SaslMechanism]

    /// Parses the passwords to set, and picks the SASL mechanisms out of `deleted`; errors never contain a password.
    init(set: [KeyValue], deleted: [String], of target: QuotaTarget) throws(Failure) {
        user = target.user ?? ""
        self.deleted = deleted.compactMap(SaslMechanism.init(argument:))
        guard set.isEmpty && self.deleted.isEmpty || target.user != nil && target.parts.count == 1
        else {
            throw Failure(
                "a password belongs to one user",
                advice: "Name only --entity-type users --entity-name NAME.",
                exitCode: ExitStatus.usage)
        }
        for setting in set {
            var rest: Substring = setting.value[...]
            var iterations: Int? = -1
            if rest.hasPrefix("iterations=") {
                iterations = Int(rest.dropFirst("iterations=".count).prefix { $0 != "," })
                rest = rest.drop { $0 != "," }.dropFirst()
            }
            let range = ScramCredential.iterationRange
            if iterations == -1 { iterations = range.lowerBound }
            let password = String(rest.dropFirst("password=".count))
            guard let mechanism = SaslMechanism(argument: setting.key), let iterations,
                range.contains(iterations), rest.hasPrefix("password="), !password.isEmpty
            else {
                throw Failure(
                    "the password of \(setting.key) is not valid",
                    advice: "Write SCRAM-SHA-256=[password=TEXT] or "
                        + "SCRAM-SHA-512=[iterations=N,password=TEXT], with N from 4096 to 16384.",
                    exitCode: ExitStatus.usage)
            }
            self.set.append((mechanism, iterations, password))
        }
    }

    func apply(by client: KafkaClient) throws(ClientError) {
        try client.deletePasswords(of: user, for: deleted)
        for (mechanism, iterations, password) in set {
            try client.setPassword(password, of: user, for: [mechanism], iterations: iterations)
        }
    }
}
