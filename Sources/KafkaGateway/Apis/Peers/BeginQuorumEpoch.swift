import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// BeginQuorumEpoch (key 53): the new leader of the metadata quorum announces itself (KIP-595).
///
/// - v1: its addresses, and the data directory of the receiver (KIP-853)
package enum BeginQuorumEpoch: Api {
    package static let key = ApiKey.beginQuorumEpoch
    package static let versions: ClosedRange<Int16> = 0...1

    package static func begin(
        _ request: BeginQuorumEpochRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            BeginQuorumEpochResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
