package import KafkaProtocol
import Encoding
import SchemaFormats

/// A row of a merged table.
package struct MergedRow {
    /// Nil if the key has no row.
    package var value: [UInt8]?
    /// The header that names the value's schema, if it has one.
    var schemaHeader: [UInt8]?
    /// The header with the last version of a deleted row.
    var deletedVersion: [UInt8]?
    package var offset: Offset = .none

    static let schemaHeader: [UInt8] = Array(RecordPart.value.header.utf8)
    static let keySchemaHeader: [UInt8] = Array(RecordPart.key.header.utf8)
    static let versionHeader: [UInt8] = Array("strom.version".utf8)

    package init(value: [UInt8]? = nil) { self.value = value }

    /// The row that a record of the table has, or the one that a change would be by itself.
    package init(_ record: borrowing Record) {
        value = record.value?.array
        guard record.headerCount > 0 else { return }
        schemaHeader = record.header(named: Self.schemaHeader)
        deletedVersion = record.header(named: Self.versionHeader)
    }

    /// The approximate size of the row in memory.
    package var byteCount: Int { 128 + (value?.count ?? 0) }
}

extension Record {
    /// The value of the last header with this name.
    func header(named name: [UInt8]) -> [UInt8]? {
        guard headerCount > 0 else { return nil }
        var last: [UInt8]?
        forEachHeader { if $0.name.equals(name) { last = $0.value?.array ?? [] } }
        return last
    }

    /// The headers without those of some names.
    func headers(without names: [[UInt8]]) -> MergeOutcome.Headers {
        var headers: MergeOutcome.Headers = []
        forEachHeader { header in
            guard !names.contains(where: { header.name.equals($0) }) else { return }
            headers.append(
                (String(decoding: header.name.array, as: UTF8.self), header.value?.array))
        }
        return headers
    }
}

/// What a change does to its table.
package enum MergeOutcome {
    package typealias Headers = [(name: String, value: [UInt8]?)]

    case ignored
    /// The table gets the record as it is; the row is empty if the engine needs no old rows.
    case taken(MergedRow)
    /// The table gets a record with the row's value, and with the change's headers unless others are given.
    case merged(MergedRow, headers: Headers?)
}
