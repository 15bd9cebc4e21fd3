import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// UnregisterController (key 94): forgets a controller that will not come back (KIP-1312).
package enum UnregisterController: Api {
    package static let key: ApiKey = .unregisterController
    package static let versions: ClosedRange<Int16> = 0...0

    package static func isForController(_ request: UnregisterControllerRequest) -> Bool { true }

    /// An older controller would close the connection.
    package static func isRefusedByBroker(
        _ request: UnregisterControllerRequest, in context: RequestContext
    ) -> Bool {
        let features: [SupportedFeature]? =
            context.image.controllers[context.image.controllerID]?.features
        return !context.broker.controller.isActive
            && features?.versions(of: SupportedFeature.metadataVersion)
                .contains(SupportedFeature.metadataVersionWithUnregistration) == false
    }

    package static func begin(
        _ request: UnregisterControllerRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            guard !isRefusedByBroker(request, in: context) else { throw .keepsControllers }
            let decision: Controller.Decision<Void> = try context.broker.controller.unregister(
                controller: request.controllerId, now: context.loop.wallTime)
            return AwaitedImage.outcome(
                UnregisterControllerResponse(.none), at: decision.offset,
                late: UnregisterControllerResponse(.requestTimedOut), in: context)
        } catch {
            var response: UnregisterControllerResponse = .init(error.code)
            response.errorMessage = error.message
            return .reply(context.reply(response))
        }
    }
}
