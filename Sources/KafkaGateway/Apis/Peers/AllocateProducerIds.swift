import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// AllocateProducerIds (key 67): a broker gets the next block of ids for its producers (KIP-730).
package enum AllocateProducerIds: Api {
    package static let key = ApiKey.allocateProducerIds
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: AllocateProducerIdsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            let decision = try context.broker.controller.allocateProducerIDs(
                for: request.brokerId, epoch: request.brokerEpoch, now: context.loop.wallTime)
            let response: AllocateProducerIdsResponse = .init(
                producerIdStart: decision.value,
                producerIdLen: Int32(Controller.producerIDBlockSize))
            return AwaitedImage.outcome(
                response, at: decision.offset, late: refusal(.requestTimedOut), in: context)
        } catch {
            return .reply(context.reply(refusal(error.code)))
        }
    }

    private static func refusal(_ code: ErrorCode) -> AllocateProducerIdsResponse {
        AllocateProducerIdsResponse(errorCode: code.rawValue)
    }
}
