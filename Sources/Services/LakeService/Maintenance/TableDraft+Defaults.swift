import Fields
import Iceberg
import LakeColumns
import SchemaFormats

/// The ``MissingDefaults`` of a table and its histories.
extension TableDraft {
    /// A plan rewrites at most so many files for their defaults, so that a flush never waits for many.
    private static let maxRewrites: Int = 32

    var lacksDefaults: Bool {
        members.contains { self[$0].properties[MissingDefaults.propertyName] != nil }
    }

    mutating func noteMissing(_ gains: [DefaultGain]) throws(LakeError) {
        do throws(TableError) {
            for member in members { try MissingDefaults.add(gains, at: instant, to: &self[member]) }
        } catch {
            throw LakeError(error)
        }
    }

    /// Notes that the rows which the table has so far have not taken missing columns from their keys.
    mutating func noteKeyFields() throws(LakeError) {
        let pairs: [(value: Int, key: Int)] = columns.repeatedKeyFields.filter(
            \.value.parts.isEmpty
        ).map { ($0.value.id, $0.key.id) }
        do throws(TableError) {
            for member in members where self[member].currentSnapshot?.rowCount ?? 0 > 0 {
                try MissingDefaults.add([], keyFields: pairs, at: instant, to: &self[member])
            }
        } catch {
            throw LakeError(error)
        }
    }

    private static func jsonSchemaName(of part: RecordPart) -> String {
        "strom.json.\(part.rawValue).schema"
    }

    /// Returns the newest JSON Schema of a part whose columns the table has, and whose values its rows have or will get.
    func jsonSchemaID(of part: RecordPart) -> Int32? {
        metadata.properties[Self.jsonSchemaName(of: part)].flatMap { Int32($0) }
    }

    /// Notes that the table has got the columns of this schema, which the rows that it has so far may lack.
    mutating func noteColumns(of part: RecordPart, byJSONSchema id: Int32) throws(LakeError) {
        metadata.properties[Self.jsonSchemaName(of: part)] = "\(id)"
        do throws(TableError) {
            for member in members where self[member].currentSnapshot?.rowCount ?? 0 > 0 {
                try MissingDefaults.add(
                    [], jsonSchemaIDs: [part: id], at: instant, to: &self[member])
            }
        } catch {
            throw LakeError(error)
        }
    }

    /// Returns the next rewrites of files that are in none of `merges`, and forgets the defaults that all files have.
    mutating func planDefaults(beside merges: [MergeJob.Piece]) throws(TableError) -> [MergeJob
        .Piece]
    {
        let merged = Set(merges.flatMap { $0.merge.files }.map { $0.name })
        var pieces: [MergeJob.Piece] = []
        for member in members {
            let rewrites: [FileMerge] = try MissingDefaults(of: self[member]).rewrites(
                of: self[member], in: folder(of: member))
            if rewrites.isEmpty { self[member].properties[MissingDefaults.propertyName] = nil }
            for merge in rewrites
            where merge.files[0].isOwn && !merged.contains(merge.files[0].name) {
                pieces.append((merge, member))
            }
        }
        return Array(pieces.prefix(Self.maxRewrites))
    }
}
