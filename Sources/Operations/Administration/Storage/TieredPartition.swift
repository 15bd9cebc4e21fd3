import Configuration
package import Encoding
package import KafkaClient
package import KafkaProtocol

/// Which records of a partition are in the object store.
package struct TieredPartition: Equatable {
    package let partition: PartitionName
    let start: Offset
    package let localStart: Offset
    /// The first offset that is not in a segment of the object store.
    let pending: Offset
    package let end: Offset
    /// Whether the records from `pending` on are in the store too, in a write-ahead log.
    package var isDiskless: Bool = false

    package var tiered: Range<Offset> { start..<max(start, pending) }
    package var waiting: Int64 { max(0, end.rawValue - pending.rawValue) }

    /// Those of the partitions that have tiered storage, in order.
    package static func all(
        among partitions: [PartitionName], by source: any OffsetSource, _ client: KafkaClient
    ) throws
        -> [TieredPartition]
    {
        let pending = try source.offsets(.firstPendingUpload, of: partitions)
        let tiered = partitions.filter { pending[$0] != nil }.sorted()
        let starts = try source.offsets(.beginning, of: tiered)
        let localStarts = try source.offsets(.firstLocal, of: tiered)
        let ends = try source.offsets(.end, of: tiered)
        let settings = try client.configs(
            [TopicSettings.disklessName], ofTopics: Set(tiered.map(\.topic)).sorted())
        return tiered.compactMap { partition in
            guard let start = starts[partition]?.offset, let local = localStarts[partition]?.offset,
                let end = ends[partition]?.offset, let pending = pending[partition]?.offset
            else { return nil }
            return TieredPartition(
                partition: partition, start: start, localStart: local, pending: pending, end: end,
                isDiskless: settings[partition.topic]?.saysDiskless == true)
        }
    }

    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("topic", .string(partition.topic)), ("partition", JSON(partition.index)),
            ("startOffset", JSON(start.rawValue)),
            ("localStartOffset", JSON(localStart.rawValue)),
            ("pendingOffset", JSON(pending.rawValue)), ("endOffset", JSON(end.rawValue)),
            ("waitingRecords", JSON(waiting)), ("diskless", .bool(isDiskless)),
        ])
    }
}
