import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// UpdateRaftVoter (key 82): a voter has other addresses or versions (KIP-853).
package enum UpdateRaftVoter: Api {
    package static let key = ApiKey.updateRaftVoter
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: UpdateRaftVoterRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            UpdateRaftVoterResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
