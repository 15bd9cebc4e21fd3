import Configuration
import KafkaClient
import KafkaProtocol

/// A way in which new settings of a topic delete records that the old ones keep.
package enum RecordLoss: Hashable, Comparable {
    case time(olderThanMs: Int64)
    case size(maxBytes: Int64)
    case compaction(olderThanMs: Int64)
    /// What only the object store has.
    case tier
    /// Rows of the topic's table.
    case table(olderThanMs: Int64)
    /// Rows of a merged table.
    case expiry(unchangedForMs: Int64)

    /// What a change of settings deletes.
    static func all(from old: TopicConfiguration, to new: TopicConfiguration)
        -> [RecordLoss]
    {
        /// The new limit if it is lower; nil and negative numbers are no limit.
        func lowered(_ limit: (TopicConfiguration) -> Int64?) -> Int64? {
            let limits: [Int64] = [old, new].map { limit($0).flatMap { $0 < 0 ? nil : $0 } ?? .max }
            return limits[1] < limits[0] ? limits[1] : nil
        }
        let time = lowered { $0.cleanupPolicy.contains(.delete) ? $0.retentionMs : nil }
        let size = lowered { $0.cleanupPolicy.contains(.delete) ? $0.retentionBytes : nil }
        let replaced = lowered { $0.isCompacted ? $0.minCompactionLagMs : nil }
        let tombstones = lowered {
            $0.isCompacted ? $0.deleteRetentionMs : nil
        }
        let tier = lowered { !$0.remoteStorageEnable && $0.remoteLogDeleteOnDisable ? 0 : nil }
        let rows = lowered {
            $0.definition.lake?.isMaintained == true ? $0.definition.lake?.retentionMs : nil
        }
        let found: [RecordLoss?] = [
            time.map(Self.time), size.map(Self.size), (replaced ?? tombstones).map(Self.compaction),
            tier.map { _ in .tier }, rows.map(Self.table),
            lowered { $0.definition.mergeOptions.expiryMs }.map(Self.expiry),
        ]
        return found.compactMap { $0 }
    }

    /// How many offsets it may take from each partition whose leader answers.
    ///
    /// That is an upper bound, except for a partition in `sizes`, whose records are taken to be equally large.
    func counts(
        in ranges: [PartitionName: Range<Int64>], sizes: [PartitionName: Int64],
        by source: any OffsetSource,
        nowMs: Int64
    ) throws -> [PartitionName: Int64] {
        let query: OffsetQuery =
            switch self {
            case .time(let age), .compaction(let age), .table(let age):
                self == .compaction(olderThanMs: 0) ? .end : .atOrAfter(max(0, nowMs - age))
            case .size, .tier: .firstLocal
            // The timestamps of records do not tell when they were merged.
            case .expiry: .end
            }
        let found = try source.offsets(query, of: Array(ranges.keys))
        var counts: [PartitionName: Int64] = [:]
        for (partition, range) in ranges {
            var kept = found[partition]?.offset.rawValue ?? range.upperBound
            if case .size(let maxBytes) = self {
                // The records on the disk tell how large those in the object store are.
                let fitting =
                    Double(range.upperBound - kept) * Double(maxBytes)
                    / Double(max(1, sizes[partition] ?? .max))
                kept = range.upperBound - Int64(min(max(0, fitting), Double(range.count)))
            }
            counts[partition] = max(0, min(kept, range.upperBound) - range.lowerBound)
        }
        return counts
    }

    /// Whether a setting of a topic or a broker can decide what is deleted.
    package static func depends(on setting: String) -> Bool {
        [
            "retention", "cleanup.policy", "compaction.lag", "remote.", "expiry.ms",
            TopicSettings.lakeName, TopicSettings.changesName,
        ].contains { setting.contains($0) }
    }

    /// The name for programs, and the words that say which records or rows go.
    var names: (cause: String, which: String) {
        switch self {
        case .time(let age): ("time", "older than \(age) ms")
        case .size(let limit): ("size", "beyond \(limit) bytes in a partition")
        case .compaction: ("compaction", "that are not the last of their key")
        case .tier: ("tier", "that only the object store has")
        case .table(let age): ("table", "older than \(age) ms in its lake table")
        case .expiry(let age): ("expiry", "that do not change for \(age) ms")
        }
    }
}
