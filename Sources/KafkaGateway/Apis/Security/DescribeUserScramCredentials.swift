import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import Security

/// DescribeUserScramCredentials (key 50): which users have a password, and for which mechanisms (KIP-554).
package enum DescribeUserScramCredentials: Api {
    package static let key = ApiKey.describeUserScramCredentials
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: DescribeUserScramCredentialsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let asked = (request.users ?? []).map { ExactName($0.name) }
        var counts: [ExactName: Int] = [:]
        for name in asked { counts[name, default: 0] += 1 }
        var seen: Set<ExactName> = []
        let names =
            asked.isEmpty
            ? context.image.users.map { ExactName($0) } : asked.filter { seen.insert($0).inserted }
        var response = DescribeUserScramCredentialsResponse()
        response.results = names.map { name in
            result(of: name.wrappedValue, isAskedTwice: counts[name, default: 0] > 1, in: context)
        }
        return .reply(context.reply(response))
    }

    private static func result(
        of user: String, isAskedTwice: Bool, in context: RequestContext
    ) -> DescribeUserScramCredentialsResponse.Results {
        var result: DescribeUserScramCredentialsResponse.Results = .init(
            user: user, errorMessage: nil)
        guard !isAskedTwice else {
            result.errorCode = ErrorCode.duplicateResource.rawValue
            result.errorMessage =
                "Cannot describe SCRAM credentials for the same user twice in a single request: "
                + user
            return result
        }
        for mechanism in SaslMechanism.allCases {
            guard let number = mechanism.scram?.number,
                let credential = context.image.credential(of: user, mechanism)
            else { continue }
            result.credentialInfos.append(
                DescribeUserScramCredentialsResponse.Results.CredentialInfos(
                    mechanism: number, iterations: Int32(credential.iterations)))
        }
        if result.credentialInfos.isEmpty {
            result.errorCode = ErrorCode.resourceNotFound.rawValue
            result.errorMessage =
                "Attempt to describe a user credential that does not exist: \(user)"
        }
        return result
    }
}
