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
import SchemaFormats
import ServiceMessages
import TableWriting

/// Runs a `KeyPlacer` with what the broker knows of a topic's keys, and with its index and its lake table.
///
/// Unless all keys are known to have one encoding and one hash, the index is asked for each key. It is also asked for
/// plain JSON, whose layout does not tell the order of inner members, or which of them may be missing. A key with a time is
/// asked for in the common spellings and in those that the topic's keys have, unless the table has checked all its keys.
struct KeyRouter {
    private let table: OpenTable
    private let forms: KeyForms
    private let placer: KeyPlacer
    private let mayLookUp: Bool
    private let asksIndex: Bool
    /// Why a record may not replace the row of its key.
    let warning: String?

    /// The table's columns must be loaded.
    init(_ table: OpenTable) throws {
        self.table = table
        // The index would reveal whether a masked key exists.
        mayLookUp =
            try table.hasIndex && !MaskedColumns(of: table).ids.contains(RecordColumn.key.id)
        // A sample of the log says nothing about the rows that only the lake still has.
        let (forms, isComplete) = try table.keyForms(needsAudit: mayLookUp || table.mayRetireRows)
        self.forms = forms
        placer = KeyPlacer(
            partitionCount: table.topic.partitions.count,
            declared: KeyPartitioner(
                rawValue: table.configuration.definition.partitioning.rawValue),
            forms)
        asksIndex =
            mayLookUp
            && (!isComplete || !placer.isUniform || placer.hasLayout && !table.hasExactKeys)
        warning = mayLookUp || placer.isUniform ? nil : KeyPlacer.warning(about: table.topic.name)
    }

    /// Returns why a key that was serialized from its columns may miss its row.
    ///
    /// The index knows all layouts of an object in JSON, but compares other JSON and the texts of times by their bytes.
    func warning(about all: [[KeyPlacer.Destination]]) -> String? {
        guard warning == nil, table.modes.key == .latest, !table.hasExactKeys else {
            return warning
        }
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
                    .object(
                        [
                            ("partition", JSON($0.partition)),
                            ("key", .string(Base64.text($0.key.bytes))),
                            ("header", JSON($0.key.header.map { Base64.text($0) })),
                        ] + ($0.isSurplus ? [("surplus", .bool(true))] : []))
                })
        }
        return .object([
            ("places", .array(places)), ("warnings", .array(warning.map { [.string($0)] } ?? [])),
        ])
    }

    /// Returns the destinations of keys that are given as the values of the columns `names`.
    func destinations(of keys: [[JSON]], by names: [String]) throws -> [[KeyPlacer.Destination]] {
        try locate(keys, by: names, asking: asksIndex).map(\.places)
    }

    /// Returns what gives a whole key its one destination, if neither the index is asked nor a warning is due.
    func plan() throws -> (plan: KeyPlan, placer: KeyPlacer)? {
        guard !asksIndex, warning == nil else { return nil }
        return try TypedKeySerializer(of: table.keyNames, in: table, forms).plan.map {
            ($0, placer)
        }
    }

    /// Returns the destinations of the keys of records.
    func destinations(ofKeysIn records: [ProducedRecord]) throws -> [[KeyPlacer.Destination]] {
        let usual: [KeyPlacer.Destination] = records.map(placer.destination)
        guard asksIndex else { return usual.map { [$0] } }
        return try find(usual, of: usual.map(\.question), by: ["__key"]).map(\.places)
    }

    /// Returns where the current rows of some keys are; the topic must have an index.
    func positions(of keys: [[JSON]]) throws -> [[RowPage.Position]] {
        try locate(keys, by: table.keyNames, asking: true).map(\.positions)
    }

    /// Where the records of a key must go, and where its rows are.
    private struct Location {
        var places: [KeyPlacer.Destination]
        var positions: [RowPage.Position] = []
        /// That of its newest row in the log.
        var timeMs: Int64 = .min
    }

    /// Of a key that has rows in several spellings, the newest row counts, and the places of the others are surplus.
    private func locate(_ keys: [[JSON]], by names: [String], asking: Bool) throws -> [Location] {
        let serializer: TypedKeySerializer = try TypedKeySerializer(of: names, in: table, forms)
        let triesSpellings: Bool = mayLookUp && serializer.hasSpellings && !table.hasExactKeys
        let spellings: [[[JSON]]] = keys.map {
            triesSpellings
                ? serializer.spellings(of: $0, among: forms.spellings) : [serializer.usual($0)]
        }
        var byteCount: Int = 0
        let usual: [KeyPlacer.Destination] = try spellings.joined().map { values in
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
        guard asking || triesSpellings else { return usual.map { Location(places: [$0]) } }
        var rest: ArraySlice<Location> = try find(usual, of: Array(spellings.joined()), by: names)[
            ...]
        let definition: TopicDefinition = table.configuration.definition
        let rowKeys: TopicKeys = TopicKeys(
            KeySchemas { try table.supplier(of: .key).schemas.get() })
        func rowKey(of place: KeyPlacer.Destination) throws -> [UInt8] {
            try rowKeys.rowKey(of: place.key.bytes, header: place.key.header)
        }
        return try spellings.map { own in
            defer { rest.removeFirst(own.count) }
            let stored: [Location] = rest.prefix(own.count).filter { !$0.positions.isEmpty }
            var newest: Location = stored.max { $0.timeMs < $1.timeMs } ?? rest[rest.startIndex]
            for place in stored.flatMap(\.places) where !newest.places.contains(place) {
                newest.places.append(place)
            }
            // A merged table would lose the changes of a surplus row.
            guard triesSpellings, !definition.isMerged, definition.deletes == .allow else {
                return newest
            }
            // A tombstone in another encoding of the same spelling would delete the new row too.
            for index in newest.places.indices.dropFirst() {
                newest.places[index].isSurplus =
                    try rowKey(of: newest.places[index]) != rowKey(of: newest.places[0])
            }
            return newest
        }
    }

    /// Asks the index, and then the lake table; a key that has rows gets their bytes and partitions.
    private func find(_ usual: [KeyPlacer.Destination], of keys: [[JSON]], by names: [String])
        throws -> [Location]
    {
        var all: [Location] = usual.map { Location(places: [$0]) }
        var missed: [LakeOnlyRows.Wanted] = []
        for start in stride(from: 0, to: usual.count, by: LookUpKeysRequest.maxKeys) {
            let wanted = usual.enumerated().dropFirst(start).prefix(LookUpKeysRequest.maxKeys).map {
                (offset: $0.offset, element: $0.element.question)
            }
            try KeyFinder(in: table).findAtLeaders(wanted, by: ["__key"]) { index, found in
                let live: [LookUpKeysResponse.Hits] = found.hits.filter { !$0.body.isEmpty }
                if live.isEmpty { missed.append((index, found.hits)) }
                all[index] = Location(
                    places: placer.destinations(of: found, like: usual[index]),
                    positions: live.map {
                        RowPage.Position(partition: Int64($0.partition), offset: $0.offset)
                    }, timeMs: live.first?.timestamp ?? .min)
            }
        }
        guard !missed.isEmpty, let lakeOnly = try LakeOnlyRows(of: table) else { return all }
        for (index, positions) in try lakeOnly.find(
            missed, among: keys, by: names, isVerbatim: true)
        {
            let known: [KeyPlacer.Destination] = positions.map {
                KeyPlacer.Destination(partition: Int32($0.partition), key: usual[index].key)
            }
            all[index] = Location(
                places: placer.ordered(known, orElse: usual[index]), positions: positions)
        }
        return all
    }
}

extension KeyPlacer.Destination {
    /// Its key as the values of the column `__key`.
    fileprivate var question: [JSON] { [.string(Base64.text(key.bytes))] }
}

extension OpenTable {
    /// Returns how the topic's keys are serialized, and whether all of them were examined.
    func keyForms(needsAudit: Bool) throws -> (forms: KeyForms, isComplete: Bool) {
        let (forms, isComplete) = try source.keyForms(needsAudit: needsAudit) {
            _ = try TableSample(of: self, logRanges())
        }
        return (forms.requiring(StoredKeyForm(configuration.definition.checkedKeyForm)), isComplete)
    }

    /// Whether the table has refused every key whose values were not in the usual spelling.
    var hasExactKeys: Bool {
        configuration.definition.isCreatedTable
            && configuration.definition.checkedKeyForm?.hasPrefix(TopicSettings.openKeyForm) == true
    }
}
