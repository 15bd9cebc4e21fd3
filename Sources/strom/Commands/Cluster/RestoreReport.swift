import AdminCommands
import Administration
import ClusterGroups
import Commands
import Encoding
import KafkaProtocol
import LogEngine
import Telemetry
import Tiering

/// What `strom cluster restore` prints.
struct RestoreReport {
    struct NewCluster {
        let id: String
        let directory: String
        /// The settings with which the new broker was started.
        let settings: [String: String]
        /// The diskless partitions that had open transactions.
        let aborted: [TopicPartition]
    }

    let cluster: StoredCluster
    /// The damaged objects for which older versions were used.
    let damaged: [String]
    /// The address of the store, unless the settings have it.
    let store: String?
    /// Nil after a dry run.
    let new: NewCluster?

    private var groups: [String] {
        Set((cluster.positions + cluster.shareStarts).map(\.group)).sorted()
    }

    var lines: [String] {
        var table = Table("TOPIC", "PARTITION", "RESTORED", "NOT UPLOADED")
        for partition in cluster.partitions {
            table.add(
                partition.name.topic, "\(partition.name.partition)", partition.stored.text,
                partition.missing.text)
        }
        let topics = Set(cluster.partitions.map(\.name.topic))
        let summary = [
            "",
            "Cluster \(cluster.name) had \(Count.of(topics.count, "topic")) and "
                + "\(Count.of(groups.count, "group")) at \(cluster.modified.iso8601).",
            "Records that were written later may be lost too.",
        ]
        return table.lines + summary
            + damaged.map { "Damaged, and replaced by an older version if there is one: \($0)" }
            + disklessLines + retentionLines + nextSteps
    }

    private var disklessLines: [String] {
        var lines: [String] = []
        let lost: [String] = cluster.partitions.filter(\.hasLostRecords).map { "\($0.name)" }
        if !lost.isEmpty {
            lines += [
                "The write-ahead logs lack acknowledged records of \(lost.joined(separator: ", ")).",
                "If you put back the objects that `strom tier verify` names, another restore has them.",
            ]
        }
        if let aborted = new?.aborted, !aborted.isEmpty {
            lines += [
                "Open transactions were aborted in "
                    + aborted.map { "\($0)" }.joined(separator: ", ") + ".",
                "One that was just being committed may be committed in other partitions.",
            ]
        }
        if cluster.movesSchemasToDisk {
            lines.append(
                "_schemas becomes a classic topic, because only the catalog has its newest schemas."
            )
        }
        return lines
    }

    /// The settings that each topic gets so that it keeps its retention.
    private var retention: [(topic: String, values: [(key: String, value: String)])] {
        cluster.keptRetention(beside: new?.settings ?? [:]).sorted { $0.key < $1.key }
            .map { ($0.key, $0.value.sorted { $0.key < $1.key }) }
    }

    private var retentionLines: [String] {
        let lines = retention.map { topic, values in
            "  \(topic): " + values.map { "\($0.key)=\($0.value)" }.joined(separator: " ")
        }
        guard cluster.knowsRetention else {
            return [
                "",
                "The catalog lacks the old brokers' log.retention.* and log.cleanup.policy; set them again.",
            ] + (lines.isEmpty ? [] : ["No record expires in these topics until you change:"])
                + lines
        }
        return lines.isEmpty
            ? [] : ["", "These topics keep the retention of the old brokers:"] + lines
    }

    private var nextSteps: [String] {
        guard let new else { return ["Nothing was changed."] }
        return [
            "", "Created cluster \(new.id) in \(new.directory).",
            "Start it with the same settings for the object store:",
            "  strom serve --data-dir \(new.directory)"
                + (store.map { " --override strom.tier=\($0)" } ?? ""),
            "Each partition has one replica. Add brokers with --join; `strom cluster status` shows the next step.",
            "When the old cluster is gone for good, let the new one delete the objects that it does not need:",
            "  strom.tier.inherited.clusters=\(cluster.name)",
        ]
    }

    private static func json(of name: TopicPartition) -> JSON {
        .object([("topic", .string(name.topic)), ("partition", JSON(name.partition.rawValue))])
    }

    var json: JSON {
        let partitions = cluster.partitions.map { partition in
            JSON.object([
                ("topic", .string(partition.name.topic)),
                ("partition", JSON(partition.name.partition.rawValue)),
                ("restored", partition.stored.json), ("notUploaded", partition.missing.json),
            ])
        }
        return .object([
            ("oldCluster", .string(cluster.name)),
            ("newClusterId", new.map { .string($0.id) } ?? .null),
            ("catalogTime", .string(cluster.modified.iso8601)), ("partitions", .array(partitions)),
            ("groups", .array(groups.map(JSON.string))),
            ("knowsRetention", .bool(cluster.knowsRetention)),
            (
                "keptRetention",
                .object(
                    retention.map {
                        ($0.topic, .object($0.values.map { ($0.key, .string($0.value)) }))
                    })
            ),
            ("damaged", .array(damaged.map(JSON.string))),
            ("abortedTransactionsIn", new.map { .array($0.aborted.map(Self.json(of:))) } ?? .null),
        ])
    }
}
