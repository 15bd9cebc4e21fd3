import Bytes
package import KafkaMessages
package import KafkaProtocol

/// GetTelemetrySubscriptions (key 71): which metrics a client is to push, and how often (KIP-714).
package enum GetTelemetrySubscriptions: OpenApi {
    package static let key = ApiKey.getTelemetrySubscriptions
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: GetTelemetrySubscriptionsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        guard context.loop.hasCollector else { return .close(.unsupportedRequest) }
        let id =
            request.clientInstanceId.isZero
            ? Uuid.random(using: &context.loop.random) : request.clientInstanceId
        return context.withClientInstance(id) { instance, demand in
            context.reply(response(to: instance, demand, in: context))
        }
    }

    private static func response(
        to instance: ClientInstance, _ demand: SubscriptionSet.Demand, in context: RequestContext
    ) -> GetTelemetrySubscriptionsResponse {
        var response: GetTelemetrySubscriptionsResponse = GetTelemetrySubscriptionsResponse()
        guard
            instance.admit(isPush: false, intervalMs: demand.intervalMs, now: context.loop.now)
                || instance.lastError == .unknownSubscriptionId
                || instance.lastError == .unsupportedCompressionType
        else {
            response.errorCode = ErrorCode.throttlingQuotaExceeded.rawValue
            return response
        }
        instance.lastError = .none
        response.clientInstanceId = instance.id
        response.subscriptionId = demand.id(for: instance.id)
        response.acceptedCompressionTypes = [Codec.zstd, .lz4, .gzip, .snappy].map {
            Int8($0.rawValue)
        }
        response.pushIntervalMs = demand.intervalMs
        response.telemetryMaxBytes = Int32(context.maxPushBytes)
        response.deltaTemporality = true
        response.requestedMetrics = demand.metrics
        return response
    }
}
