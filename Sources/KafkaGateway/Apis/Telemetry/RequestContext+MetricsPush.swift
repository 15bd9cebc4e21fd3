import Bytes
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// The part of PushTelemetry that uses the state of the connection and the loop; the rest is in `ServiceApis`.
extension RequestContext {
    /// A push takes this many times its expanded size in memory while it is labelled.
    private static let pushCopies: Int = 6

    /// The size limit of a push, compressed or not; a broker with little memory accepts less than its setting says.
    package var maxPushBytes: Int {
        min(loop.configuration.telemetryMaxBytes, loop.memory.maxResponseBytes / Self.pushCopies)
    }

    /// Answers a push, and calls `forward` if it is due and belongs to the client's subscription.
    ///
    /// `forward` gets the prefixes of the subscribed metrics, and returns the error code of the response.
    package func admitPush(
        _ request: PushTelemetryRequest, forward: @escaping (_ prefixes: [String]) -> ErrorCode
    ) -> Outcome {
        guard loop.hasCollector else { return .close(.unsupportedRequest) }
        var response = PushTelemetryResponse()
        let id = request.clientInstanceId
        guard id.high != 0 || id.low > 1 else {
            response.errorCode = ErrorCode.invalidRequest.rawValue
            return .reply(reply(response))
        }
        return withClientInstance(
            id, workBytes: Self.pushCopies * maxPushBytes, keptBytes: request.metrics.count
        ) { instance, demand in
            instance.lastError =
                refusal(of: request, by: instance, demand) ?? forward(demand.metrics)
            instance.isTerminating = request.terminating
            response.errorCode = instance.lastError.rawValue
            return reply(response)
        }
    }

    private func refusal(
        of request: PushTelemetryRequest, by instance: ClientInstance,
        _ demand: SubscriptionSet.Demand
    ) -> ErrorCode? {
        guard !instance.isTerminating else { return .invalidRequest }
        guard
            instance.admit(isPush: true, intervalMs: demand.intervalMs, now: loop.now)
                || request.terminating
        else { return .throttlingQuotaExceeded }
        return request.subscriptionId == demand.id(for: instance.id) ? nil : .unknownSubscriptionId
    }

    /// Whether both the connection and the loop have some of their ``ExpansionBudget`` left.
    package var mayExpandMetrics: Bool {
        !connection.metricsBudget.isSpent(now: loop.now)
            && !loop.metricsBudget.isSpent(now: loop.now)
    }

    /// Charges expanded bytes to both budgets.
    package func chargeMetricsExpansion(_ byteCount: Int) {
        connection.metricsBudget.spend(byteCount)
        loop.metricsBudget.spend(byteCount)
    }
}
