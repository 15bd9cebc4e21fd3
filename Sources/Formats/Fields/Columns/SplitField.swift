/// A field whose values lie in several columns, because its type has changed.
package struct SplitField: Equatable, Sendable {
    /// The names of the columns, the oldest first, with dots for the fields of structs.
    package let columns: [String]

    /// Returns the SQL that gives the values of a field with these columns.
    package static func expression(joining columns: [String]) -> String {
        "coalesce(\(columns.reversed().joined(separator: ", ")))"
    }

    /// The split fields among these columns, at any depth.
    package static func all(in columns: [Column], under prefix: String = "") -> [SplitField] {
        let own: [SplitField] = columns.splitGroups.map { group in
            SplitField(columns: group.map { prefix + columns[$0].name })
        }
        return own
            + columns.flatMap {
                all(in: $0.parts, under: $0.name.isEmpty ? prefix : "\(prefix)\($0.name).")
            }
    }
}

extension [Column] {
    /// The positions of the columns of each split field among these.
    var splitGroups: [[Int]] {
        var groups: [[Int]] = []
        var keys: Set<[UInt8]> = []
        for (position, column) in enumerated() where !column.name.isEmpty {
            let maySplit: Bool =
                column.origin != nil || column.keys.prefix(1).contains(where: keys.contains)
            keys.formUnion(column.keys)
            let index: Int =
                (maySplit
                    ? groups.firstIndex { $0.contains { column.isSplit(from: self[$0]) } } : nil)
                ?? groups.count
            if index == groups.count { groups.append([]) }
            groups[index].append(position)
        }
        return groups.filter { $0.count > 1 }
    }
}

extension Column {
    /// Whether it was made for the field of an earlier column; older tables show that only by their keys.
    fileprivate func isSplit(from earlier: Column) -> Bool {
        origin == earlier.id
            || keys.prefix(1).contains(where: earlier.keys.contains) && shape != earlier.shape
    }
}
