import Encoding
import SchemaCore

/// Marks the fields of a schema that paths lead through, so that a column decoder notes them on its `Tape`.
///
/// Each such field is labelled with the positions that name it, so reading a record compares no names.
/// A recursive type is unrolled as far as a path goes into it.
struct Selection {
    private(set) var root: SourceField
    /// Whether a path names a field that its record lacks, and that another version may have.
    private(set) var needsLineage: Bool = false
    /// A line for each step of a path that finds its field by another name, or finds a default.
    private(set) var inherited: [String] = []
    private let paths: PathList
    private var fieldCount: Int = 0

    /// Bounds the unrolling, in which a union of records multiplies the fields at each level.
    private static let maxFields: Int = 100_000

    init(
        _ paths: PathList, from starts: [Int], _ type: Int, of schema: MappedSchema,
        _ lineage: Lineage?
    ) throws(SchemaError) {
        self.paths = paths
        var field: SourceField
        do { field = try schema.field(type, .reading) } catch {
            field = SourceField(.json, .json)
            if schema.format != .json { field = try schema.field(type, .oneLevel) }
        }
        root = field
        var relatives: Relatives?
        if let lineage { relatives = try Relatives(of: type, in: schema, lineage) }
        try select(&field, at: starts, of: schema, relatives)
        root = field
    }

    /// Whether the root has the field with which a path begins, and that field can have the path's next step.
    func hasColumn(at start: Int) -> Bool {
        guard let name = paths.name(at: start) else { return false }
        func part(_ name: [UInt8], of record: SourceField) -> SourceField? {
            record.parts.first { $0.key == name && $0.kind != .extra }
        }
        guard root.kind == .record, let column = part(name, of: root) else { return false }
        guard let next = paths.name(at: start + 1) else { return true }
        if column.kind == .list {
            return paths.entersArrays && part(next, of: column.parts[0]) != nil
        }
        return column.kind == .map || column.kind == .record && part(next, of: column) != nil
    }

    private mutating func select(
        _ field: inout SourceField, at given: [Int], of outer: MappedSchema, _ relatives: Relatives?
    ) throws(SchemaError) {
        guard !given.isEmpty else { return }
        let schema = field.initial?.schema ?? outer
        field.note()
        if field.isBranch, field.kind != .list || !paths.entersArrays {
            let names = ([field.label] + field.typeNames).map { Array($0.utf8) }
            field.branchLabels = given.filter { paths.name(at: $0).map(names.contains) == true }
        }
        let positions = Set(given + field.branchLabels.map { $0 + 1 }).sorted()
        if !positions.allSatisfy(paths.isEnd) { try schema.expand(&field) }
        guard field.kind.isNested else { return }
        fieldCount += field.parts.count
        guard fieldCount <= Self.maxFields else {
            throw SchemaError("the paths lead past more than \(Self.maxFields) of its fields")
        }
        let inner = try relatives?.enter(&field)
        var next = [[Int]](repeating: [], count: field.parts.count + field.defaults.count)
        for position in positions {
            let name = paths.name(at: position)
            // A list or a map of Protobuf has no bytes of its own, so it is printed from its entries.
            let whole = paths.isEnd(position) && schema.format == .protobuf ? [position] : []
            switch field.kind {
            case .union: for index in next.indices { next[index].append(position) }
            case .list: next[0] += paths.element(at: position).map { [$0.next] } ?? whole
            case .map:
                next[1] += name == nil ? whole : [position + 1]
                if !next[1].isEmpty { field.parts[0].note() }
            default:
                guard let name, let index = find(name, at: position, in: field) else { continue }
                field[child: index].labels.append(position)
                next[index].append(position + 1)
            }
        }
        for index in next.indices {
            try select(&field[child: index], at: next[index], of: schema, inner?[index])
        }
    }

    private mutating func find(_ name: [UInt8], at position: Int, in record: SourceField) -> Int? {
        let own = record.parts.firstIndex { $0.key == name && $0.kind != .extra }
        guard own == nil else { return own }
        needsLineage = true
        let all = record.parts + record.defaults
        guard let index = all.firstIndex(where: { $0.otherNames.contains(name) }) else {
            return nil
        }
        let value = all[index].initial.map { " = \(all[index].kind) \(Base64.text($0.payload))" }
        inherited.append("\(position): \(record.label).\(all[index].name)\(value ?? "")")
        return index
    }
}
