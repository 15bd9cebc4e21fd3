import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// AssignReplicasToDirs (key 73): a broker says in which data directories its replicas are (KIP-858).
package enum AssignReplicasToDirs: Api {
    package static let key = ApiKey.assignReplicasToDirs
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: AssignReplicasToDirsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            let decision = try context.broker.controller.assignReplicas(
                request, now: context.loop.wallTime)
            return AwaitedImage.outcome(
                decision.value, at: decision.offset, late: refusal(.requestTimedOut), in: context)
        } catch {
            return .reply(context.reply(refusal(error.code)))
        }
    }

    private static func refusal(_ code: ErrorCode) -> AssignReplicasToDirsResponse {
        AssignReplicasToDirsResponse(errorCode: code.rawValue)
    }
}
