import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// The last time that an operator declared the whole cluster to be restored from a backup.
///
/// The cluster cannot detect this itself, because its metadata is as old as its logs. Clients and tables may know
/// offsets, leader epochs and ids from after the backup, so the cluster must not issue those epochs and ids again.
package struct DeclaredRestore: Sendable, Equatable {
    /// Where the metadata log has it.
    package let offset: Offset
    /// The leader epoch in which all partitions have gone on.
    package let epoch: LeaderEpoch

    private static let key = "strom.restored"
    /// More leader epochs than a partition is expected to have had since a backup.
    private static let unknownEpochs: Int64 = 100_000
    /// The beginning of 2026, in seconds.
    static let firstSecond: Int64 = 1_767_225_600

    package init(offset: Offset, epoch: LeaderEpoch) {
        self.offset = offset
        self.epoch = epoch
    }

    /// Nil for a cluster that was never restored.
    package init?(in image: MetadataImage) {
        let text = image.overrides(of: .cluster)[Self.key] ?? ""
        let numbers = text.split(separator: " ").compactMap { Int64($0) }
        guard numbers.count == 2 else { return nil }
        self.init(
            offset: Offset(rawValue: numbers[0]),
            epoch: LeaderEpoch(rawValue: Int32(clamping: numbers[1])))
    }

    /// The record that makes it a fact of the cluster.
    package var record: MetadataRecord {
        let text = "\(offset.rawValue) \(epoch.rawValue)"
        return .config(ConfigRecord(.cluster, name: Self.key, value: text))
    }

    /// A leader epoch above all that a partition can have had since the metadata was as in `image`.
    ///
    /// It rises with the clock, because the same backup may have been restored before.
    package static func epoch(after image: MetadataImage, now: Timestamp) -> LeaderEpoch {
        epoch(after: Array(image.topics.all), now: now)
    }

    /// A leader epoch above all that a partition of these topics can have had since.
    package static func epoch(after topics: [TopicImage], now: Timestamp) -> LeaderEpoch {
        var highest = LeaderEpoch.none
        for topic in topics {
            for partition in topic.allPartitions { highest = max(highest, partition.leaderEpoch) }
        }
        let seconds = min(now.rawValue / 1000 - firstSecond, Int64(Int32.max / 2))
        return LeaderEpoch(
            rawValue: Int32(clamping: max(Int64(highest.rawValue) + unknownEpochs, seconds)))
    }
}
