import Administration
import Encoding
import KafkaClient
import KafkaMessages
import ServiceMessages

/// The endpoints for what the object store holds: tiered records and tables.
enum StorageCalls {
    static var endpoints: [Endpoint] {
        [
            Endpoint("GET", "/tier", query: ["topic"]) { .json(try tier($0)) },
            Endpoint("GET", "/tables") { .json(try tables($0)) },
            Endpoint("GET", "/tables/{table}") { .json(try table($0).json) },
            Endpoint("DELETE", "/tables/{table}") { .json(try drop($0)) },
            Endpoint("POST", "/tables/{table}/delete/preview", changes: false) {
                .json(try $0.preview([.dropLakeTable(unfilledTable($0))]))
            },
            Endpoint("POST", "/tables/{table}/flush", pool: .scans) { .json(try flush($0)) },
        ]
    }

    private static func tier(_ call: ApiCall) throws -> JSON {
        let (poll, partitions) = try call.pollOfTopics()
        return poll.list(
            "partitions",
            try TieredPartition.all(among: partitions, by: poll, call.client).map(\.json))
    }

    private static func tables(_ call: ApiCall) throws -> JSON {
        .array(try withLake(call) { try $0.list() }.map(\.json))
    }

    private static func table(_ call: ApiCall) throws -> TableReport {
        let name = try call.subject()
        guard let report = try withLake(call, { try $0.status(of: name) }) else {
            throw ApiError(404, because: .noTable(name))
        }
        return report
    }

    private static func unfilledTable(_ call: ApiCall) throws -> TableReport {
        let report: TableReport = try table(call)
        try ApiError.failing(with: 409) { try report.requireUnfilled() }
        return report
    }

    private static func drop(_ call: ApiCall) throws -> JSON {
        let report: TableReport = try unfilledTable(call)
        _ = try withLake(call) { try $0.ask(.drop, about: call.subject()) }
        return report.json
    }

    private static func flush(_ call: ApiCall) throws -> JSON {
        let name = try call.subject()
        guard let report = try withLake(call, { try $0.ask(.flush, about: name) })?.tables.first
        else {
            throw ApiError(404, because: .noFilledTable(name))
        }
        return report.json
    }

    static func withLake<Result>(_ call: ApiCall, _ body: (LakeClient) throws -> Result)
        throws -> Result
    {
        let lake = LakeClient(
            call.client, timeoutMs: call.client.answerTimeoutMs,
            lateAdvice: "The broker goes on; the table's status shows how far it is.")
        return try ApiError.failing(with: 503) { try body(lake) }
    }
}
