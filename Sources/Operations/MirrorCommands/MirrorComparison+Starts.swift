import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A mirror only appends, so it never brings back the first records of a partition once the copy has deleted them.
///
/// An old primary is such a copy if it has deleted records by mistake, and the failover has saved them.
extension MirrorComparison {
    private static let retentionKeys: [String] = [
        "cleanup.policy", "retention.ms", "retention.bytes",
    ]
    /// The clocks of the command and the brokers may differ by so much.
    private static let skewMs: Int64 = 60_000

    /// Returns the partitions whose copies begin after a record that `retention.ms` keeps in the original.
    ///
    /// Two clusters cut their segments differently, so `retention.bytes` can explain any start. `trustsSizes` accepts that.
    func lackingFirstRecords(in partitions: [PartitionName], trustsSizes: Bool) throws(ClientError)
        -> [PartitionName]
    {
        let starts: [PartitionName: FoundOffset] = try source.offsets(.beginning, of: partitions)
        let later: [PartitionName: Offset] = try target.offsets(.beginning, of: partitions)
            .mapValues(\.offset).filter { $1 > starts[$0]?.offset ?? $1 }
        guard !later.isEmpty else { return [] }
        let topics: [String: MetadataResponse.Topics] = try source.topicsByName()
        // A merged table has the changes that its input has deleted.
        let byTopic: [String: [PartitionName]] = Dictionary(grouping: later.keys, by: \.topic)
            .filter { topics[$0.key]?.isMergeInput == false }
        let settings: ConfigBatch = try ConfigBatch(
            Self.retentionKeys, of: Array(byTopic.keys), in: source, .old)
        var lacking: [PartitionName] = []
        for (topic, names) in byTopic {
            let configs: [MirroredSettings.Config] = try settings.of(topic)
            func value(_ key: String) -> String { configs.first { $0.name == key }?.value ?? "" }
            func limit(_ key: String) -> Int64? {
                guard value("cleanup.policy").contains("delete") else { return nil }
                return Int64(value(key)).flatMap { $0 < 0 ? nil : $0 }
            }
            if trustsSizes, limit("retention.bytes") != nil { continue }
            let oldest: Int64 =
                limit("retention.ms").map {
                    Timestamp.now().earlier(byMilliseconds: $0 - Self.skewMs).rawValue
                } ?? 0
            lacking += try source.offsets(.atOrAfter(max(0, oldest)), of: names)
                .filter { $1.offset < later[$0] ?? .zero }.keys
        }
        return lacking.sorted()
    }
}
