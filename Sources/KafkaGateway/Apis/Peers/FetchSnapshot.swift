import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// FetchSnapshot (key 59): bytes of a snapshot of the metadata log (KIP-630).
///
/// - v1: the data directory of the node that asks (KIP-853)
package enum FetchSnapshot: Api {
    package static let key = ApiKey.fetchSnapshot
    package static let versions: ClosedRange<Int16> = 0...1

    package static func begin(
        _ request: FetchSnapshotRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.awaitQuorum {
            context.broker.quorumServer.answer(request, $0.give)
        } late: {
            FetchSnapshotResponse(errorCode: ErrorCode.requestTimedOut.rawValue)
        }
    }
}
