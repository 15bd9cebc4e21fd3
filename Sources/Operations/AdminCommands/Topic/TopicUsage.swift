import Administration
import Encoding
import KafkaClient
import KafkaMessages

/// How much a topic holds, and who reads it.
struct TopicUsage: Equatable {
    /// The sum of the partitions' offset ranges, as a count of records; nil if a partition has no leader.
    var records: Int64?
    /// The bytes of one copy; nil if the brokers do not tell.
    var byteCount: Int64?
    /// The bytes in the object store; nil unless the leaders of all partitions tell them.
    var storedByteCount: Int64?
    /// The largest timestamp of its records; nil if it has none, or the brokers do not tell.
    var lastWriteMs: Int64?
    /// The groups that have committed offsets.
    var groups: [String] = []

    /// For JSON.
    var members: [(String, JSON)] {
        [
            ("records", records.map { JSON($0) } ?? .null),
            ("bytes", byteCount.map { JSON($0) } ?? .null),
            ("storedBytes", storedByteCount.map { JSON($0) } ?? .null),
            ("groups", .array(groups.map(JSON.string))), ("lastWriteMs", JSON(known: lastWriteMs)),
        ]
    }

    /// Asks the brokers about topics, with few requests for all of them.
    static func all(
        of topics: [MetadataResponse.Topics], by client: KafkaClient
    ) throws(ClientError) -> [String: TopicUsage] {
        let topics = topics.map { TopicSummary($0) }.filter { $0.partitionCount > 0 }
        let ranges = try client.ranges(of: topics.flatMap(\.partitions))
        let directories: [LogDirectory]? = try directories(by: client)
        let (sizes, stored) = (directories?.sizes, directories?.storedSizes ?? [:])
        let filled: [PartitionName] = ranges.filter { !$0.value.isEmpty }.map(\.key)
        // Brokers before Kafka 3.0 cannot be asked for that.
        let newest: [PartitionName: FoundOffset] = (try? client.offsets(.newest, of: filled)) ?? [:]
        var usages: [String: TopicUsage] = [:]
        for topic in topics {
            usages[topic.name] = TopicUsage(
                records: topic.records(in: ranges),
                byteCount: sizes.map { sizes in
                    topic.partitions.reduce(0) { $0 + sizes[$1, default: 0] }
                }, storedByteCount: topic.byteCount(in: stored),
                lastWriteMs: topic.partitions.compactMap { newest[$0]?.timestamp }.filter {
                    $0 >= 0
                }.max())
        }
        for group in try client.groups() {
            for topic in Set(
                try client.committedOffsets(of: group.id, isShare: group.isShare).map(\.topic))
            {
                usages[topic]?.groups.append(group.id)
            }
        }
        return usages
    }

    /// Nil if a broker refuses the request.
    private static func directories(by client: KafkaClient) throws(ClientError) -> [LogDirectory]? {
        do throws(ClientError) {
            return try client.logDirectories()
        } catch {
            guard error.isAnswer else { throw error }
            return nil
        }
    }
}
