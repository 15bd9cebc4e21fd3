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
        refusal(of: request, in: context) != nil
    }

    /// Refuses to delete the user as whom the nodes log in: the password of their settings would take its place.
    private static func refusal(
        of request: AlterUserScramCredentialsRequest, in context: RequestContext
    ) -> ClusterError? {
        for deletion in request.deletions {
            guard let mechanism = SaslMechanism(scramNumber: deletion.mechanism),
                context.image.credential(of: deletion.name, mechanism) != nil,
                let key = context.loop.configuration.settingWithCredentials(
                    of: deletion.name, mechanism)
            else { continue }
            return .policyViolation(
                "No user was changed. Nodes log in as \(deletion.name), so the password in \(key) "
                    + "would still be accepted. Change or remove the option username there first.")
        }
        return nil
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
            var result = AlterUserScramCredentialsResponse.Results()
            result.user = user
            result.errorCode = (error?.code ?? otherwise).rawValue
            result.errorMessage = error?.message
            return result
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
