import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// AlterPartition (key 56): a leader tells the controller which replicas are in sync (KIP-497).
///
/// - v3: the epochs of the replicas' brokers (KIP-903)
package enum AlterPartition: Api {
    package static let key = ApiKey.alterPartition
    package static let versions: ClosedRange<Int16> = 2...3

    package static func begin(
        _ request: AlterPartitionRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            let decision = try context.broker.controller.alterPartitions(
                request, now: context.loop.wallTime)
            return AwaitedImage.outcome(
                decision.value, at: decision.offset, late: refusal(.requestTimedOut), in: context)
        } catch {
            return .reply(context.reply(refusal(error.code)))
        }
    }

    private static func refusal(_ code: ErrorCode) -> AlterPartitionResponse {
        AlterPartitionResponse(errorCode: code.rawValue)
    }
}
