/// How a topic is kept as a table: its settings `strom.lake*`.
///
/// It is a class so that each replica's copy of a ``TopicConfiguration`` grows by one word only.
package final class LakeTableConfiguration: Sendable, Equatable {
    /// The words of `strom.lake`; Iceberg is written even if it is not among them.
    package let formats: [String]
    /// The words of `strom.lake.value` and `strom.lake.key`.
    package let value: String
    package let key: String
    /// The word of `strom.lake.mode`.
    private let mode: String
    package let histories: [TableHistory]
    /// Whether `strom.lake.unwrap` is `debezium`.
    package let unwraps: Bool
    /// Nil for Debezium's default.
    package let placeholder: String?
    /// Nil if decimals without a scale in their schema are text.
    package let numericScale: Int?
    /// The items of `strom.lake.vectors`.
    package let vectors: [String]
    /// The number in `strom.lake.mapping`; nil for `auto`.
    package let mapping: Int?
    package let deleteLagMs: Int64
    package let partitioning: [PartitionTerm]
    /// The partitioning of an upsert table, which has none by default, because each update would move its row.
    package let upsertPartitioning: [PartitionTerm]
    package let commitIntervalMs: Int64
    /// -1 for ever.
    package let retentionMs: Int64
    package let snapshotRetentionMs: Int64
    package let isMaintained: Bool
    /// The switches for two parts of maintenance, which count only while ``isMaintained``.
    package let mergesFiles: Bool
    package let expiresSnapshots: Bool

    /// The settings of a topic that has none of them.
    static let defaults: LakeTableConfiguration = LakeTableConfiguration(assuming: [:])

    /// The settings that a topic's table has, or would have; without `strom.lake` there are no ``formats``.
    package init(assuming overrides: [String: String]) {
        func text(_ name: String) -> String {
            guard let row = TopicSettings.row(name) else { return "" }
            return overrides[name].flatMap { try? row.check($0) } ?? row.fallback ?? ""
        }
        formats = listItems(text(TopicSettings.lakeName))
        value = text("strom.lake.value")
        key = text("strom.lake.key")
        mode = text("strom.lake.mode")
        histories = listItems(text("strom.lake.history")).compactMap { TableHistory(rawValue: $0) }
        unwraps = text("strom.lake.unwrap") == "debezium"
        placeholder = Optional(text("strom.lake.unwrap.placeholder")).flatMap {
            $0.isEmpty ? nil : $0
        }
        numericScale = Int(text("strom.lake.numeric.scale")).flatMap { $0 < 0 ? nil : $0 }
        vectors = listItems(text("strom.lake.vectors"))
        mapping = Int(text("strom.lake.mapping"))
        deleteLagMs = Int64(text("strom.lake.delete.lag.ms")) ?? 0
        partitioning = PartitionTerm.list(text(TopicSettings.partitioningName)) ?? []
        upsertPartitioning = overrides[TopicSettings.partitioningName] == nil ? [] : partitioning
        commitIntervalMs = Int64(text("strom.lake.commit.interval.ms")) ?? 0
        retentionMs = Int64(text("strom.lake.retention.ms")) ?? -1
        snapshotRetentionMs = Int64(text("strom.lake.snapshot.retention.ms")) ?? 0
        isMaintained = boolean(text("strom.lake.maintenance")) ?? true
        mergesFiles = boolean(text("strom.lake.maintenance.merge")) ?? true
        expiresSnapshots = boolean(text("strom.lake.maintenance.expiry")) ?? true
    }

    /// The shape of a table that is made now.
    package func shape(isCompacted: Bool) -> TableShape {
        mode == "upsert" || mode == "auto" && (isCompacted || unwraps)
            ? TableShape(upsertWith: histories, unwraps: unwraps) : .append
    }

    /// Those of the formats that cannot delete a row.
    package var appendingFormats: [String] { formats.filter { $0 == "hudi" || $0 == "paimon" } }

    package static func == (left: LakeTableConfiguration, right: LakeTableConfiguration) -> Bool {
        left.formats == right.formats && left.value == right.value && left.key == right.key
            && left.partitioning == right.partitioning
            && left.upsertPartitioning == right.upsertPartitioning
            && left.commitIntervalMs == right.commitIntervalMs
            && left.retentionMs == right.retentionMs
            && left.snapshotRetentionMs == right.snapshotRetentionMs
            && left.isMaintained == right.isMaintained && left.mergesFiles == right.mergesFiles
            && left.expiresSnapshots == right.expiresSnapshots
            && left.mode == right.mode && left.histories == right.histories
            && left.deleteLagMs == right.deleteLagMs
            && left.unwraps == right.unwraps && left.mapping == right.mapping
            && left.placeholder == right.placeholder && left.numericScale == right.numericScale
            && left.vectors == right.vectors
    }
}
