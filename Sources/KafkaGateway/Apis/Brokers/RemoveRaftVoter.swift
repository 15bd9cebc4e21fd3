import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// RemoveRaftVoter (key 81): removes a voter from the metadata quorum (KIP-853).
package enum RemoveRaftVoter: Api {
    package static let key = ApiKey.removeRaftVoter
    package static let versions: ClosedRange<Int16> = 0...0

    package static func isForController(_ request: RemoveRaftVoterRequest) -> Bool { true }

    package static func begin(
        _ request: RemoveRaftVoterRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            RemoveRaftVoterResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
