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
        var response = GetTelemetrySubscriptionsResponse()
        let id =
            request.clientInstanceId.isZero
            ? Uuid.random(using: &context.loop.random) : request.clientInstanceId
        let (instance, demand) = context.clientInstance(id)
        guard
            instance.admit(isPush: false, intervalMs: demand.intervalMs, now: context.loop.now)
                || instance.lastError == .unknownSubscriptionId
                || instance.lastError == .unsupportedCompressionType
        else {
            response.errorCode = ErrorCode.throttlingQuotaExceeded.rawValue
            return .reply(context.reply(response))
        }
        instance.lastError = .none
        response.clientInstanceId = id
        response.subscriptionId = demand.id(for: id)
        response.acceptedCompressionTypes = [Codec.zstd, .lz4, .gzip, .snappy].map {
            Int8($0.rawValue)
        }
        response.pushIntervalMs = demand.intervalMs
        response.telemetryMaxBytes = Int32(context.maxPushBytes)
        response.deltaTemporality = true
        response.requestedMetrics = demand.metrics
        return .reply(context.reply(response))
    }
}
