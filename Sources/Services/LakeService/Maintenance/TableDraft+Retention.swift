import Configuration
import Iceberg
import KafkaProtocol
import Parquet
import Syscalls

/// Removes the rows of an append table or of histories that are older than `strom.lake.retention.ms`.
///
/// A file whose rows are all old is dropped, which costs nothing. Another one is written again without its old rows,
/// but only when the oldest is overdue by an eighth of the retention. So a row is copied at most eight times.
extension TableDraft {
    private static let timeColumn: String = "__timestamp"

    /// Makes at most one commit.
    mutating func applyRetention(
        at now: Timestamp, in lake: Lake, until mustYield: @escaping () -> Bool
    ) async throws -> Outcome {
        let retention: Int64 = led.settings.retentionMs
        guard retention >= 0, retention < now.rawValue else { return Outcome() }
        let limit: Timestamp = now.earlier(byMilliseconds: retention)
        var change = TableChange()
        for member in members where !self[member].isUpsert {
            let old = try folder(of: member).files(
                of: self[member], before: limit, by: Self.timeColumn)
            self[member][.expiredRows] &+= old.reduce(0) { $0 &+ $1.rowCount }
            if let member { histories[member].change.removed = old } else { change.removed = old }
        }
        guard change.removed.isEmpty, histories.allSatisfy(\.change.removed.isEmpty) else {
            return try await commit(change)
        }
        // The histories number this column alike.
        guard
            let field = (histories.first?.metadata ?? metadata).fields.last(where: {
                $0.name == Self.timeColumn
            })
        else { return Outcome() }
        let overdue = try rewrites { file, table in
            !table.isUpsert
                && (file.integers(in: field.id)?.lowerBound ?? .max) / 1000 < limit.rawValue
                    - retention / 8
        }
        func oldRows(_ input: LiveRows, _: Int?) throws(LakeError) -> MergeJob.Choice {
            var rows = RowGroup(fields: [field])
            try input.readAll(into: &rows)
            var old: Set<Int> = []
            rows.forEachValue(of: 0) { row, time in
                if time.integer(at: 0, as: Int64.self).byteSwapped / 1000 < limit.rawValue {
                    old.insert(row)
                }
            }
            return (old, [:])
        }
        guard !overdue.isEmpty else { return Outcome() }
        return try await MergeJob(
            of: self, in: lake, omitting: (.expiredRows, oldRows), until: mustYield
        ).run(overdue)
    }
}
