import Arrow
import Fields
import LakeColumns
import Parquet
import RowPages
import SchemaFormats

/// Keeps a reader from taking a field for null because its type has changed, and its value lies in another column.
///
/// A reader who asks for both columns sees where the value is. Any other gets it converted, or is told of the other column.
struct SplitColumns {
    private struct Member {
        let name: String
        let path: [LeveledField]
        /// Whether its type says all that its values mean, unlike a `long` that counts microseconds.
        let isPlain: Bool
    }

    /// The columns of each split field, outside lists and maps.
    private let fields: [[Member]]

    init(of table: TableColumns, masked: Set<Int>, find: ([String]) -> [LeveledField]?) {
        fields = table.splitFields.map { field in
            field.columns.compactMap { name in
                guard let path = find(name.split(separator: ".").map(String.init)) else {
                    return nil
                }
                var level: [Column] = table[.value] + table[.key]
                var kind: Column.Kind?
                for step in path {
                    let column: Column? = level.first { $0.id == step.field.id }
                    (level, kind) = (column?.parts ?? [], column?.kind)
                }
                let isPlain: Bool = [.long, .float, .double, .decimal, .string, .binary].contains(
                    kind)
                return Member(
                    name: name, path: path, isPlain: isPlain && !masked.contains(path[0].field.id))
            }
        }
    }

    /// Fills the columns on these paths, and returns for each row whose value one of them cannot hold where that is.
    func fill(_ paths: [[LeveledField]], in page: RowPage) throws -> [Int: String] {
        guard !fields.isEmpty else { return [:] }
        let entered: Set<Int> = Set(paths.joined().map(\.field.id))
        let whole: Set<Int> = Set(paths.compactMap(\.last?.field.id))
        var misfits: [Int: String] = [:]
        for members in fields {
            let isAsked: (Member) -> Bool = { member in
                entered.contains(member.path[member.path.count - 1].field.id)
                    || member.path.contains { whole.contains($0.field.id) }
            }
            let asked: [Member] = members.filter(isAsked)
            for other in members where !asked.isEmpty && !isAsked(other) {
                let results: [[Int]] = try asked.map { own in
                    try page.fill(
                        own.path[own.path.count - 1], fromSplit: other.path[other.path.count - 1],
                        mayConvert: own.isPlain && other.isPlain)
                }
                for row in results.dropFirst().reduce(Set(results[0]), { $0.intersection($1) }) {
                    misfits[row] = "has its value of \(asked[0].name) in the column \(other.name)"
                }
            }
        }
        return misfits
    }
}
