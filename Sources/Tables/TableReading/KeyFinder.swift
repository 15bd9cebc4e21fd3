import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaMessages
import KafkaProtocol
import KeyLookups
import KeyedTables
import LakeColumns
import RecordText
import SchemaClient
import SchemaFormats
import ServiceMessages
import Syscalls

/// Asks the key index for keys that are given as the values of their columns.
struct KeyFinder {
    /// How the values are serialized into the bytes of a key.
    enum KeyEncoding: Equatable {
        /// By the key's subject if it has one, and else as text or JSON.
        case usual
        case plain
        case schema(Int32)
    }

    let reader: KeyReader
    private let table: OpenTable
    private let ask: Ask

    /// Sends a request to the leaders; with a partitioner, each needs only the keys of its partitions.
    typealias Ask = (LookUpKeysRequest, KeyPartitioner?) throws -> [LookUpKeysResponse]

    init(in table: OpenTable, seesAllWrites: Bool = false, ask: @escaping Ask) {
        self.table = table
        self.ask = ask
        reader = KeyReader(of: table.topic.name, seesAllWrites: seesAllWrites) {
            request in try table.reserving { try ask(request, nil) }
        }
    }

    /// Asks all leaders.
    init(in table: OpenTable, seesAllWrites: Bool = false) {
        self.init(in: table, seesAllWrites: seesAllWrites) {
            try table.source.askLeaders($0, partitioner: $1)
        }
    }

    /// Does the same as ``find(_:by:as:_:)``, and often with less work.
    ///
    /// While all keys of the topic have one encoding and one partitioner, each is sent as exact bytes to one leader. Only
    /// that case is quick enough for a thread that may not block.
    func findAtLeaders(
        _ wanted: [(offset: Int, element: [JSON])], by names: [String],
        _ show: (Int, FoundKey) throws -> Void
    ) throws {
        let layout: KeyLayout = table.plan.keyLayout
        defer { if !wanted.isEmpty, table.call.mayWait { table.plan.keyLayout = reader.layout } }
        var keys: [[UInt8]] = try exactKeys(wanted, by: names, layout.encoding) ?? []
        var rest = wanted[...]
        let partitioner: KeyPartitioner? = layout.partitioners.first
        while !keys.isEmpty,
            let found = try reader.find(
                exactly: keys, layout.encoding, partitioner,
                by: { request in try table.reserving { try ask(request, partitioner) } }),
            !found.isEmpty
        {
            for each in found { try show(rest.removeFirst().offset, each) }
            keys.removeFirst(found.count)
        }
        guard !rest.isEmpty else { return }
        try table.call.requireThread()
        try find(Array(rest), by: names, show)
    }

    /// Returns the bytes that the keys have in a topic whose keys all have one encoding; nil if any is in doubt.
    private func exactKeys(
        _ wanted: [(offset: Int, element: [JSON])], by names: [String],
        _ encoding: KeyLayout.KeyEncoding
    ) throws -> [[UInt8]]? {
        var frame: [UInt8] = []
        if case .framed(let own) = encoding {
            frame = own
        } else if encoding != .plain {
            return nil
        }
        guard names != ["__key"] else {
            let keys: [[UInt8]] = wanted.compactMap { $1[0].string.flatMap { Base64.bytes($0) } }
            return keys.count == wanted.count && keys.allSatisfy { $0.starts(with: frame) }
                ? keys : nil
        }
        let columns: [Column] = table.keyColumns(named: names)
        let newest: CompiledSchema? =
            table.modes.key.usesSchemas
            ? try table.supplier(of: .key).schemas.get().versions().last : nil
        let json: ([JSON]) -> JSON = table.keyMaker(of: columns)
        guard let newest else {
            return frame.isEmpty ? wanted.map { Array(json($1).plainText.utf8) } : nil
        }
        // The newest version decides what a key means.
        guard newest.registered.id.map({ SchemaFrame(.id($0)).bytes }) == frame else { return nil }
        return try? wanted.map { _, values in
            var key: [UInt8] = frame
            key.reserveCapacity(32)
            try newest.encode(json(values), message: [], into: &key)
            return key
        }
    }

    /// Shows the result for each key with its number; `names` are `__key` or all columns of the key.
    func find(
        _ wanted: [(offset: Int, element: [JSON])], by names: [String],
        as encoding: KeyEncoding = .usual,
        _ show: (Int, FoundKey) throws -> Void
    ) throws {
        guard names != ["__key"] else {
            return try find(wanted.map { ($0, $1[0].plainText) }, as: .base64, show)
        }
        let columns: [Column] = table.keyColumns(named: names)
        var schemaID: Int32?
        if case .schema(let id) = encoding { schemaID = id }
        let isPlainJSON: Bool = try table.isPlainJSON(.key)
        let hasSchema: Bool =
            try encoding != .plain && table.modes.key.usesSchemas && !isPlainJSON
            && !table.supplier(of: .key).schemas.get().versions().isEmpty
        // Each key repeats the names of its fields, as text and in each of its encodings.
        try table.memory.need(
            4 * wanted.count * columns.flatMap(\.sourceNames).joined().utf8.count, for: .key)
        let keys: [(Int, String)] = wanted.map { index, values in
            let key: JSON = table.key(values, of: columns)
            return (index, hasSchema || isPlainJSON ? key.text : key.plainText)
        }
        // A column is wider than Avro's `int` or an enum, so such a value can have its type and still be no key.
        let mayMisfit: Bool = wanted.allSatisfy { _, values in
            zip(columns, values).allSatisfy {
                $0.kind == .long ? $1.integer != nil : $0.kind == .string && $1.string != nil
            }
        }
        try find(
            keys, as: hasSchema ? .schema : .plain(.text), schemaID: schemaID,
            skipsMisfits: mayMisfit, show)
    }

    private func find(
        _ keys: [(index: Int, text: String)], as notation: KeyNotation, schemaID: Int32? = nil,
        skipsMisfits: Bool = false, _ show: (Int, FoundKey) throws -> Void
    ) throws {
        let serializer = KeySerializer(notation, schemaID: schemaID) { [table] in
            try table.supplier(of: .key).schemas.get()
        }
        if notation == .schema { try reader.tellMessage(to: serializer) }
        var rest = keys[...]
        do {
            try reader.find(keys.map(\.text), by: serializer) {
                try show(rest.removeFirst().index, $0)
            }
        } catch is Failure where skipsMisfits && notation == .schema && rest.count == keys.count {
            // One key that does not fit has failed the whole batch, so each is tried alone.
            for key in keys where keys.count > 1 {
                try find([key], as: notation, schemaID: schemaID, skipsMisfits: true, show)
            }
        }
    }
}

extension OpenTable {
    /// Runs a lookup, and reserves the memory of its answers.
    fileprivate func reserving(_ ask: () throws -> [LookUpKeysResponse]) throws
        -> [LookUpKeysResponse]
    {
        try call.proceed()
        let answers: [LookUpKeysResponse] = try ask()
        try memory.need(answers.reduce(0) { $0 + $1.memoryByteCount }, for: .fetched)
        return answers
    }

    /// The columns of the key with these names, in their order.
    func keyColumns(named names: [String]) -> [Column] {
        let byName: [String: Column] = Dictionary(keyColumns) { first, _ in first }
        return names.compactMap { byName[$0] }
    }

    /// The JSON of the key whose columns have these values; its fields have their newest names, or else their first.
    func key(_ values: [JSON], of chosen: [Column], hasFirstNames: Bool = false) -> JSON {
        keyMaker(of: chosen, hasFirstNames: hasFirstNames)(values)
    }

    /// Returns a function that makes the JSON of a key from its columns' values, for many keys.
    func keyMaker(of chosen: [Column], hasFirstNames: Bool = false) -> ([JSON]) -> JSON {
        guard columns[.key][0].kind == .record else { return { $0[0] } }
        let members: [String] = chosen.map {
            (hasFirstNames ? $0.sourceNames.first : $0.sourceNames.last) ?? $0.name
        }
        return { values in .object(members.indices.map { (members[$0], values[$0]) }) }
    }
}
