package import KafkaProtocol
import SchemaFormats

/// The time at which a table that expires rows has merged a row's last change.
///
/// It is a header of the row, so it follows the row through compaction, failovers, mirrors and restores. The record's
/// timestamp stays the producer's, which may be the time of an old event, or wrong.
package struct ChangeTime {
    /// The header for the rows that are merged at this time.
    package let header: (name: String, value: [UInt8]?)

    private static let name: [UInt8] = Array("strom.changed".utf8)

    package init(milliseconds: Int64) {
        header = (String(decoding: Self.name, as: UTF8.self), Array("\(milliseconds)".utf8))
    }

    /// Returns the milliseconds since 1970 in a row's header; nil if it was merged while its table expired no rows.
    package static func milliseconds(of row: borrowing Record) -> Int64? {
        row.header(named: name).flatMap { Int64(String(decoding: $0, as: UTF8.self)) }
    }

    /// Returns the headers of a new row with this time in place of any other; nil if ``header`` can follow those of the change.
    package func headers(_ given: MergeOutcome.Headers?, of change: borrowing Record)
        -> MergeOutcome.Headers?
    {
        guard given != nil || change.header(named: Self.name) != nil else { return nil }
        return (given ?? change.headers(without: [])).filter { $0.name != header.name } + [header]
    }
}

/// The tombstone in a table's input that deletes an expired row.
///
/// It names the row's offset, and counts only if the key's row still has that offset when the tombstone is merged. So it
/// cannot delete a row that has changed meanwhile, and may be written any number of times.
package enum ExpiryTombstone {
    /// The header with the offset, which the table's own tombstone lacks, so that it is an ordinary one wherever it is copied to.
    static let conditionName: String = "strom.if.offset"
    private static let condition: [UInt8] = Array(conditionName.utf8)

    /// Returns the header that names the schema of a row's key, which its tombstone must have too.
    package static func keySchema(of row: borrowing Record) -> [UInt8]? {
        row.header(named: MergedRow.keySchemaHeader)
    }

    /// Returns the headers of the tombstone for a row.
    package static func headers(forRowAt offset: Offset, keySchema: [UInt8]?)
        -> MergeOutcome.Headers
    {
        (keySchema.map { [(RecordPart.key.header, $0)] } ?? [])
            + [("strom.expired", Array("true".utf8)), (conditionName, Array("\(offset)".utf8))]
    }

    /// Returns the offset of the row that a change is meant to delete; nil unless it is such a tombstone.
    package static func offset(in change: borrowing Record) -> Offset? {
        guard change.headerCount > 0, change.value == nil,
            let text = change.header(named: condition)
        else { return nil }
        return Int64(String(decoding: text, as: UTF8.self)).map(Offset.init(rawValue:))
    }
}
