package import ClusterMetadata
import KafkaProtocol
import Syscalls

/// The logs that brokers have reported for partitions without a leader; the input of a ``LogElection``.
///
/// Reports exist only in memory. Brokers repeat them until the partition has a leader.
package struct ReportedLogs: Sendable {
    private var entries: [PartitionKey: Entry] = [:]

    private struct Entry {
        let leaderEpoch: LeaderEpoch
        var logs: [Int32: (brokerEpoch: Int64, report: LogReport)] = [:]
        /// Since when the election has had a possible winner, and has waited only for the other replicas' reports.
        var waitsSince: Instant?
    }

    /// How long an election waits for the reports of other candidates, once one candidate could lead.
    ///
    /// A longer wait gives a better log more time to appear, but leaves the partition without a leader meanwhile.
    static let maxWaitMs: Int64 = 3_000

    var isEmpty: Bool { entries.isEmpty }

    /// In ascending order.
    var partitions: [PartitionKey] { entries.keys.sorted() }

    /// Notes a report; it replaces those of other leader epochs.
    mutating func note(_ report: LogReport, by broker: Int32, brokerEpoch: Int64) {
        if entries[report.partition]?.leaderEpoch != report.leaderEpoch {
            entries[report.partition] = Entry(leaderEpoch: report.leaderEpoch)
        }
        entries[report.partition]?.logs[broker] = (brokerEpoch, report)
    }

    /// The election of a partition, by the reports that still hold in an image.
    package func election(
        of key: PartitionKey, _ partition: PartitionImage, in image: MetadataImage
    ) -> LogElection {
        var logs: [Int32: LogReport] = [:]
        if let entry = entries[key], entry.leaderEpoch == partition.leaderEpoch {
            for (id, log) in entry.logs where image.brokers[id]?.epoch == log.brokerEpoch {
                logs[id] = log.report
            }
        }
        return LogElection(partition, logs: logs, in: image)
    }

    /// Notes which elections lack only answers, and forgets partitions that have a leader or are gone.
    ///
    /// - Returns: those of `waiting` that have waited long enough.
    mutating func overdue(
        of waiting: [PartitionKey], forgetting decided: [PartitionKey], at now: Instant
    ) -> [PartitionKey] {
        for key in decided { entries[key] = nil }
        let keys = Set(waiting)
        for (key, entry) in entries {
            entries[key]?.waitsSince = keys.contains(key) ? entry.waitsSince ?? now : nil
        }
        return waiting.filter { key in
            now.milliseconds(since: entries[key]?.waitsSince ?? now) >= Self.maxWaitMs
        }
    }
}
