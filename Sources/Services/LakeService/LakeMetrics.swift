import ClusterBroker
import ClusterMetadata
import ClusterReplication
import LogEngine
import Syscalls
import Telemetry

/// What a broker has committed since it started.
struct LakeCounts: Sendable {
    var commits: Int64 = 0
    var rows: Int64 = 0
    var bytes: Int64 = 0
    var badRecords: Int64 = 0
    var lostOffsets: Int64 = 0
    var failures: Int64 = 0

    mutating func add(_ other: LakeCounts) {
        commits += other.commits
        rows += other.rows
        bytes += other.bytes
        badRecords += other.badRecords
        lostOffsets += other.lostOffsets
        failures += other.failures
    }
}

/// The metrics of a broker's tables.
enum LakeMetrics {
    static func write(_ committers: Committers, of broker: BrokerCore, to page: inout MetricsPage) {
        let counts = committers.counts.withLock { $0 }
        let values = [
            counts.commits, counts.rows, counts.bytes, counts.badRecords, counts.lostOffsets,
            counts.failures, Int64(committers.failingCount),
        ]
        let all = all
        for (metric, value) in zip(all, values) {
            page.begin(metric)
            page.sample(value: value)
        }
        page.begin(all[values.count])
        for (topic, lag) in lags(on: broker).sorted(by: { $0.key < $1.key }) {
            page.sample(topic, value: lag)
        }
    }

    /// For each topic, the stable offsets of this broker's leaders that its table lacks.
    private static func lags(on broker: BrokerCore) -> [String: Int64] {
        let image = broker.image
        guard image.hasLake else { return [:] }
        var lags: [String: Int64] = [:]
        for replica in broker.replicas.inUse where replica.holdsRecords && replica.status.isLeader {
            lags[replica.partition.topic, default: 0] += replica.lag(
                of: image.lakeTables.position(of: replica))
        }
        return lags
    }

    /// All metrics, in the order in which they are written.
    static let all: [Metric] = [
        Metric(
            "strom_lake_commits_total", .counter,
            help: "Commits of new records to tables, by this broker as the leader of partition 0."),
        Metric("strom_lake_rows_total", .counter, help: "Rows that those commits have added."),
        Metric(
            "strom_lake_bytes_total", .counter,
            help: "Size of the files that those commits have added."),
        Metric(
            "strom_lake_bad_records_total", .counter,
            help: "Rows among them whose key or value could not be decoded."),
        Metric(
            "strom_lake_lost_offsets_total", .counter,
            help: "Offsets that were deleted from the log before their table had them."),
        Metric(
            "strom_lake_failures_total", .counter,
            help: "Attempts to write or maintain a table that failed."),
        Metric(
            "strom_lake_failing_tables", .gauge,
            help: "Tables that this broker commits, and whose last attempt failed."),
        Metric(
            "strom_lake_lag_offsets", .gauge, by: "topic",
            help: "Stable offsets that the table lacks, in the partitions that this broker leads."),
    ]
}
