import Encoding
import SchemaRegistry
import Testing

/// A registry with the records that have made it.
struct RegistryTopic {
    var registry = Registry(clusterID: "cluster")
    var records: [RegistryRecord] = []
    var permissions: Registry.Permissions = { _ in true }

    /// The body that registers a record with one field; `extra` has further members of the body.
    static func schema(_ type: String, _ extra: String = "") -> String {
        let text = #"{"type":"record","name":"R","fields":[{"name":"f","type":"\#(type)"}]}"#
        return #"{"schema":\#(JSON.string(text).text)\#(extra)}"#
    }

    /// The body with a text that has `'` for `"`.
    static func body(_ text: String, _ extra: String = "") -> String {
        #"{"schema":\#(JSON.string(text.replacing("'", with: "\"")).text)\#(extra)}"#
    }

    /// Applies a record, and says why if it was skipped.
    @discardableResult mutating func write(_ key: String, _ value: String?) -> String? {
        append(RegistryRecord(key: Array(key.utf8), value: value.map { Array($0.utf8) }))
    }

    /// Decides a request such as `GET /subjects?deleted=true`.
    mutating func decide(_ line: String, _ body: String = "") -> Registry.Decision {
        let words = line.split { $0 == " " || $0 == "?" || $0 == "&" }
        let query = words.dropFirst(2).map {
            $0.split(separator: "=", omittingEmptySubsequences: false)
        }
        let request = RegistryRequest(
            method: String(words[0]), segments: words[1].split(separator: "/").map(String.init),
            query: query.map { (String($0[0]), String($0[1])) }, body: Array(body.utf8))
        return registry.decide(request, allowing: permissions)
    }

    /// Makes each request in turn; its answer must have the text, or be the error with that code.
    mutating func expect(
        _ steps: [(request: String, body: String, answer: String)],
        at place: SourceLocation = #_sourceLocation
    ) {
        for step in steps {
            let decision = decide(step.request, step.body)
            for record in decision.batches.joined() { _ = append(record) }
            let body = decision.answer.body
            let code = JSON(reading: body)?["error_code"]?.text
            let fits =
                code.map { $0 == step.answer }
                ?? body.indices.contains { body[$0...].starts(with: step.answer.utf8) }
            #expect(
                fits, "\(step.request): \(String(decoding: body, as: UTF8.self))",
                sourceLocation: place)
        }
    }

    /// Starts again from what compaction leaves.
    mutating func compact() {
        var keys: Set<[UInt8]> = []
        let kept = records.reversed().filter { keys.insert($0.key).inserted && $0.value != nil }
        self = RegistryTopic()
        for record in kept.reversed() { _ = append(record) }
    }

    private mutating func append(_ record: RegistryRecord) -> String? {
        records.append(record)
        return registry.apply(record, at: Int64(records.count - 1))
    }
}
