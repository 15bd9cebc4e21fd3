import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaMessages
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import RowPages
import ServiceMessages
import TableWriting

/// Runs a `KeyPlacer` with what the broker knows of a topic's keys, and with its index and its lake table.
///
/// Unless all keys are known to have one encoding and one hash, the index is asked for each key. It is also asked for
/// plain JSON, whose layout does not tell the order of inner members, or which of them may be missing.
struct KeyRouter {
    private let table: OpenTable
    private let forms: KeyForms
    private let placer: KeyPlacer
    private let asksIndex: Bool
    /// Why a record may not replace the row of its key.
    let warning: String?

    /// The table's columns must be loaded.
    init(_ table: OpenTable) throws {
        self.table = table
        // The index would reveal whether a masked key exists.
        let mayLookUp: Bool =
            try table.hasIndex && !MaskedColumns(of: table).ids.contains(RecordColumn.key.id)
        // A sample of the log says nothing about the rows that only the lake still has.
        let (forms, isComplete) = try table.keyForms(needsAudit: mayLookUp || table.mayRetireRows)
        self.forms = forms
        placer = KeyPlacer(
            partitionCount: table.topic.partitions.count,
            declared: KeyPartitioner(
                rawValue: table.configuration.definition.partitioning.rawValue),
            forms)
        asksIndex = mayLookUp && (!isComplete || !placer.isUniform || placer.hasLayout)
        warning = mayLookUp || placer.isUniform ? nil : KeyPlacer.warning(about: table.topic.name)
    }

    /// Returns why a key that was serialized from its columns may miss its row.
    ///
    /// The index knows all layouts of an object in JSON, but compares other JSON and the texts of times by their bytes.
    func warning(about all: [[KeyPlacer.Destination]]) -> String? {
        guard warning == nil, table.modes.key == .latest else { return warning }
        let hasTimes: Bool = table.keyColumns.contains { $0.column.kind == .timestamptz }
        let isAmbiguous: Bool = all.joined().map(\.key.bytes).contains { key in
            key.first == UInt8(ascii: "[")
                || key.first == UInt8(ascii: "\"") && key.contains { $0 >= 0x80 }
        }
        guard hasTimes || isAmbiguous else { return nil }
        return
            "producers can spell a key of topic \(table.topic.name) in several ways, so a write by that key may not replace its row; "
            + "an update or a delete by the row's partition and offset always does"
    }

    /// Returns the answer of POST /places.
    func json(for question: KeyQuestion) throws -> JSON {
        let names: [String] = try question.names(in: table, mayBeMasked: true)
        guard table.isWholeKey(names) else {
            throw TableReadError(
                .invalidRequest,
                "by must name the whole key of topic \(table.topic.name): \(table.keyNames.joined(separator: ", "))"
            )
        }
        let found: [[KeyPlacer.Destination]] = try destinations(of: question.values, by: names)
        let warning: String? = names == ["__key"] ? self.warning : self.warning(about: found)
        let places: [JSON] = found.map { all in
            .array(
                all.map {
                    .object([
                        ("partition", JSON($0.partition)),
                        ("key", .string(Base64.text($0.key.bytes))),
                        ("header", JSON($0.key.header.map { Base64.text($0) })),
                    ])
                })
        }
        return .object([
            ("places", .array(places)), ("warnings", .array(warning.map { [.string($0)] } ?? [])),
        ])
    }

    /// Returns the destinations of keys that are given as the values of the columns `names`.
    func destinations(of keys: [[JSON]], by names: [String]) throws -> [[KeyPlacer.Destination]] {
        let serializer: TypedKeySerializer = try TypedKeySerializer(of: names, in: table, forms)
        var byteCount: Int = 0
        let usual: [KeyPlacer.Destination] = try keys.map { values in
            guard let key = try serializer.encoding(of: values) else {
                throw TableReadError(
                    .badData,
                    "\(JSON.array(values).text.prefix(200)) is no key of topic \(table.topic.name): \(serializer.misfit)"
                )
            }
            // A key in Connect's JSON has its whole schema, and the answer has each key in several copies.
            byteCount += 8 * key.bytes.count
            try table.memory.need(byteCount, for: .page)
            return placer.destination(of: key)
        }
        return try destinations(like: usual, of: keys, by: names)
    }

    /// Returns the destinations of the keys of records.
    func destinations(ofKeysIn records: [ProducedRecord]) throws -> [[KeyPlacer.Destination]] {
        let usual: [KeyPlacer.Destination] = records.map(placer.destination)
        return try destinations(like: usual, of: usual.map(\.question), by: ["__key"])
    }

    /// For each key that has rows already, replaces the computed bytes and partition by those of its rows.
    private func destinations(
        like usual: [KeyPlacer.Destination], of keys: [[JSON]], by names: [String]
    )
        throws -> [[KeyPlacer.Destination]]
    {
        var all: [[KeyPlacer.Destination]] = usual.map { [$0] }
        guard asksIndex else { return all }
        let retired: [LakeOnlyRows.Found] = try find(usual, of: keys, by: names) { index, found in
            all[index] = placer.destinations(of: found, like: usual[index])
        }
        for (index, positions) in retired {
            all[index] = placer.ordered(
                positions.map {
                    KeyPlacer.Destination(partition: Int32($0.partition), key: usual[index].key)
                }, orElse: usual[index])
        }
        return all
    }

    /// Returns where the current rows of some keys are; the topic must have an index.
    func positions(of keys: [[JSON]]) throws -> [[RowPage.Position]] {
        var all: [[RowPage.Position]] = keys.map { _ in [] }
        let usual: [KeyPlacer.Destination] = try destinations(of: keys, by: table.keyNames).map {
            $0[0]
        }
        let retired: [LakeOnlyRows.Found] = try find(usual, of: keys, by: table.keyNames) {
            index, found in
            all[index] = found.hits.filter { !$0.body.isEmpty }.map {
                RowPage.Position(partition: Int64($0.partition), offset: $0.offset)
            }
        }
        for (index, positions) in retired { all[index] = positions }
        return all
    }

    /// Shows what the index has of each key, and returns where the lake table has the keys that the log lacks.
    private func find(
        _ usual: [KeyPlacer.Destination], of keys: [[JSON]], by names: [String],
        _ show: (Int, FoundKey) -> Void
    ) throws -> [LakeOnlyRows.Found] {
        var missed: [LakeOnlyRows.Wanted] = []
        for start in stride(from: 0, to: usual.count, by: LookUpKeysRequest.maxKeys) {
            let wanted = usual.enumerated().dropFirst(start).prefix(LookUpKeysRequest.maxKeys).map {
                (offset: $0.offset, element: $0.element.question)
            }
            try KeyFinder(in: table).findAtLeaders(wanted, by: ["__key"]) { index, found in
                if found.hits.allSatisfy({ $0.body.isEmpty }) { missed.append((index, found.hits)) }
                show(index, found)
            }
        }
        guard !missed.isEmpty, let lakeOnly = try LakeOnlyRows(of: table) else { return [] }
        return try lakeOnly.find(missed, among: keys, by: names)
    }
}

extension KeyPlacer.Destination {
    /// Its key as the values of the column `__key`.
    fileprivate var question: [JSON] { [.string(Base64.text(key.bytes))] }
}

extension OpenTable {
    /// Returns how the topic's keys are serialized, and whether all of them were examined.
    func keyForms(needsAudit: Bool) throws -> (forms: KeyForms, isComplete: Bool) {
        try source.keyForms(needsAudit: needsAudit) { _ = try TableSample(of: self, logRanges()) }
    }
}
