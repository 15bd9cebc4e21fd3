package import Fields
import Parquet
package import SchemaCore
package import SchemaFormats

/// Keeps each field in one column when its type changes.
///
/// Readers of rows join their columns at once, except those that a lake table has stored as split. Only its committer sees
/// whether all their values fit, when it rewrites the files.
extension TableColumns {
    /// Joins the split fields of a part that are numbers.
    package mutating func joinNumbers(of part: RecordPart) {
        change(part) { $0.joinNumbers(in: &$1) }
    }

    /// Gives each field of the schema that reads all plain JSON of a part one column, of the type that it has there.
    ///
    /// Only the columns with an id up to `storedID` can have rows in a lake table.
    package mutating func join(
        _ part: RecordPart, byJSONSchema schema: any Schema, storedUpTo storedID: Int
    ) {
        guard var source = try? source(schema, for: SchemaUse(part, nil), lineage: nil),
            (try? placing(&source.root, of: part)) == self
        else { return }
        change(part) { $0.join(&$1, for: source.root.parts, storedUpTo: storedID) }
    }

    /// Keeps the fields split that have a column with one of these ids, and no others.
    package mutating func setApart(_ ids: Set<Int>) {
        for part in RecordPart.allCases { change(part) { $1.setApart(ids) } }
    }

    /// Keeps all fields split that are so now.
    package mutating func keepSplitFields() {
        setApart(Set(self[.value].splitIDs + self[.key].splitIDs))
    }

    /// Makes a record of plain JSON bad if a double would round its long, where one of the versions has a long.
    ///
    /// The newest version decodes the records of all, so without this it would change a value that was read exactly before.
    package mutating func keepLongs(of part: RecordPart, in versions: [SubjectVersion]) {
        for version in versions.dropLast() {
            guard let old = try? source(version.schema, for: SchemaUse(part, nil), lineage: nil)
            else { continue }
            change(part) { $1.noteLongs(among: old.root.parts) }
        }
    }

    package var joinedColumns: [JoinedColumn] { JoinedColumn.all(in: self[.value] + self[.key]) }

    /// The columns in which to read files that may be older than a join.
    package var withFormer: TableColumns {
        var all: TableColumns = self
        for part in RecordPart.allCases { all.change(part) { $1 = $1.withFormer } }
        return all
    }

    /// By the id of a leaf, the former leaves whose values it takes.
    ///
    /// Plain JSON has none, because a ``StoredRowDecoder`` decodes its rows again.
    package var formerLeaves: [Int: [Int]] {
        var found: [Int: [Int]] = [:]
        for joined in joinedColumns {
            let leaves: [Leaf] = Leaf.all(of: [joined.column.field])
            for former in joined.converted {
                for (own, other) in zip(leaves, Leaf.all(of: [former.field])) {
                    found[own.id, default: []].append(other.id)
                }
            }
        }
        return found
    }
}
