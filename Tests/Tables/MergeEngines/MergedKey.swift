import Bytes
import Configuration
import Encoding
import KafkaProtocol
import SchemaClient
import SchemaCore
import SchemaFormats
import SchemaRegistry
import Testing

@testable import MergeEngines

/// One key of the merged table `t`, to which a rule applies changes.
final class MergedKey {
    typealias Headers = [(name: String, value: [UInt8]?)]

    let rule: MergeRule
    private(set) var row = MergedRow()

    /// The Avro records with the fields `n` and `s` (id 1), and with `n`, `s` and `x` (id 2).
    static let records: [(type: String, text: String)] = [2, 3].map { count in
        let fields = [("n", "long"), ("s", "string"), ("x", "long")].prefix(count).map {
            name, type in
            #"{"name":"\#(name)","type":["null","\#(type)"],"default":null}"#
        }
        return (
            "AVRO", #"{"type":"record","name":"R","fields":[\#(fields.joined(separator: ","))]}"#
        )
    }

    init(
        _ engine: String, _ others: [String: String] = [:],
        schemas: [(type: String, text: String)] = records
    ) throws {
        rule = try Self.rule(others.merging(["strom.merge": engine]) { $1 })
        var registry = Registry(clusterID: "cluster")
        var offset: Int64 = 0
        let versions = schemas.map { #"{"schemaType":"\#($0)","schema":\#(JSON.string($1).text)}"# }
        for (method, path, body) in [("PUT", ["config"], #"{"compatibility":"NONE"}"#)]
            + versions.map({ ("POST", ["subjects", "t-value", "versions"], $0) })
        {
            let request = RegistryRequest(
                method: method, segments: path, query: [], body: Array(body.utf8))
            for record in registry.decide(request, allowing: { _ in true }).batches.joined() {
                _ = registry.apply(record, at: offset)
                offset += 1
            }
        }
        rule.use(RecordSchemas(SchemaCache()) { [registry] in $0(registry) })
    }

    private static func rule(_ settings: [String: String]) throws -> MergeRule {
        let limit = TopicConfiguration(overrides: settings).maxMessageBytes
        return try #require(
            MergeRule(of: "t", TopicDefinition(settings), .topicName, maxRowBytes: limit))
    }

    /// The row as text.
    var json: String? { row.value.map { String(decoding: $0, as: UTF8.self) } }

    /// Applies a change in JSON, or a delete for nil, and returns whether the table gets a record.
    @discardableResult
    func apply(_ json: String?, _ headers: [String: String] = [:]) throws -> Bool {
        try apply(bytes: json.map { Array($0.utf8) }, headers)
    }

    @discardableResult
    func apply(bytes: [UInt8]?, _ headers: [String: String] = [:]) throws -> Bool {
        switch try with(bytes, headers, { try rule.apply($0, to: row) }) {
        case .ignored: return false
        case .taken(let new), .merged(let new, _): row = new
        }
        return true
    }

    /// Calls `body` with a change of this key.
    func with<Value>(
        _ bytes: [UInt8]?, _ headers: [String: String], _ body: (borrowing Record) throws -> Value
    ) throws -> Value {
        var builder = RecordBatchBuilder()
        let list: Headers = headers.map { (name: $0.key, value: Array($0.value.utf8)) }
        builder.append(timestamp: 1, key: Array(#"{"id":1}"#.utf8), value: bytes, headers: list)
        let buffer = builder.finish()
        let batch = try RecordBatch(atFrontOf: buffer.bytes)
        var outcome: Result<Value, any Error>?
        try batch.forEachRecord { change in
            do { outcome = .success(try body(change)) } catch { outcome = .failure(error) }
            return true
        }
        return try #require(outcome).get()
    }

    /// Applies changes in turn, and returns for each whether the table gets a record.
    func apply(all changes: [String?]) throws -> [Bool] { try changes.map { try apply($0) } }

    /// Returns why a change is skipped; nil if it is not.
    func flaw(of bytes: [UInt8], _ headers: [String: String] = [:]) throws -> MergeFlaw? {
        do {
            try apply(bytes: bytes, headers)
            return nil
        } catch let error as DataError {
            return error.flaw
        }
    }
}

/// A value with the schema 1, or with the schema 2 if it has `x`; numbers must be below 64.
func avro(n: UInt8? = nil, s: String? = nil, x: UInt8? = nil) -> [UInt8] {
    var bytes: [UInt8] = [0, 0, 0, 0, x == nil ? 1 : 2]
    if let n { bytes += [2, 2 * n] } else { bytes.append(0) }
    if let s {
        bytes += [2, UInt8(2 * s.utf8.count)]
        bytes += s.utf8
    } else {
        bytes.append(0)
    }
    if let x { bytes += [2, 2 * x] }
    return bytes
}
