import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// UnregisterBroker (key 64): forgets a broker that will not come back (KIP-500).
package enum UnregisterBroker: Api {
    package static let key = ApiKey.unregisterBroker
    package static let versions: ClosedRange<Int16> = 0...0

    package static func isForController(_ request: UnregisterBrokerRequest) -> Bool { true }

    package static func begin(
        _ request: UnregisterBrokerRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            let decision = try context.broker.growth.dismiss(
                request.brokerId, now: context.loop.wallTime)
            return AwaitedImage.outcome(
                response(.none, ""), at: decision.offset, late: response(.requestTimedOut, ""),
                in: context)
        } catch {
            return .reply(context.reply(response(error.code, error.message)))
        }
    }

    private static func response(_ code: ErrorCode, _ message: String) -> UnregisterBrokerResponse {
        UnregisterBrokerResponse(errorCode: code.rawValue, errorMessage: message)
    }
}
