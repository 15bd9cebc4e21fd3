import ClusterBroker
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import OtlpService
import Syscalls

/// PushTelemetry (key 72): the metrics of a client, for the collector (KIP-714).
///
/// The answer does not wait for the collector.
enum PushTelemetry: OpenApi {
    static let key = ApiKey.pushTelemetry
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: PushTelemetryRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        context.admitPush(request) { prefixes in forward(request, prefixes: prefixes, in: context) }
    }

    /// Labels the metrics whose names have one of the prefixes, and queues them for the collector.
    private static func forward(
        _ request: PushTelemetryRequest, prefixes: [String], in context: RequestContext
    ) -> ErrorCode {
        guard let codec = Codec(rawValue: Int16(request.compressionType)) else {
            return .unsupportedCompressionType
        }
        guard request.metrics.count <= context.maxPushBytes else {
            return refuse(.tooLarge, in: context)
        }
        guard !request.metrics.isEmpty, !prefixes.isEmpty,
            let service = context.loop.broker.service(OtlpService.self)
        else { return .none }
        do throws(ClientPayload.Flaw) {
            let metrics = try ClientPayload.request(
                of: try expanded(request.metrics, codec, in: context),
                limit: context.maxPushBytes, prefixes: prefixes,
                labels: context.telemetryLabels(of: request.clientInstanceId))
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
        guard context.mayExpandMetrics else { throw .tooFrequent }
        // A payload that fails to expand is not parsed, so it is charged much less.
        var cost = context.maxPushBytes / 32
        defer { context.chargeMetricsExpansion(cost) }
        let metrics = try ClientPayload.expanded(payload, codec, limit: context.maxPushBytes)
        cost = metrics.count
        return metrics
    }

    /// Warns the operator, once a minute for each address.
    private static func refuse(_ flaw: ClientPayload.Flaw, in context: RequestContext) -> ErrorCode
    {
        context.loop.broker.service(OtlpService.self)?.noteRefusal()
        let (code, reason): (ErrorCode, String) =
            switch flaw {
            case .tooLarge:
                (
                    .telemetryTooLarge,
                    "they exceed \(context.maxPushBytes) bytes (telemetry.max.bytes)"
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
