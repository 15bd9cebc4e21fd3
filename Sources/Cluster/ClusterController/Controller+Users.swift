package import ClusterMetadata
import KafkaMessages
import Security
package import Syscalls

/// What is to be changed about a user's password for one mechanism (KIP-554).
package struct CredentialAlteration: Sendable {
    package let user: String
    /// The mechanism's number in the protocol.
    package let mechanism: Int8
    package let change: Change

    package init(_ user: String, mechanism: Int8, _ change: Change) {
        self.user = user
        self.mechanism = mechanism
        self.change = change
    }

    /// What is to become of a password.
    package enum Change: Sendable {
        case delete
        case set(saltedPassword: [UInt8], salt: [UInt8], iterations: Int)
    }
}

extension Controller {
    /// Changes passwords: all that is asked for a user, or nothing (S-7).
    ///
    /// - Returns: each user, in the order of their first mention, and why nothing was changed.
    package func alterCredentials(
        _ alterations: [CredentialAlteration], now: Timestamp
    ) throws(ClusterError) -> Decision<[(user: String, error: ClusterError?)]> {
        let byUser = Dictionary(grouping: alterations) { ExactName($0.user) }
        return try decide(now: now) { draft in
            var seen: Set<ExactName> = []
            return alterations.map(\.user).filter { seen.insert(ExactName($0)).inserted }.map {
                user in
                do throws(ClusterError) {
                    try draft.alter(byUser[ExactName(user)] ?? [])
                    return (user, nil)
                } catch {
                    return (user, error)
                }
            }
        }
    }
}

extension Draft {
    /// Changes the passwords of one user.
    fileprivate mutating func alter(_ alterations: [CredentialAlteration]) throws(ClusterError) {
        guard Set(alterations.map(\.mechanism)).count == alterations.count else {
            throw .alteredTwice("A user credential cannot be altered twice in the same request")
        }
        guard alterations.count <= room else { throw .tooManyChanges }
        let records = try alterations.map { one throws(ClusterError) in try record(of: one) }
        for record in records { add(record) }
    }

    private func record(of alteration: CredentialAlteration) throws(ClusterError) -> MetadataRecord
    {
        guard !alteration.user.isEmpty else {
            throw .unacceptableCredential("Username must not be empty")
        }
        guard let function = SaslMechanism(scramNumber: alteration.mechanism)?.scram?.function
        else { throw .unknownMechanism }
        let subject = RetainedRecords.Subject.scramCredential(
            user: ExactName(alteration.user), mechanism: alteration.mechanism)
        switch alteration.change {
        case .delete:
            guard image.kept[subject] != nil else { throw .unknownCredential }
            let record: RemoveUserScramCredentialRecord = .init(
                name: alteration.user, mechanism: alteration.mechanism)
            return .removeScramCredential(record)
        case .set(let saltedPassword, let salt, let iterations):
            let range = ScramCredential.iterationRange
            guard range.contains(iterations) else {
                throw .unacceptableCredential(
                    iterations < range.lowerBound ? "Too few iterations" : "Too many iterations")
            }
            guard saltedPassword.count == function.byteCount, 1...255 ~= salt.count,
                alteration.user.utf8.count <= 1024
            else {
                throw .unacceptableCredential(
                    "The salted password, the salt or the name has a wrong length")
            }
            try checkRoom(for: RetainedRecords.recordByteCount, isNew: image.kept[subject] == nil)
            let credential = ScramCredential(
                saltedPassword: saltedPassword, salt: salt, iterations: iterations, function)
            return .scramCredential(
                UserScramCredentialRecord(
                    alteration.user, mechanism: alteration.mechanism, credential))
        }
    }
}

extension UserScramCredentialRecord {
    init(_ user: String, mechanism: Int8, _ credential: ScramCredential) {
        self.init()
        name = user
        self.mechanism = mechanism
        salt = credential.salt
        storedKey = credential.storedKey
        serverKey = credential.serverKey
        iterations = Int32(credential.iterations)
    }
}
