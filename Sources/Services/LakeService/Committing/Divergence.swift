import ClusterMetadata
import Configuration
import Fields
import Iceberg
import KafkaProtocol
import LakeColumns
import SchemaFormats

/// Why a table may not show what was written to its topic, although it has all records that the log has.
struct Divergence: Sendable {
    let reason: String
    /// How many events have caused it; only a join of columns lowers this.
    let count: Int64
    /// The offsets that the table has missed, as far as they count as events.
    let missedOffsets: Int64
    /// Whether producers may have moved keys to other partitions.
    let maySplitKeys: Bool

    /// Nil if there is none, or an operator has settled it.
    init?(of metadata: TableMetadata, _ columns: TableColumns, partitionCount: Int) {
        let unapplied: Int64 = columns.unwraps ? metadata[.badRecords] : 0
        let moving = Int64(partitionCount > 1 ? columns.movingKeySchemaCount : 0)
        let layouts: SourceLayouts = metadata.sourceLayouts
        let altered: [String] =
            columns.altered.names.filter { !layouts.names.contains($0) } + layouts.names
        missedOffsets = metadata[metadata.isUpsert ? .lostOffsets : .compactedOffsets]
        maySplitKeys = moving > 0 || metadata[.addedPartitions] > 0
        let splits: [SplitField] = metadata.splitReason == nil ? [] : columns.splitFields
        let reasons: [(count: Int64, text: String)] = [
            (
                unapplied,
                "it may differ from its source table, because the events with an __error were not applied in full"
            ),
            (
                moving,
                "a new schema may move its keys to other partitions, and a key then has a row in each"
            ),
            (
                metadata[.addedPartitions],
                "its topic got more partitions, and a key that moves keeps its row in the old one"
            ),
            (
                missedOffsets,
                metadata.isUpsert
                    ? "records were removed before it had them, so keys may keep old rows, and histories lack changes"
                    : "compaction has removed records before it had them"
            ),
            (
                Int64(columns.altered.names.count) &+ layouts.count,
                "its source table was altered, so older rows may have wrong values of "
                    + altered.suffix(20).joined(separator: ", ")
                    + " until Debezium takes a new snapshot"
            ),
            (
                columns.isFullOfKeySchemas ? 1 : 0,
                "its keys have had so many schemas that those of further ones are compared by their bytes"
            ),
            (
                metadata[.earlierErasures],
                "rows were erased from the topic's earlier table, and it has those again that the log still has"
            ),
            (
                metadata[.replacedSpecs],
                "another writer has changed its partitions, and strom.lake.partition.by has replaced that"
            ),
            (
                Int64(splits.reduce(0) { $0 + $1.columns.count - 1 }),
                "a field whose type has changed lies in several columns, so queries must read "
                    + splits.prefix(5).map { SplitField.expression(joining: $0.columns) }.joined(
                        separator: " and ")
            ),
        ]
        count = reasons.reduce(0) { $0 &+ $1.count }
        guard count > metadata[.settledEvents] else { return nil }
        reason = reasons.filter { $0.count > 0 }.map(\.text).joined(separator: "; ")
    }
}

extension TableDraft {
    var divergence: Divergence? {
        Divergence(of: metadata, columns, partitionCount: led.topic.partitions.count)
    }

    /// Adds what a round has met to the table's counts.
    mutating func count(_ round: RoundResult, after pointer: LakeTable.Pointer) {
        metadata[.badRecords] &+= round.counts.badRecords
        metadata[.lostOffsets] &+= round.counts.lostOffsets
        metadata[.compactedOffsets] &+= round.compactedOffsets
        if round.truncatedEnd > 0 { metadata[.truncatedEnd] = round.truncatedEnd }
        for layouts in round.layouts { metadata.sourceLayouts.merge(layouts, in: columns[.value]) }
        let old = round.positions.prefix(pointer.positions.count)
        guard metadata.isUpsert, old.contains(where: { $0.lastEpoch != .none }) else { return }
        // The rows of a rescaling's children follow their keys.
        let added: Int = (old.count..<round.positions.count).count {
            led.topic.scaling?.origin(of: Int32($0)) == nil
        }
        metadata[.addedPartitions] &+= Int64(added)
    }
}
