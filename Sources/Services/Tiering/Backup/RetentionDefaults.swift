import Bytes
import Configuration

/// A broker's default retention settings, which apply to topics without overrides.
///
/// The broker's files and flags are lost with it, so each broker writes these values to a page of the metadata backup, as lines
/// of `NAME=VALUE` with the names of a topic's settings.
struct RetentionDefaults: Sendable {
    static let prefix = "retention-"

    private(set) var values: [String: String]

    init(_ layers: BrokerLayers) {
        let topic = TopicConfiguration(broker: layers)
        let policies = [(TopicConfiguration.CleanupPolicy.compact, "compact"), (.delete, "delete")]
        values = [
            "retention.ms": topic.retentionMs, "retention.bytes": topic.retentionBytes,
            "local.retention.ms": topic.localRetentionMs,
            "local.retention.bytes": topic.localRetentionBytes,
            "delete.retention.ms": topic.deleteRetentionMs,
            "min.compaction.lag.ms": topic.minCompactionLagMs,
            "max.compaction.lag.ms": topic.maxCompactionLagMs,
        ].mapValues { "\($0)" }
        values["cleanup.policy"] = policies.filter { topic.cleanupPolicy.contains($0.0) }.map(\.1)
            .joined(separator: ",")
    }

    /// Reads a page, and passes over names that this build does not keep.
    init(_ contents: RawSpan) {
        self.init(BrokerLayers())
        let text = unsafe contents.withUnsafeBytes { unsafe String(decoding: $0, as: UTF8.self) }
        for line in text.split(separator: "\n") {
            let name = String(line.prefix { $0 != "=" })
            if values[name] != nil { values[name] = String(line.dropFirst(name.count + 1)) }
        }
    }

    var contents: ByteBuffer {
        var writer = ByteWriter()
        for name in values.keys.sorted() { writer.write("\(name)=\(values[name] ?? "")\n") }
        return writer.intoBuffer()
    }

    /// Where two brokers differ, the value that keeps more records.
    func merged(with other: RetentionDefaults) -> RetentionDefaults {
        func reach(_ value: String) -> Int64 {
            // A policy keeps more if it does not delete by age, and if it does only one thing.
            guard let number = Int64(value) else {
                return Int64(
                    ["compact,delete", "delete", "compact", ""].firstIndex(of: value) ?? 0)
            }
            return number == -1 ? .max : number
        }
        var merged = self
        merged.values.merge(other.values) { reach($0) >= reach($1) ? $0 : $1 }
        return merged
    }
}
