import Fields
import Filtering
package import LakeColumns
package import Parquet
package import RecordText
import SchemaFormats

/// Applies a filter to the rows of a table, with the result that it has for their records.
///
/// A row keeps the bytes of its key and headers, and those of a value that its columns do not hold whole. These go
/// through a `MaskingDecoder`, as in `strom consume`. For other values the paths are followed through the columns.
package final class RowFilter {
    /// The filter's result is unknown, because the row lacks information that its record had.
    package struct Doubt: Error {
        package let reason: String
    }

    /// The columns that it needs, in the table's order.
    package let fields: [Field]
    /// The numbers of the paths that neither a column nor any row so far has had, so that they may be misspelt.
    package private(set) var unknownPaths: Set<Int> = []
    /// Why the columns cannot give the result that the records would; nil if they can.
    package private(set) var objection: String?
    /// Whether the filter asks for fields of a key or a value that the last row has only as bytes which cannot be decoded.
    package private(set) var wasUndecoded: Bool = false
    /// Whether the last row does not meet the condition, but something else in its `__value` does; see ``KeptBytes``.
    package private(set) var keepsMatch: Bool = false

    private let filter: Filter
    private let decoder: MaskingDecoder
    private let key: ColumnFields
    private let value: ColumnFields
    private let headers: HeaderList = HeaderList()
    private let parts: RecordView.Parts
    /// The position of each ``RecordColumn`` in ``fields``.
    private let places: [Int?]
    /// The parts of a record that the paths begin with.
    private let asksFor: (key: Bool, value: Bool, headers: Bool, timestamp: Bool)
    private let readsMembers: (key: Bool, value: Bool)
    private let keptBytes: KeptBytes
    private let unwraps: Bool
    private let mapping: Int
    private let supplier: (any SchemaSupplier)?
    private var schemas: [Int64: RowSchema] = [:]

    /// The options must have a filter without a search.
    package init(_ options: MaskingDecoder.Options, for table: TableColumns) {
        guard let filter = options.filter else { preconditionFailure("there is no filter") }
        self.filter = filter
        decoder = MaskingDecoder(options, ReservedMemory { _ in })
        key = ColumnFields(.key, of: table, for: filter.paths)
        value = ColumnFields(.value, of: table, for: filter.paths)
        parts = RecordView.Parts(key: key, value: value, headers: headers)
        let unused = Set((table[.key] + table[.value]).map(\.id)).subtracting(
            (key.columns + value.columns).map(\.id))
        let fields = table.fields.filter { !unused.contains($0.id) }
        self.fields = fields
        places = RecordColumn.allCases.map { column in
            column == .schemaName && table.mapping == 1
                ? nil : fields.firstIndex { $0.id == column.id }
        }
        let roots: [FieldRoot] = filter.paths.map(\.root)
        asksFor = (
            roots.contains(FieldRoot.key), roots.contains(FieldRoot.value),
            roots.contains(FieldRoot.headers), roots.contains(FieldRoot.timestamp)
        )
        readsMembers = (options.readsMembers(of: .key), options.readsMembers(of: .value))
        keptBytes = KeptBytes(options, filter, value, unwraps: table.unwraps)
        unwraps = table.unwraps
        mapping = table.mapping
        supplier = options.schemas[.value]
        for (index, path) in filter.paths.enumerated() {
            let ways = key.ways[index].inWhole + value.ways[index].inRecord
            if !path.steps.isEmpty, !ways.contains(where: \.rest.isEmpty) {
                unknownPaths.insert(index)
            }
            let name = path.names.joined(separator: ".")
            let (hasNumber, hasTime) = filter.operands(of: index)
            let wholes: [Column] =
                value.ways[index].isRoot
                ? value.columns : value.ways[index].all.filter(\.rest.isEmpty).flatMap(\.end.parts)
            if wholes.contains(where: \.hasLostSpelling),
                filter.texts(of: index).contains(where: Self.hasFractionOrTime)
            {
                objection =
                    "the table does not keep the original text of the fractions and times in \(name); name the field"
            }
            for column in value.ways[index].all.map(\.end) {
                let kind = column.kind
                if filter.hasPattern(for: index), !path.steps.isEmpty, column.losesSpelling {
                    objection =
                        "the table does not keep the original text of \(name); use =, < or >"
                } else if hasNumber, kind.unit != nil {
                    objection = "the table has \(name) as a time; compare it with one in quotes"
                } else if table.mapping == 1,
                    hasTime && kind == .long || hasNumber && kind == .binary
                {
                    objection =
                        "the table has mapping 1, and \(name) as \(kind); compare it as that"
                }
            }
        }
    }

    /// Whether a row with the values of ``fields`` meets the condition.
    ///
    /// - Throws: a ``Doubt``, or if the registry fails, or the row is too large for the filter.
    package func passes(_ row: [RowValue]) throws -> Bool {
        func own(_ column: RecordColumn) -> RowValue {
            places[column.rawValue].map { row[$0] } ?? .null
        }
        let pairs: [Header] = own(.headers).parts.map {
            ($0.parts.first?.bytes ?? [], $0.parts.last?.bytes)
        }
        if asksFor.headers { load(pairs) }
        let keyStart = value.columns.count + RecordColumn.key.rawValue + 1
        key.row = .group(Array(row[keyStart...].prefix(key.columns.count)))
        value.row = .group(Array(row.prefix(value.columns.count)))
        let filled = value.columns.indices.filter { row[$0] != .null }
        let hasSchema: Bool = own(.schemaID) != .null || own(.schemaName) != .null
        let isBad: Bool = own(.error).bytes?.starts(with: "value: ".utf8) ?? false
        var kept = unwraps && !isBad ? nil : own(.value).bytes
        value.isWhole =
            filled.isEmpty && (!hasSchema || own(.schemaName).bytes == Array("null".utf8))
        let schema: RowSchema? = try own(.schemaID).integer.flatMap(schema)
        value.lossyPaths = kept == nil ? schema?.lossyPaths ?? [:] : [:]
        if filled.count == 1, case let column = value.columns[filled[0]], column.mayBeWhole,
            schema?.isWhole
                ?? (own(.schemaName) == .null
                    || value.columns.allSatisfy { $0.mayBeWhole && $0.keys.count == 1 })
        {
            value.isWhole = true
            // The modes string, json and variant keep the record's text in this column.
            if !hasSchema { kept = kept ?? row[filled[0]].text(in: column) }
        }
        try read(.key, own(.key).bytes, pairs, provesPaths: true)
        try read(.value, kept, pairs, provesPaths: !hasSchema)
        let keyBytes = own(.key).bytes ?? []
        let valueBytes = kept ?? []
        wasUndecoded = readsMembers.key && own(.key) != .null && decoder.flaw(of: .key) != nil
        if !wasUndecoded, readsMembers.value, let kept, isBad || !hasSchema {
            wasUndecoded =
                isBad || (kept.first == 0 ? decoder.flaw(of: .value) != nil : !Self.isJSON(kept))
        }
        var facts: RecordView.Facts = (
            Int32(clamping: own(.partition).integer ?? -1), own(.offset).integer ?? -1,
            own(.timestamp).integer.map { $0 / 1000 } ?? -1
        )
        let passes: Bool = try passes(facts, keyBytes, valueBytes)
        keepsMatch = false
        if !passes, asksFor.value, let bytes = own(.value).bytes ?? kept {
            let finding: KeptBytes.Finding? = try keptBytes.search(
                bytes, header: Self.header(of: .value, in: pairs), isDecoded: hasSchema && !isBad,
                hasUnfit: own(.error).bytes?.starts(with: "column ".utf8) ?? false
            ) { filter, bytes, fields in
                try filter.passes(
                    RecordView(
                        facts, key: unsafe keyBytes.span.bytes, value: unsafe bytes.span.bytes,
                        RecordView.Parts(key: key, value: fields, headers: headers)))
            }
            if finding == .row { return true }
            keepsMatch = finding == .bytes
            if finding == .unknownFields { wasUndecoded = true }
        }
        guard asksFor.timestamp, own(.timestamp) == .null else { return passes }
        facts.timestamp = .max
        guard try self.passes(facts, keyBytes, valueBytes) == passes else {
            throw Doubt(
                reason:
                    "a row has no timestamp, or one after the year 9999; give both ends of the time"
            )
        }
        return passes
    }

    private func passes(_ facts: RecordView.Facts, _ keyBytes: [UInt8], _ valueBytes: [UInt8])
        throws -> Bool
    {
        (key.doubt, value.doubt, value.gap) = (nil, nil, nil)
        let passes: Bool = try filter.passes(
            RecordView(
                facts, key: unsafe keyBytes.span.bytes, value: unsafe valueBytes.span.bytes, parts))
        if passes, let gap = value.gap { value.doubt = (gap, ColumnFields.gapReason) }
        guard let (path, reason) = value.doubt ?? key.doubt else { return passes }
        throw Doubt(reason: "\(filter.paths[path].names.joined(separator: ".")) \(reason)")
    }

    private func schema(_ id: Int64) throws -> RowSchema? {
        if schemas[id] == nil, asksFor.value, let supplier {
            schemas[id] = try RowSchema(
                Int32(clamping: id), by: supplier, ways: value.ways, mapping: mapping)
        }
        return schemas[id]
    }

    /// Whether a text has, between the marks of JSON or of a pattern, a fraction, a date or a time of day.
    private static func hasFractionOrTime(_ text: [UInt8]) -> Bool {
        let plain: String = String(decoding: text, as: UTF8.self).filter { $0 != "\\" }
        return plain.split(whereSeparator: #"",{}[]()%^$*"#.contains).contains { piece in
            let piece: Substring = piece.drop { $0 == ":" || $0 == " " }
            let shape: String = String(piece.map { $0.isNumber ? "0" : $0 })
            guard shape.allSatisfy("0+-.:eETZ ".contains) else { return false }
            return Double(piece) != nil && shape.contains(where: ".eE".contains)
                || shape.indices.contains { start in
                    ["00:00", "0000-00-00"].contains(where: shape[start...].hasPrefix)
                }
        }
    }

    private typealias Header = (name: [UInt8], value: [UInt8]?)

    /// The value of the header that names a part's schema.
    private static func header(of part: RecordPart, in pairs: [Header]) -> [UInt8]? {
        pairs.last { $0.name.elementsEqual(part.header.utf8) }?.value
    }

    private static func isJSON(_ bytes: [UInt8]) -> Bool {
        JSONText(unsafe bytes.span.bytes) != nil
    }

    private func load(_ pairs: [Header]) {
        headers.removeAll()
        for (name, value) in pairs {
            if let value {
                unsafe headers.append(name: name.span.bytes, value: value.span.bytes)
            } else {
                unsafe headers.append(name: name.span.bytes, value: nil)
            }
            unknownPaths = unknownPaths.filter {
                filter.paths[$0].root != .headers || filter.paths[$0].steps != [.member(name)]
            }
        }
    }

    /// Reads a row's key or value; a path found only in a decoded row's bytes stays unknown, since other rows have lost that field.
    private func read(_ part: RecordPart, _ kept: [UInt8]?, _ pairs: [Header], provesPaths: Bool)
        throws
    {
        let (root, fields): (FieldRoot, ColumnFields) = part == .key ? (.key, key) : (.value, value)
        guard part == .key ? asksFor.key : asksFor.value else { return }
        let array = kept ?? []
        let bytes = unsafe array.span.bytes
        let header = Self.header(of: part, in: pairs)
        let stored = kept == nil ? nil : try decoder.read(part, bytes, header: header)
        fields.stored = provesPaths ? stored : nil
        for path in unknownPaths where filter.paths[path].root == root {
            if fields.any(path, in: bytes, for: .presence, { _, _ in true }) {
                unknownPaths.remove(path)
            }
        }
        fields.stored = stored
    }
}
