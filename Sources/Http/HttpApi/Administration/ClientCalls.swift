import Administration
import Encoding
import KafkaClient

/// The endpoints that tell which clients and partitions are busy.
enum ClientCalls {
    static var endpoints: [Endpoint] {
        let shared: [String] = ["topic", "partition", "sampleMs", "limit"]
        let filters: [String] = ["user", "client", "host", "software", "broker", "throttled", "by"]
        return [
            Endpoint("GET", "/clients", query: shared + filters) { .json(try clients($0)) },
            Endpoint("GET", "/top", query: shared) { call in
                let limit: Int = try limit(of: call, byDefault: 10)
                return .json(try activity(call, rows: 4 * limit).top(limit: limit))
            },
        ]
    }

    private static func clients(_ call: ApiCall) throws -> JSON {
        var filter: ClientFilter = ClientFilter()
        filter.user = call.query.text("user")
        filter.clientID = call.query.text("client")
        filter.host = call.query.text("host")
        filter.software = call.query.text("software")
        filter.broker = try call.query.integer("broker", in: 0...Int64(Int32.max)).map { Int32($0) }
        filter.isThrottled = try call.query.flag("throttled")
        let grouping: ClientSum.Grouping =
            try call.query.choice("by", of: ClientSum.Grouping.allCases) { $0.rawValue }
            ?? .connection
        let limit: Int = try limit(of: call, byDefault: 1000)
        let activity: ClientActivity = try activity(call, rows: limit)
        return activity.json(of: activity.clients(by: grouping, matching: filter), limit: limit)
    }

    private static func limit(of call: ApiCall, byDefault usual: Int64) throws -> Int {
        Int(try call.query.integer("limit", in: 1...10_000) ?? usual)
    }

    private static func activity(_ call: ApiCall, rows: Int) throws -> ClientActivity {
        let sampleMs: Int64 =
            try call.query.integer("sampleMs", in: ClientActivity.Scope.sampleRangeMs) ?? 2000
        let scope: ClientActivity.Scope = .init(
            sampleMs: Int32(sampleMs), topic: call.query.text("topic"),
            partition: try call.query.integer("partition", in: 0...Int64(Int32.max)).map {
                Int32($0)
            })
        guard scope.partition == nil || scope.topic != nil else {
            throw ApiError(400, "the parameter partition needs the parameter topic")
        }
        try call.requireThread()
        // The brokers' answers have all connections, whatever the limit.
        try call.hold(rows: max(rows, 1000))
        return try ClientActivity(scope, by: call.client)
    }
}
