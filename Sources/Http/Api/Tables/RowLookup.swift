import Avro
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaMessages
import LakeColumns
import LakeService
import RecordScanning
import RecordText
import RowPages
import SchemaClient
import SchemaCore
import SchemaFormats
import ServiceMessages
import Syscalls

/// Looks up the current rows for a batch of typed keys, or of values of an indexed column.
///
/// An engine knows the values of columns, while the index knows the keys of records. So the values are first spelled
/// as the topic's keys are. A value can find no row or several, so each row has the position of its value in
/// `__lookup`.
final class RowLookup {
    private let table: OpenTable
    private let reader: KeyReader
    private let given: [ColumnName]
    /// The lists of values with their positions in the request; those with a null find nothing, and are left out.
    private let wanted: [(index: Int, values: [JSON])]
    private var found: [(index: Int, key: [UInt8], hit: LookUpKeysResponse.Hits)] = []
    private var foundBytes: Int = 0

    /// No table has more columns, or longer names.
    private static let maxColumns: Int = 2000
    private static let maxNameBytes: Int = 1 << 20

    init(_ table: OpenTable) throws {
        let body: JSON = try table.call.body()
        let by: [BodyValue] = try BodyValue(body).object(["by", "values"])["by"].items()
        guard by.count <= Self.maxColumns else {
            throw ApiError(400, "by must name at most \(Self.maxColumns) columns")
        }
        let texts: [String] = try by.map { try $0.text() }
        guard texts.reduce(0, { $0 + $1.utf8.count }) <= Self.maxNameBytes else {
            throw ApiError(400, "the names of by must have at most \(Self.maxNameBytes) bytes")
        }
        given = texts.map { ColumnName($0) }
        let most: Int = LookUpKeysRequest.maxKeys
        guard let lists = body["values"]?.items, lists.count <= most,
            lists.allSatisfy({ $0.items?.count == by.count })
        else {
            throw ApiError(
                400,
                "values must be at most \(most) lists, each with a value for each column of `by`")
        }
        self.table = table
        wanted = lists.enumerated().map { ($0, $1.items ?? []) }.filter { !$0.1.contains(.null) }
        reader = KeyReader(of: table.topic.name) {
            [call = table.call, memory = table.memory] request in
            try call.proceed()
            let answers: [LookUpKeysResponse] = try KeyCalls.ask(request, for: call)
            try memory.need(answers.reduce(0) { $0 + $1.memoryByteCount }, for: .fetched)
            return answers
        }
    }

    func answer() throws -> HttpAnswer {
        try table.loadColumns()
        let names: [String] = try RowSelection.learningColumns(of: table) {
            let selection: RowSelection = try RowSelection(of: table)
            // A look-up would reveal whether a masked key exists.
            _ = try selection.ownName(of: ColumnName("__key"))
            return try given.map(selection.ownName)
        }
        if names == ["__key"] {
            try find(wanted.map { ($0.index, $0.values[0].plainText) }, as: .base64)
        } else if names.sorted() == table.keyNames.sorted() {
            try findTypedKeys(names)
        } else if let indexed = table.indexedColumns.first(where: { [$0.name] == names }) {
            try reader.find(
                wanted.map { $0.values[0].spelled(as: indexed.kind).plainText },
                in: indexed.field.name
            ) {
                try keep($1, for: wanted[$0].index)
            }
        } else {
            throw ApiError(
                409, "topic \(table.topic.name) has no index on \(names.joined(separator: ", "))",
                advice: "Look up its whole key, or one column that its setting strom.index names.")
        }
        // The records that were found may have schemas that are newer than the first load.
        try table.loadColumns()
        return try RowSelection.answer(of: table, extra: ["__lookup"]) { page in
            for (index, key, hit) in found {
                page.lookup = Int32(index)
                try hit.show(key: key, in: hit.partition) { record, place in
                    if try !page.deletes(record, at: place) {
                        try page.add(record, at: place, as: .insert, causedBy: place)
                    }
                }
            }
        }
    }

    private func keep(_ result: FoundKey, for index: Int) throws {
        guard let hit = result.current else { return }
        foundBytes += 256 + hit.body.count + (hit.key ?? result.key).count
        try table.memory.need(foundBytes, for: .record)
        found.append((index, hit.key ?? result.key, hit))
    }

    private func findTypedKeys(_ names: [String]) throws {
        let byName: [String: Column] = Dictionary(table.keyColumns) { first, _ in first }
        let columns: [Column] = names.compactMap { byName[$0] }
        let members: [String] = columns.map { $0.sourceNames.last ?? $0.name }
        let isStruct: Bool = table.columns[.key][0].kind == .record
        let hasSubject: Bool =
            try table.modes.key.usesSchemas
            && !table.supplier(of: .key).schemas.get().versions().isEmpty
        // Each key repeats the names of its fields, as text and in each of its spellings.
        try table.memory.need(
            4 * wanted.count * members.reduce(0) { $0 + $1.utf8.count }, for: .key)
        let keys: [(Int, String)] = wanted.map { index, values in
            let key: JSON = isStruct ? .object(Array(zip(members, values))) : values[0]
            return (index, hasSubject ? key.text : key.plainText)
        }
        // A column is wider than Avro's `int` or an enum, so such a value can have its type and still be no key.
        let mayMisfit: Bool = wanted.allSatisfy { _, values in
            zip(columns, values).allSatisfy {
                $0.kind == .long ? $1.integer != nil : $0.kind == .string && $1.string != nil
            }
        }
        try find(keys, as: hasSubject ? .schema : .plain(.text), skipsMisfits: mayMisfit)
    }

    private func find(
        _ keys: [(index: Int, text: String)], as notation: KeyNotation, skipsMisfits: Bool = false
    ) throws {
        let speller = KeySpeller(notation, schemaID: nil) { [table] in
            try table.supplier(of: .key).schemas.get()
        }
        if notation == .schema { try reader.tellMessage(to: speller) }
        var rest = keys[...]
        do {
            try reader.find(keys.map(\.text), by: speller) {
                try keep($0, for: rest.removeFirst().index)
            }
        } catch is Failure where skipsMisfits && notation == .schema && rest.count == keys.count {
            // One key that does not fit has failed the whole batch, so each is tried alone.
            for key in keys where keys.count > 1 {
                try find([key], as: notation, skipsMisfits: true)
            }
        }
    }
}

extension JSON {
    /// A string without its quotes, and any other value as JSON.
    fileprivate var plainText: String { string ?? text }

    /// A number of an Arrow column as indexes know it: a date or a time as text, and a float with its shortest digits.
    fileprivate func spelled(as kind: Column.Kind) -> JSON {
        if kind == .float, let number = Float(text), number.isFinite {
            return .decimal("\(number)")
        }
        guard let integer, let unit = kind.unit, kind != .date || integer.magnitude < 1 << 31 else {
            return self
        }
        let isTimeOfDay: Bool = [.timeMillis, .timeMicros, .timeNanos].contains(kind)
        let format: TimeFormat =
            kind == .date
            ? .date : unit == 1000 && !isTimeOfDay ? .timestampMicros : .timestampNanos
        var writer: JSONWriter = JSONWriter()
        format.write(
            isTimeOfDay ? Int64(clamping: Int128(integer) * Int128(unit)) : integer, to: &writer)
        guard let time = JSON(reading: Array(writer.text.utf8))?.string else { return self }
        return .string(
            isTimeOfDay && time.hasPrefix("1970-01-01T")
                ? String(time.dropFirst(11).dropLast()) : time)
    }
}
