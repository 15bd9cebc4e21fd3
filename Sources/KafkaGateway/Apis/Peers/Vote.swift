import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// Vote (key 52): a candidate asks for a vote in the metadata quorum (KIP-595).
///
/// - v1: the data directories of both nodes (KIP-853)
/// - v2: asks only whether the vote would be given (KIP-996)
package enum Vote: Api {
    package static let key = ApiKey.vote
    package static let versions: ClosedRange<Int16> = 0...2

    package static func begin(
        _ request: VoteRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            VoteResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
