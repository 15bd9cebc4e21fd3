package import ClusterMetadata
import Fields
import Iceberg
import KafkaProtocol
import LakeColumns
import Parquet
import SchemaCore
import SchemaFormats

/// Works out which split fields of a lake table can get one column.
///
/// A joined column has a new id, which no file has. So all files are rewritten, and one commit has them and the new schema.
/// Rows of the new type come only after that, so no snapshot has just some of a field's values under its name.
struct ColumnJoin {
    /// Why a field stays split.
    struct Obstacle {
        let reason: String
        /// The ids of its columns.
        let ids: [Int]
    }

    /// The columns after the join.
    private(set) var columns: TableColumns
    private(set) var obstacles: [Obstacle] = []
    /// Whether the files must be rewritten for them.
    private(set) var isNeeded: Bool = false

    /// `schemas` has those that read all plain JSON of a part, and `failure` is that of an attempt to rewrite the files.
    init(
        _ split: TableColumns, schemas: [RecordPart: any Schema] = [:], of table: TableMetadata,
        in folder: TableFolder, after failure: LakeError? = nil
    ) throws(LakeError) {
        func joined(except ids: [Int]) -> TableColumns {
            var columns: TableColumns = split
            columns.setApart(Set(ids))
            for part in RecordPart.allCases {
                guard let schema = schemas[part] else {
                    columns.joinNumbers(of: part)
                    continue
                }
                columns.join(part, byJSONSchema: schema, storedUpTo: split.lastFieldID)
            }
            return columns
        }
        columns = joined(except: [])
        for new in columns.joinedColumns where new.column.id > split.lastFieldID {
            let ids: [Int] = new.column.former.map(\.id)
            if let failure {
                obstacles.append(
                    Obstacle(reason: failure.reason, ids: ids))
            } else if let reason = try Self.misfit(of: new, in: table, folder) {
                obstacles.append(Obstacle(reason: reason, ids: ids))
            } else if Leaf.all(of: new.column.former.map(\.field)).contains(where: {
                table.partitionSourceIds.contains($0.id)
            }) {
                // Iceberg's Java library cannot load a table whose spec, even an old one, names a column that is gone.
                obstacles.append(
                    Obstacle(
                        reason: "the table is or was partitioned by \(new.name)", ids: ids))
            }
        }
        columns = joined(except: obstacles.flatMap(\.ids))
        columns.setApart([])
        isNeeded = columns.lastFieldID > split.lastFieldID
    }

    /// Names a number that the joined column would round, as far as the bounds of the files show one.
    private static func misfit(of new: JoinedColumn, in table: TableMetadata, _ folder: TableFolder)
        throws(LakeError) -> String?
    {
        guard let type = Leaf.all(of: [new.column.field]).last?.type, let wider = WiderNumber(type)
        else { return nil }
        let old: [Leaf] = new.column.former.compactMap { Leaf.all(of: [$0.field]).last }
        var found: String?
        do throws(TableError) {
            try folder.forEachFile(of: table) { file in
                for leaf in old {
                    let (lower, upper) = ListedFile(file: file, parts: []).bounds(
                        ofField: leaf.id, as: leaf.type)
                    for case .integer(let digits)? in [lower, upper] {
                        guard let scale = leaf.type.scale,
                            wider.value(of: digits, scale: scale) == nil
                        else { continue }
                        found = LakeError.inexact(new.name).reason
                    }
                }
            }
        } catch {
            throw LakeError(error)
        }
        return found
    }
}

extension LakeError {
    /// Creates the error for a stored value that a joined column cannot hold.
    static func inexact(_ column: String) -> LakeError {
        LakeError(
            .invalidRecord, "\(column) has a value that the common type would not keep as it is")
    }

    var isInexact: Bool { code == .invalidRecord }
}

extension MetadataImage {
    /// Whether all leaders can write joined columns, and those that a key fills.
    package var joinsColumns: Bool { clusterVersion >= 5 }
}

extension TableMetadata {
    /// Why fields stay split; nil until the committer has tried to join them, and empty if they have no common type.
    var splitReason: String? {
        get { properties["strom.split.reason"] }
        set { properties["strom.split.reason"] = newValue }
    }
}

extension TableDraft {
    /// Takes the columns of a join; if it is needed, only ``MergeJob/join()`` may commit them.
    mutating func take(_ join: ColumnJoin) {
        evolve { $0 = join.columns }
        metadata.splitReason =
            columns.splitFields.isEmpty
            ? nil : Set(join.obstacles.map(\.reason)).sorted().joined(separator: "; ")
        // A split that has been settled must not hide a later event.
        let settled: Int64 = exchange(&metadata[.settledEvents], with: 0)
        metadata[.settledEvents] = min(settled, divergence?.count ?? 0)
    }
}
