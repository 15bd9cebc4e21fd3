/// Gives a split field one column again.
///
/// No table format turns a long into a double, so the joined column gets new ids, and the name and the position of the
/// field's first column. It remembers the columns that it replaces as its *former* ones, since stored rows may have them.
extension Evolution {
    /// Joins the columns of each field whose types are numbers, into one of their common type.
    package mutating func joinNumbers(in columns: inout [Column]) {
        for index in columns.indices where columns[index].kind.isNested {
            joinNumbers(in: &columns[index].parts)
            columns[index].isWidened = columns[index].parts.contains(where: \.isWidened)
        }
        var unused: Set<Int> = []
        for group in columns.splitGroups where !group.contains(where: { columns[$0].isApart }) {
            for first in group where !unused.contains(first) {
                var members: [Int] = [first]
                var shape: ColumnShape = columns[first].shape
                for later in group where later > first && !unused.contains(later) {
                    guard group.contains(where: { columns[later].continues(columns[$0]) }),
                        let common = shape.joined(with: columns[later].shape)
                    else { continue }
                    shape = common
                    members.append(later)
                }
                guard members.count > 1 else { continue }
                var template: Column = columns[first]
                shape.apply(to: &template)
                replace(members, in: &columns, by: template)
                columns[first].convertsNumbers = true
                unused.formUnion(members.dropFirst())
            }
        }
        columns = columns.indices.filter { !unused.contains($0) }.map { columns[$0] }
    }

    /// Leaves each placed field one column of its own type, which is right if these fields read all records.
    ///
    /// Only the columns with an id up to `storedID` can have rows in a lake table.
    package mutating func join(
        _ columns: inout [Column], for fields: [SourceField], storedUpTo storedID: Int
    ) {
        var unused: Set<Int> = []
        let filled: Set<Int> = Set(fields.map(\.column))
        let byKey: [[UInt8]?: [Int]] = Dictionary(grouping: columns.indices) {
            columns[$0].keys.first
        }
        for field in fields {
            let own: Int = field.column
            if field.kind.isNested {
                join(&columns[own].parts, for: field.parts, storedUpTo: storedID)
                columns[own].isWidened = columns[own].parts.contains(where: \.isWidened)
            }
            let all: [Int] = (byKey[field.key] ?? []).filter { !filled.contains($0) }
            let isApart: Bool = (all + [own]).contains { columns[$0].isApart }
            let others: [Int] = all.filter { !isApart || columns[$0].id > storedID }
            let members: [Int] = (others + [own]).sorted()
            unused.formUnion(members.dropFirst())
            if others.contains(where: { columns[$0].id <= storedID }) {
                replace(members, in: &columns, by: columns[own])
            } else if members[0] != own {
                columns[own].name = columns[members[0]].name
                columns[own].origin = columns[members[0]].origin
                columns.swapAt(members[0], own)
            }
        }
        columns = columns.indices.filter { !unused.contains($0) }.map { columns[$0] }
    }

    /// Puts a new column of the template's type in the place of the first member.
    private mutating func replace(_ members: [Int], in columns: inout [Column], by template: Column)
    {
        let old: [Column] = members.map { columns[$0] }
        var new: Column = renumbered(template)
        new.name = old[0].name
        new.origin = old[0].origin
        var keys: Set<[UInt8]> = []
        new.keys = Array(
            old.flatMap(\.keys).filter { keys.insert($0).inserted }.prefix(Self.maxKeys))
        for var member in old.reversed() {
            let earlier: [Column] = exchange(&member.former, with: [])
            new.former += [member] + earlier
        }
        new.former.forgetWidening()
        columns[members[0]] = new
        for index in columns.indices where old.contains(where: { $0.id == columns[index].origin }) {
            columns[index].origin = new.id
        }
    }

    private mutating func renumbered(_ column: Column) -> Column {
        lastID += 1
        var new: Column = Column(
            id: lastID, name: column.name, kind: column.kind, digits: column.digits,
            keys: column.keys, wasLong: column.wasLong)
        for part in column.parts { new.parts.append(renumbered(part)) }
        return new
    }
}

extension Column {
    /// Whether it has taken over the field of an earlier column, and not merely a name that this one has had.
    fileprivate func continues(_ earlier: Column) -> Bool {
        id != earlier.id && (origin == earlier.id || keys.first == earlier.keys.first)
    }
}

/// A joined column at any depth, with the former columns that it stands for.
package struct JoinedColumn {
    /// With dots for the fields of structs.
    package let name: String
    package let column: Column

    /// The joined columns among these.
    package static func all(in columns: [Column], under prefix: String = "") -> [JoinedColumn] {
        columns.flatMap { column in
            let name: String = prefix + column.name
            return (column.former.isEmpty ? [] : [JoinedColumn(name: name, column: column)])
                + all(in: column.parts, under: column.name.isEmpty ? prefix : name + ".")
        }
    }

    /// The former columns whose numbers it converts.
    package var converted: [Column] {
        column.former.filter { column.converts($0.shape) }
    }
}

extension [Column] {
    /// These columns and their former ones, which follow them at each depth.
    package var withFormer: [Column] {
        let former: [Column] = flatMap(\.former).map {
            var column: Column = $0
            column.isFormer = true
            return column
        }
        return (self + former).map {
            var column: Column = $0
            column.parts = column.parts.withFormer
            column.former = []
            return column
        }
    }

    /// The ids of the columns of split fields, at any depth.
    package var splitIDs: [Int] {
        splitGroups.joined().map { self[$0].id } + flatMap(\.parts.splitIDs)
    }

    /// Sets ``Column/wasLong`` for the doubles whose field is a long among these, at any depth.
    package mutating func noteLongs(among fields: [SourceField]) {
        let byKey: [[UInt8]?: [SourceField]] = Dictionary(grouping: fields, by: \.key)
        for index in indices {
            for field in byKey[self[index].keys.first] ?? [] {
                if field.kind == .long, self[index].kind == .double { self[index].wasLong = true }
                self[index].parts.noteLongs(among: field.parts)
            }
        }
    }

    /// Sets ``Column/isApart`` for exactly the columns with these ids, at any depth.
    package mutating func setApart(_ ids: Set<Int>) {
        for index in indices {
            self[index].isApart = ids.contains(self[index].id)
            self[index].parts.setApart(ids)
        }
    }
}
