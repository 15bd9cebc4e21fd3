import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Security

/// AlterUserScramCredentials (key 51): sets and deletes passwords of users (KIP-554).
package enum AlterUserScramCredentials: Api {
    package static let key = ApiKey.alterUserScramCredentials
    package static let versions: ClosedRange<Int16> = 0...0

    package static func isForController(_ request: AlterUserScramCredentialsRequest) -> Bool {
        true
    }

    package static func isRefusedByBroker(
        _ request: AlterUserScramCredentialsRequest, in context: RequestContext
    ) -> Bool {
        // The check hashes a password, which only an administrator may cause.
        Access(context)?.allows(.alter(.cluster), isAudited: false) ?? true
            && refusal(of: request, in: context) != nil
    }

    /// Refuses what would lock nodes out, or would let the password in their settings take the place of a stored one.
    private static func refusal(
        of request: AlterUserScramCredentialsRequest, in context: RequestContext
    ) -> ClusterError? {
        for deletion in request.deletions {
            guard let mechanism = SaslMechanism(scramNumber: deletion.mechanism),
                context.image.credential(of: deletion.name, mechanism) != nil
            else { continue }
            if let (key, _) = context.loop.configuration.nodeLogin(as: deletion.name, mechanism) {
                return .policyViolation(
                    "Nodes log in as \(deletion.name), so the password in \(key) "
                        + "would still be accepted. Change or remove the option username there first."
                )
            }
            if let refusal = refusal(toChange: deletion.name, mechanism, in: context) {
                return refusal
            }
        }
        let hasOtherNodes: Bool =
            Set(context.image.brokers.keys).union(context.image.controllers.keys).count > 1
        var checked: Set<SaslMechanism> = []
        for upsertion in request.upsertions {
            guard let mechanism = SaslMechanism(scramNumber: upsertion.mechanism),
                let function = mechanism.scram?.function,
                ScramCredential.iterationRange.contains(Int(upsertion.iterations))
            else { continue }
            // A password takes a request for each mechanism, and the first must not succeed if a later one fails.
            let all: [SaslMechanism] = [.scramSHA256, .scramSHA512]
            let logins: [(key: String, credentials: SaslCredentials)] = all.compactMap {
                context.loop.configuration.nodeLogin(as: upsertion.name, $0)
            }
            guard let (key, own) = logins.first else {
                let refusals: [ClusterError] = all.compactMap {
                    refusal(toChange: upsertion.name, $0, in: context)
                }
                if let refusal = refusals.first { return refusal }
                continue
            }
            guard hasOtherNodes,
                checked.insert(mechanism).inserted,
                !ScramCredential(
                    saltedPassword: upsertion.saltedPassword, salt: upsertion.salt,
                    iterations: Int(upsertion.iterations), function
                ).isOf(own.password, function)
            else { continue }
            return .policyViolation(
                "No user was changed. Nodes log in as \(upsertion.name) with the password in \(key), "
                    + "so another one would lock them out. Move the nodes to a second user: see "
                    + "\"Change the nodes' password\" in docs/how-to/security.md.")
        }
        return nil
    }

    /// Refuses to change a user that another node still logs in as, although this one does not.
    private static func refusal(
        toChange user: String, _ mechanism: SaslMechanism, in context: RequestContext
    ) -> ClusterError? {
        guard context.image.credential(of: user, mechanism) != nil else { return nil }
        return context.loop.security.nodes.node(loggedInAs: user, by: mechanism).map { node in
            .policyViolation(
                "Node \(node) is logged in as \(user) by \(mechanism.rawValue), and would be locked out. "
                    + "Restart it with another username in its sasl.jaas.config first.")
        }
    }

    package static func begin(
        _ request: AlterUserScramCredentialsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let alterations =
            request.deletions.map {
                CredentialAlteration($0.name, mechanism: $0.mechanism, .delete)
            }
            + request.upsertions.map(CredentialAlteration.init)
        do throws(ClusterError) {
            if let refusal = refusal(of: request, in: context) { throw refusal }
            let decision = try context.broker.controller.alterCredentials(
                alterations, now: context.loop.wallTime)
            let access: Access? = Access(context)
            let changed: Set<String> = Set(decision.value.filter { $1 == nil }.map(\.user))
            for alteration in alterations where changed.contains(alteration.user) {
                let verb: String = if case .delete = alteration.change { "deleted" } else { "set" }
                access?.noteChange("password \(verb)", "\(Principal(name: alteration.user))")
            }
            return AwaitedImage.outcome(
                response(decision.value), at: decision.offset,
                late: response(decision.value, otherwise: .requestTimedOut), in: context)
        } catch {
            let users = Set(alterations.map(\.user)).sorted()
            return .reply(context.reply(response(users.map { ($0, error) })))
        }
    }

    /// Builds the response; users without an error get the code `otherwise`.
    private static func response(
        _ results: [(user: String, error: ClusterError?)], otherwise: ErrorCode = .none
    ) -> AlterUserScramCredentialsResponse {
        var response = AlterUserScramCredentialsResponse()
        response.results = results.map { user, error in
            AlterUserScramCredentialsResponse.Results(
                user: user, errorCode: (error?.code ?? otherwise).rawValue,
                errorMessage: error?.message)
        }
        return response
    }
}

extension CredentialAlteration {
    fileprivate init(_ upsertion: AlterUserScramCredentialsRequest.Upsertions) {
        self.init(
            upsertion.name, mechanism: upsertion.mechanism,
            .set(
                saltedPassword: upsertion.saltedPassword, salt: upsertion.salt,
                iterations: Int(upsertion.iterations)))
    }
}
