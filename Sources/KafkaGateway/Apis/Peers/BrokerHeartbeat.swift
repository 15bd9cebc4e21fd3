import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// BrokerHeartbeat (key 63): a broker says that it is alive, and learns how it takes part (KIP-631).
///
/// - v1: data directories that have failed (KIP-858); in tags of Strom's own, those that are full, hang or are slow,
///   and the brokers that are silent or slow; the response names those that are silent to the controller
/// - v2: data directories that are cordoned (KIP-1066)
package enum BrokerHeartbeat: Api {
    package static let key = ApiKey.brokerHeartbeat
    package static let versions: ClosedRange<Int16> = 0...2

    package static func begin(
        _ request: BrokerHeartbeatRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let heartbeat = ClusterController.Heartbeat(
            broker: request.brokerId, epoch: request.brokerEpoch,
            metadataOffset: Offset(rawValue: request.currentMetadataOffset),
            wantsFence: request.wantFence, wantsShutdown: request.wantShutDown,
            offlineDirectories: request.offlineLogDirs,
            cordonedDirectories: request.cordonedLogDirs, disks: DiskReport(request),
            peers: PeerReport(request))
        context.connection.heartbeats = (request.brokerId, request.brokerEpoch)
        do throws(ClusterError) {
            let decision = try context.broker.controller.answer(
                heartbeat, at: context.loop.now,
                now: context.loop.wallTime)
            if !heartbeat.peers.isEmpty { context.broker.core.reviewHolds() }
            var response: BrokerHeartbeatResponse = .init(
                isCaughtUp: decision.value.isCaughtUp, isFenced: decision.value.isFenced,
                shouldShutDown: decision.value.mayEnd)
            response.silentBrokers = context.broker.silence.silentBrokers.sorted()
            if heartbeat.disks != .sound { response.metadataOffset = decision.offset.rawValue }
            return AwaitedImage.outcome(
                response, at: decision.offset, late: refusal(.requestTimedOut), in: context)
        } catch {
            return .reply(context.reply(refusal(error.code)))
        }
    }

    private static func refusal(_ code: ErrorCode) -> BrokerHeartbeatResponse {
        BrokerHeartbeatResponse(errorCode: code.rawValue)
    }
}
