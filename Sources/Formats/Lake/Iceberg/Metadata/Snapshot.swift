import Encoding
package import Syscalls

/// The files of a table after one commit.
package struct Snapshot: Equatable, Sendable {
    package let id: Int64
    let parentId: Int64?
    package let sequenceNumber: Int64
    package internal(set) var time: Timestamp
    /// The URL of its manifest list.
    var manifestList: String
    /// Iceberg's `operation` and counts, `strom.topic.id`, `strom.offsets`, and what the committer added.
    package var summary: [String: String] = [:]
    let schemaId: Int?
    /// The ids that it gave to rows, from version 3 on.
    var rowIds: Range<Int64>?

    /// Whether Strom has made it.
    var isOwn: Bool { summary[TableMetadata.topicIdName] != nil }

    /// How many rows its data files have.
    package var rowCount: Int64 { total("records") }
    /// How many of those its delete files name.
    package var deletedRowCount: Int64 { total("position-deletes") }
    /// How many data files the table has.
    package var fileCount: Int64 { total("data-files") }
    /// The size of its data and delete files.
    package var byteCount: Int64 { total("files-size") }

    func total(_ name: String) -> Int64 {
        summary["total-" + name].flatMap { Int64($0) }.flatMap(Int64.init(quantity:)) ?? 0
    }
}

extension Snapshot {
    init?(_ json: JSON) {
        guard let id = json["snapshot-id"]?.integer, let time = json["timestamp-ms"]?.quantity,
            let list = json["manifest-list"]?.string
        else { return nil }
        self.init(
            id: id, parentId: json["parent-snapshot-id"]?.integer,
            sequenceNumber: json["sequence-number"]?.quantity ?? 0, time: Timestamp(rawValue: time),
            manifestList: list, summary: json["summary"]?.texts ?? [:],
            schemaId: json["schema-id"]?.smallInteger)
        if let first = json["first-row-id"]?.quantity, let count = json["added-rows"]?.quantity {
            rowIds = first..<first + count
        }
    }

    var json: JSON {
        var members: [(String, JSON)] = [
            ("snapshot-id", .int(id)), ("sequence-number", .int(sequenceNumber)),
            ("timestamp-ms", .int(time.rawValue)), ("manifest-list", .string(manifestList)),
            ("summary", JSON(texts: summary)),
        ]
        if let parentId { members.append(("parent-snapshot-id", .int(parentId))) }
        if let schemaId { members.append(("schema-id", JSON(schemaId))) }
        if let rowIds {
            members.append(("first-row-id", .int(rowIds.lowerBound)))
            members.append(("added-rows", JSON(rowIds.count)))
        }
        return .object(members)
    }
}

/// A branch or a tag.
struct SnapshotReference: Equatable, Sendable {
    let name: String
    let snapshotId: Int64
    let isBranch: Bool
    /// Its own policy for expiry, by the names in the metadata.
    private(set) var settings: [String: Int64] = [:]

    init(name: String, _ json: JSON) {
        self.name = name
        snapshotId = json["snapshot-id"]?.integer ?? -1
        isBranch = json["type"]?.string?.lowercased() != "tag"
        for name in ["max-snapshot-age-ms", "min-snapshots-to-keep", "max-ref-age-ms"] {
            settings[name] = json[name]?.integer
        }
    }
}
