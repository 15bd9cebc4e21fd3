import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// ControllerRegistration (key 70): a controller registers its endpoints and supported features (KIP-919).
package enum ControllerRegistration: Api {
    package static let key = ApiKey.controllerRegistration
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: ControllerRegistrationRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            let decision = try context.broker.controller.register(
                ControllerImage(request), now: context.loop.wallTime)
            return AwaitedImage.outcome(
                response(.none, nil), at: decision.offset, late: response(.requestTimedOut, nil),
                in: context)
        } catch {
            return .reply(context.reply(response(error.code, error.message)))
        }
    }

    private static func response(
        _ code: ErrorCode, _ message: String?
    ) -> ControllerRegistrationResponse {
        ControllerRegistrationResponse(errorCode: code.rawValue, errorMessage: message)
    }
}
