import Configuration
import KafkaProtocol
import SchemaFormats
import SchemaRegistry

/// The schemas that have passed in one topic, while the registry and the topic's settings stay as they are.
struct PassedSchemas: Sendable {
    /// The schemas of keys, or those of values.
    struct Part: Sendable {
        let name: RecordPart
        let rule: RecordRule
        private(set) var prefixes: SchemaPrefixes
        /// The schemas, in the order of their prefixes.
        private(set) var passed: [RecordRule.AcceptedPrefix] = []
        private(set) var memory: Int = 0

        /// A record is compared with so many prefixes at most.
        private static let maxSchemas = 256

        fileprivate init(
            _ name: RecordPart, of topic: String, _ strategy: SchemaValidation.Strategy,
            checksPayloads: Bool
        ) {
            let naming: RecordRule.Naming =
                switch strategy {
                case .topicName: .subject(name.subject(of: topic))
                case .recordName: .record(prefix: "")
                case .topicRecordName: .record(prefix: topic + "-")
                }
            self.name = name
            rule = RecordRule(naming, checksPayloads: checksPayloads)
            prefixes = SchemaPrefixes(header: name.header)
        }

        /// Adds a schema and returns its index; if a limit would be exceeded, all earlier schemas are dropped first.
        mutating func add(_ schema: RecordRule.AcceptedPrefix, maxBytes: Int) -> Int {
            if passed.count >= Self.maxSchemas || memory + schema.memory > maxBytes {
                prefixes = SchemaPrefixes(header: name.header)
                passed = []
                memory = 0
            }
            prefixes.append(schema.prefix)
            passed.append(schema)
            memory += schema.memory
            return passed.count - 1
        }
    }

    let validation: SchemaValidation
    /// The schemas of keys and of values; nil for a part that is not checked.
    var key: Part?
    var value: Part?

    /// Creates the state of a topic in which no schema has passed yet.
    init(of topic: String, _ validation: SchemaValidation) {
        self.validation = validation
        let payloads = validation.checksPayloads
        if validation.checksKeys {
            key = Part(.key, of: topic, validation.keyStrategy, checksPayloads: payloads)
        }
        if validation.checksValues {
            value = Part(.value, of: topic, validation.valueStrategy, checksPayloads: payloads)
        }
    }

    /// What an event loop needs to check ids.
    var known: KnownSchemas { KnownSchemas(key: key?.prefixes, value: value?.prefixes) }

    /// The bytes that it holds, roughly.
    var memory: Int { 512 + (key?.memory ?? 0) + (value?.memory ?? 0) }
}
