import Encoding
import Fields
import Parquet

/// One way in which the path of a filter leads through a table's columns.
///
/// A path has several if its field is split over columns, lies in several branches of a union, or may be in `__extra`.
struct ColumnPath {
    enum Move {
        /// A field of a struct or an element of a list; nil stands for any.
        case part(Int?)
        /// The value of this key in a map whose keys have that column.
        case entry([UInt8], Column)
    }

    private(set) var moves: [Move] = []
    let end: Column
    /// The remaining steps, which continue inside the JSON text of the column `end`.
    let rest: [PathStep]
    /// Whether the path crosses a column that once held its field, and now belongs to another field.
    private(set) var isShared: Bool = false

    /// Finds the paths into a struct's columns, by the field names in the schemas, or else by the column names.
    static func all(_ steps: ArraySlice<PathStep>, among columns: [Column]) -> [ColumnPath] {
        guard case .member(let name)? = steps.first else { return [] }
        let named: [Column] = columns.named(name)
        let successor = named.first { own in
            own.keys.first == name && !named.contains(where: own.isSplit)
        }
        return columns.enumerated().flatMap { index, column -> [ColumnPath] in
            let isNamed = named.contains { $0.id == column.id }
            guard isNamed || column.kind == .extra else { return [] }
            var paths = all(steps.dropFirst(isNamed ? 1 : 0), in: column, after: .part(index))
            if isNamed, column.keys.first != name, column.id < successor?.id ?? 0 {
                for index in paths.indices { paths[index].isShared = true }
            }
            return paths
        }
    }

    static func all(_ steps: ArraySlice<PathStep>, in column: Column, after move: Move)
        -> [ColumnPath]
    {
        let parts = column.parts
        var paths: [ColumnPath] = []
        switch (column.kind, steps.first) {
        case (.union, _):
            paths = parts.indices.flatMap { all(steps, in: parts[$0], after: .part($0)) }
            paths += all(steps, among: parts)
        case (_, nil), (.json, _), (.extra, _), (.variant, _):
            paths = [ColumnPath(end: column, rest: Array(steps))]
        case (.record, _): paths = all(steps, among: parts)
        case (.list, .element(let index)?):
            paths = all(steps.dropFirst(), in: parts[0], after: .part(index))
        case (.map, .member(let key)?):
            paths = all(steps.dropFirst(), in: parts[1], after: .entry(key, parts[0]))
        default: break
        }
        for index in paths.indices { paths[index].moves.insert(move, at: 0) }
        return paths
    }

    /// Whether `body` holds for a value at its end that is not null.
    func any(in value: RowValue, from move: Int = 0, _ body: (RowValue) -> Bool) -> Bool {
        guard move < moves.count else { return value != .null && body(value) }
        let parts = value.parts
        return parts.indices.contains { index in
            let isChosen: Bool =
                switch moves[move] {
                case .part(let wanted): wanted ?? index == index
                case .entry(let key, let column):
                    index % 2 == 1 && parts[index - 1].text(in: column) == key
                }
            return isChosen && any(in: parts[index], from: move + 1, body)
        }
    }
}

extension [Column] {
    /// The columns of the field with this name, also those from before and after it changed both name and type.
    func named(_ name: [UInt8]) -> [Column] {
        var new: [Column] = filter { $0.keys.contains(name) }
        guard !new.isEmpty else { return filter { $0.name.utf8.elementsEqual(name) } }
        var found: [Column] = []
        while !new.isEmpty {
            found += new
            new = filter { column in
                !found.contains(column)
                    && found.contains { $0.isSplit(from: column) || column.isSplit(from: $0) }
            }
        }
        return found
    }
}

extension Column {
    /// Whether this column was split off from `other` for the same field; a Protobuf number with a new name and type is a new field.
    fileprivate func isSplit(from other: Column) -> Bool {
        guard json["origin"]?.integer == Int64(other.id) else { return false }
        return !isProtobuf || keys.prefix(1).contains(where: other.keys.contains)
            || kind == other.kind || Set([kind, other.kind]) == [.float, .double]
    }
}
