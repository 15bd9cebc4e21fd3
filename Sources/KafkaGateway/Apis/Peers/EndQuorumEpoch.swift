import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// EndQuorumEpoch (key 54): the leader of the metadata quorum resigns (KIP-595).
///
/// - v1: the data directories of its successors (KIP-853)
package enum EndQuorumEpoch: Api {
    package static let key = ApiKey.endQuorumEpoch
    package static let versions: ClosedRange<Int16> = 0...1

    package static func begin(
        _ request: EndQuorumEpochRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            EndQuorumEpochResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
