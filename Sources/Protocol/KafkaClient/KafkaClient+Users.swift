import KafkaMessages
import KafkaProtocol
package import Security
import Syscalls

/// A user with passwords for SCRAM.
package struct UserPasswords: Equatable, Sendable {
    package let name: String
    /// The iterations of the password for each mechanism.
    package let iterations: [SaslMechanism: Int]

    package init(_ name: String, _ iterations: [SaslMechanism: Int]) {
        self.name = name
        self.iterations = iterations
    }
}

extension KafkaClient {
    /// The users of the cluster, or those with these names.
    ///
    /// A name that no user has is left out.
    package func users(_ names: [String] = []) throws(ClientError) -> [UserPasswords] {
        var request = DescribeUserScramCredentialsRequest()
        request.users = names.map { name in
            DescribeUserScramCredentialsRequest.Users(name: name)
        }
        let response = try retrying { () throws(ClientError) in
            let response = try ask(request)
            try check(response.errorCode, "users", response.errorMessage)
            return response
        }
        var users: [UserPasswords] = []
        for result in response.results
        where ErrorCode(rawValue: result.errorCode) != .resourceNotFound {
            try check(result.errorCode, "user \(result.user)", result.errorMessage)
            let iterations = result.credentialInfos.compactMap { info in
                SaslMechanism(scramNumber: info.mechanism).map { ($0, Int(info.iterations)) }
            }
            users.append(
                UserPasswords(result.user, Dictionary(iterations) { _, later in later }))
        }
        return users.sorted { $0.name < $1.name }
    }

    /// Sets a user's password for some mechanisms; the cluster does not see the password itself.
    package func setPassword(
        _ password: String, of user: String, for mechanisms: [SaslMechanism], iterations: Int,
        onlyValidating: Bool = false
    ) throws(ClientError) {
        // Kafka allows only one change for each user in a request.
        for mechanism in mechanisms {
            guard let scram = mechanism.scram else { continue }
            var upsertion: AlterUserScramCredentialsRequest.Upsertions = .init(
                name: user, mechanism: scram.number, iterations: Int32(iterations),
                salt: RandomBytes.bytes(24))
            upsertion.saltedPassword = scram.function.key(
                of: Array(password.utf8), salt: upsertion.salt, iterations: iterations)
            let request: AlterUserScramCredentialsRequest = .init(upsertions: [upsertion])
            try alter(request, onlyValidating: onlyValidating)
        }
    }

    /// Deletes a user's passwords for some mechanisms.
    package func deletePasswords(
        of user: String, for mechanisms: [SaslMechanism], onlyValidating: Bool = false
    ) throws(ClientError) {
        for mechanism in mechanisms {
            let deletion: AlterUserScramCredentialsRequest.Deletions = .init(
                name: user, mechanism: mechanism.scram?.number ?? 0)
            let request: AlterUserScramCredentialsRequest = .init(deletions: [deletion])
            try alter(request, onlyValidating: onlyValidating)
        }
    }

    /// To only validate, it names the change twice, which brokers refuse after their other checks (KIP-554).
    private func alter(_ request: AlterUserScramCredentialsRequest, onlyValidating: Bool)
        throws(ClientError)
    {
        var request: AlterUserScramCredentialsRequest = request
        if onlyValidating {
            request.deletions += request.deletions
            request.upsertions += request.upsertions
        }
        try retrying { () throws(ClientError) in
            for result in try change(request).results {
                // A repeated request finds the password deleted.
                let isGone = ErrorCode(rawValue: result.errorCode) == .resourceNotFound
                let isValid: Bool =
                    onlyValidating && result.errorCode == ErrorCode.duplicateResource.rawValue
                guard !(isGone && mayBeDone), !isValid else { continue }
                try check(result.errorCode, "user \(result.user)", result.errorMessage)
            }
        }
    }
}
