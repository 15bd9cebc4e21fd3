import Administration
import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security

/// The endpoint that returns the load of each broker during the last hour.
enum HistoryCalls {
    static var endpoints: [Endpoint] {
        [Endpoint("GET", "/history", query: ["since"]) { .json(try history($0)) }]
    }

    private static func history(_ call: ApiCall) throws -> JSON {
        guard call.request.permissions.allowsOnCluster(.describe) else {
            throw ClientError.refused(
                .clusterAuthorizationFailed, subject: "the cluster", message: nil)
        }
        let request: DescribeHistoryRequest = .init(
            sinceMs: try call.query.integer("since", in: 0...Int64.max) ?? 0)
        var nodes: [JSON] = []
        var missing = Set(call.broker.image.brokers.keys)
        // Each broker keeps an hour of samples, one every 10 seconds.
        try call.hold(rows: 360 * missing.count)
        try BrokerPoll(call.client, topics: []).visit { broker in
            let told = try call.client.ask(request, of: .broker(broker))
            guard told.isKept else { return }
            missing.remove(broker)
            nodes.append(
                .object([("node", JSON(broker)), ("samples", .array(told.samples.map(json)))]))
        }
        return .object([
            ("intervalMs", .int(NodeHistory.intervalMs)), ("nodes", .array(nodes)),
            ("missing", JSON(ids: missing.sorted())),
        ])
    }

    private static func json(_ sample: NodeHistory.Sample) -> JSON {
        func rate(_ value: Double) -> JSON { .double((value * 10).rounded() / 10) }
        func milliseconds(_ micros: Int64) -> JSON {
            micros < 0 ? .null : .double(Double(micros) / 1000)
        }
        func bytes(_ count: Int64) -> JSON { count < 0 ? .null : .int(count) }
        return .object([
            ("time", .int(sample.timeMs)), ("bytesIn", rate(sample.bytesIn)),
            ("bytesOut", rate(sample.bytesOut)), ("recordsIn", rate(sample.recordsIn)),
            ("requests", rate(sample.requests)),
            ("produceP50Ms", milliseconds(sample.produceMedianMicros)),
            ("produceP99Ms", milliseconds(sample.produceTailMicros)),
            ("diskUsed", bytes(sample.diskUsed)), ("diskTotal", bytes(sample.diskTotal)),
            ("logBytes", bytes(sample.logBytes)),
        ])
    }
}
