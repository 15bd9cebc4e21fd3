import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// BrokerRegistration (key 62): a broker that has started joins the cluster, fenced (KIP-631).
///
/// - v1: whether the broker still has ZooKeeper, which is refused
/// - v2: its data directories (KIP-858)
/// - v3: its epoch when it ended in order (KIP-966)
/// - v4: features whose lowest level is 0
package enum BrokerRegistration: Api {
    package static let key = ApiKey.brokerRegistration
    package static let versions: ClosedRange<Int16> = 0...4

    package static func begin(
        _ request: BrokerRegistrationRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            guard request.clusterId == context.image.clusterID else {
                throw .inconsistentClusterID
            }
            guard !request.isMigratingZkBroker else { throw .brokerNotRegistered(request.brokerId) }
            let decision = try context.broker.growth.admit(
                Registration(request), at: context.loop.now,
                now: context.loop.wallTime)
            return AwaitedImage.outcome(
                response(.none, epoch: decision.value), at: decision.offset,
                late: response(.requestTimedOut), in: context)
        } catch {
            return .reply(context.reply(response(error.code)))
        }
    }

    private static func response(
        _ code: ErrorCode, epoch: Int64 = -1
    ) -> BrokerRegistrationResponse {
        BrokerRegistrationResponse(errorCode: code.rawValue, brokerEpoch: epoch)
    }
}
