import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// AddRaftVoter (key 80): lets a node vote in the quorum of the metadata log (KIP-853).
///
/// - v1: whether the answer waits until the change is committed
package enum AddRaftVoter: Api {
    package static let key = ApiKey.addRaftVoter
    package static let versions: ClosedRange<Int16> = 0...1

    package static func isForController(_ request: AddRaftVoterRequest) -> Bool { true }

    package static func begin(
        _ request: AddRaftVoterRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            AddRaftVoterResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
