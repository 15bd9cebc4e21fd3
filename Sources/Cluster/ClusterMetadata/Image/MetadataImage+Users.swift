import KafkaMessages
package import Security

/// The users of SCRAM, whom all brokers know.
extension MetadataImage {
    /// What is kept of a user's password for a mechanism; nil if the user has none.
    package func credential(of user: String, _ mechanism: SaslMechanism) -> ScramCredential? {
        guard let number = mechanism.scram?.number,
            case .scramCredential(let record)? = kept[
                .scramCredential(user: ExactName(user), mechanism: number)]
        else { return nil }
        return ScramCredential(
            salt: record.salt, iterations: Int(record.iterations), storedKey: record.storedKey,
            serverKey: record.serverKey)
    }

    /// The key for the salts of users who do not exist; nil until a broker has registered a data directory.
    ///
    /// The id of a directory is random, outlasts restarts, and is known to all nodes but to no client without a
    /// login. The id of the cluster can be guessed. A key made of a password would let clients test guesses offline.
    package var saltSecret: String? {
        brokers.keys.min().flatMap { brokers[$0]?.directories.min() }.map { "\($0)" }
    }

    /// The names of all users, sorted.
    package var users: [String] {
        let names = kept.all.compactMap { record in
            if case .scramCredential(let record) = record { ExactName(record.name) } else { nil }
        }
        return Set(names).map(\.wrappedValue).sorted()
    }
}
