import Bytes
import ClusterBroker
package import KafkaMessages
package import KafkaProtocol
import OtlpService
import Syscalls

/// PushTelemetry (key 72): the metrics of a client, for the collector (KIP-714).
///
/// The answer does not wait for the collector.
package enum PushTelemetry: OpenApi {
    package static let key = ApiKey.pushTelemetry
    package static let versions: ClosedRange<Int16> = 0...0

    /// A push takes so many times its expanded size while it is labelled.
    static let copies: Int = 6

    package static func begin(
        _ request: PushTelemetryRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard context.loop.hasCollector else { return .close }
        var response = PushTelemetryResponse()
        let id = request.clientInstanceId
        guard id.high != 0 || id.low > 1 else {
            response.errorCode = ErrorCode.invalidRequest.rawValue
            return .reply(context.reply(response))
        }
        // Before anything changes: a request without memory is begun again later.
        guard context.loop.memory.take(forWork: copies * context.largestPush) else { return .close }
        let (instance, demand) = context.clientInstance(id)
        instance.lastError = take(request, of: instance, demand, in: context)
        instance.isTerminating = request.terminating
        response.errorCode = instance.lastError.rawValue
        return .reply(context.reply(response))
    }

    private static func take(
        _ request: PushTelemetryRequest, of instance: ClientInstance,
        _ demand: MetricsSubscriptions.Demand, in context: RequestContext
    ) -> ErrorCode {
        guard !instance.isTerminating else { return .invalidRequest }
        guard
            instance.admit(isPush: true, intervalMs: demand.intervalMs, now: context.loop.now)
                || request.terminating
        else { return .throttlingQuotaExceeded }
        guard request.subscriptionId == demand.id(for: instance.id) else {
            return .unknownSubscriptionId
        }
        guard let codec = Codec(rawValue: Int16(request.compressionType)) else {
            return .unsupportedCompressionType
        }
        guard request.metrics.count <= context.largestPush else {
            return refuse(.tooLarge, in: context)
        }
        guard !request.metrics.isEmpty, !demand.metrics.isEmpty,
            let service = context.broker.service(OtlpService.self)
        else { return .none }
        do throws(ClientPayload.Flaw) {
            let metrics = try ClientPayload.request(
                of: try expanded(request.metrics, codec, in: context),
                limit: context.largestPush, prefixes: demand.metrics,
                labels: context.telemetryLabels(of: instance.id))
            service.forward(metrics, from: "\(context.connection.peerAddress)".hashValue)
            return .none
        } catch {
            return refuse(error, in: context)
        }
    }

    private static func expanded(_ payload: [UInt8], _ codec: Codec, in context: RequestContext)
        throws(ClientPayload.Flaw) -> [UInt8]
    {
        guard codec != Codec.none else { return payload }
        let (connection, loop) = (context.connection, context.loop)
        let now = loop.now
        if connection.metricsBudget.isSpent(now: now) || loop.metricsBudget.isSpent(now: now) {
            throw .tooFrequent
        }
        // What fails here is not read, and so costs much less.
        var cost = context.largestPush / 32
        defer {
            connection.metricsBudget.spend(cost)
            loop.metricsBudget.spend(cost)
        }
        let metrics = try ClientPayload.expanded(payload, codec, limit: context.largestPush)
        cost = metrics.count
        return metrics
    }

    /// Warns the operator, once a minute for each address.
    private static func refuse(_ flaw: ClientPayload.Flaw, in context: RequestContext) -> ErrorCode
    {
        context.broker.service(OtlpService.self)?.noteRefusal()
        let (code, reason): (ErrorCode, String) =
            switch flaw {
            case .tooLarge:
                (
                    .telemetryTooLarge,
                    "they exceed \(context.largestPush) bytes (telemetry.max.bytes)"
                )
            case .tooFrequent:
                (.throttlingQuotaExceeded, "too many arrive; raise the subscription's interval.ms")
            case .malformed(let reason): (.invalidRecord, reason)
            }
        let peer = context.connection.peerAddress
        context.loop.warnings.warn(
            about: "metrics from \(peer.ip)", now: context.loop.now,
            "the metrics of a client are refused",
            ["peer": "\(peer)", "reason": reason])
        return code
    }
}
