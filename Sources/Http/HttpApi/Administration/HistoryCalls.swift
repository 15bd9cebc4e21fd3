import Administration
import ClusterBroker
import ClusterMetadata
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// The endpoints that return the load of each broker, and the lag of each group, during the last hour.
enum HistoryCalls {
    static func endpoints(lags: LagSampler) -> [Endpoint] {
        [
            Endpoint("GET", "/history", query: ["since"]) { .json(try history($0)) },
            Endpoint("GET", "/history/lags", query: ["group"]) {
                .json(try self.lags($0, in: lags.history.withLock { $0 }))
            },
        ]
    }

    /// Only the groups that the caller may see with all their topics, because a sample is their sum.
    private static func lags(_ call: ApiCall, in history: LagHistory) throws -> JSON {
        let wanted: String? = try call.name("group")
        var visible: Set<String> = []
        let poll: BrokerPoll = try BrokerPoll(call.client, topics: [])
        poll.visit { broker in
            // DESCRIBE on the cluster lists all groups, but gives the offsets of none.
            let listed: [GroupListing] = try call.client.groups(at: broker).filter {
                $0.id == wanted ?? $0.id && history.groups[$0.id] != nil
            }
            visible.formUnion(try call.client.committedOffsets(of: listed, at: broker).keys)
        }
        let shown: [(key: String, value: LagHistory.Series)] = history.groups.filter {
            name, series in
            visible.contains(name)
                && series.topics.allSatisfy {
                    call.request.permissions.shows(.describe, onTopic: $0)
                }
        }.sorted { $0.key < $1.key }
        try call.hold(rows: shown.reduce(0) { $0 + 1 + $1.value.samples.count / 8 })
        let rows: [JSON] = shown.map { name, series in
            .object([
                ("group", .string(name)), ("fallingBehind", .bool(series.isFallingBehind)),
                ("samples", series.json),
            ])
        }
        return poll.list("groups", rows).with([("intervalMs", .int(LagHistory.intervalMs))])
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
