import ClusterMetadata
import Encoding
import Fields
import Iceberg
import KafkaProtocol
import Parquet

extension TableMetadata {
    private static let committersName: String = "strom.committers"

    /// Counts that a table keeps in its properties.
    enum Count: String {
        /// Rows whose key or value could not be decoded.
        case badRecords = "strom.bad.records"
        /// Offsets that were deleted from the log before the table had them.
        case lostOffsets = "strom.lost.offsets"
        /// Those of them that compaction has removed.
        case compactedOffsets = "strom.compacted.offsets"
        /// Partitions that the topic of an upsert table has got after its first records.
        case addedPartitions = "strom.added.partitions"
        /// Rows that `strom.lake.retention.ms` has removed.
        case expiredRows = "strom.expired.rows"
        /// Rows that `strom lake delete` has removed.
        case erasedRows = "strom.erased.rows"
        /// Rows that statements have deleted, and the revision of `DeletedRows` up to which no file has any.
        case deletedRows = "strom.deleted.rows"
        case deletionsRevision = "strom.deletions.revision"
        /// The sequence number of the last erasure's seal, by which a copy learns of it after its purge has ended.
        case lastErasure = "strom.last.erasure"
        /// 1 if rows were erased from the topic's last table.
        case earlierErasures = "strom.earlier.erasures"
        /// How often another writer's partition spec was replaced.
        case replacedSpecs = "strom.replaced.specs"
        /// The offset behind the last truncation of the source table.
        case truncatedEnd = "strom.truncated.end"
        /// The ``Divergence/count`` with which an operator has accepted the table.
        case settledEvents = "strom.settled.events"
    }

    subscript(count: Count) -> Int64 {
        get { properties[count.rawValue].flatMap { Int64($0) } ?? 0 }
        set { properties[count.rawValue] = newValue == 0 ? nil : String(newValue) }
    }

    /// What the change events of a table that unwraps them have shown.
    var sourceLayouts: SourceLayouts {
        get {
            SourceLayouts(
                properties["strom.source.layouts"].flatMap { JSON(reading: Array($0.utf8)) })
        }
        set { properties["strom.source.layouts"] = newValue.json.text }
    }

    /// The values of `strom.lake.unwrap.placeholder` with which older rows were completed; nil is the default.
    var earlierPlaceholders: Set<String?> {
        get {
            Set(
                properties["strom.placeholders"].flatMap { JSON(reading: Array($0.utf8))?.items }?
                    .map(\.string) ?? [])
        }
        set {
            let texts: [String?] = newValue.sorted { $0 ?? "" < $1 ?? "" }
            properties["strom.placeholders"] =
                JSON.array(texts.map { $0.map(JSON.string) ?? .null }).text
        }
    }

    /// Notes Strom's partition spec in an external table, and counts it if that replaces another writer's.
    mutating func noteSpec(after loaded: TableMetadata) {
        func text(_ spec: PartitionSpec) -> String {
            "[" + spec.parts.map { "\($0.transform.name)(\($0.source.id))" }.joined(separator: ",")
                + "]"
        }
        let name: String = "strom.spec"
        let isForeign: Bool = loaded.properties[name].map { $0 != text(loaded.spec) } ?? false
        self[.replacedSpecs] =
            loaded[.replacedSpecs] + (isForeign && spec.id != loaded.spec.id ? 1 : 0)
        properties[name] = text(spec)
    }

    /// An estimate of a round's memory for this metadata, and for the next version as a JSON tree and as text.
    var roundByteCount: Int {
        ([properties] + snapshots.map(\.summary)).joined().reduce(0) {
            $0 + 256 + 3 * $1.value.utf8.count
        }
    }

    /// Keeps engines from deleting files, since Iceberg does not know those of the histories and the other formats.
    mutating func forbidCleanUp() { properties["gc.enabled"] = "false" }

    /// Where the partitions ended when the table was made; what compaction has removed before that is no gap.
    var firstEnds: [Int64] {
        get { properties["strom.first.ends"]?.split(separator: ",").map { Int64($0) ?? 0 } ?? [] }
        set {
            guard newValue.contains(where: { $0 > 0 }) else { return }
            properties["strom.first.ends"] = newValue.map { String($0) }.joined(separator: ",")
        }
    }

    /// Makes holes in the rest of a begun backlog count as gaps, because compaction may take the tombstones of its rows.
    mutating func endBacklog(at positions: [LakeTable.Position]) {
        firstEnds = zip(firstEnds, positions).map { end, position in
            position.lastEpoch == .none ? end : min(end, position.nextOffset.rawValue)
        }
    }

    /// The other formats that its last commit has written.
    var formatNames: [String] {
        (properties["strom.formats"] ?? "").split(separator: ",").map(String.init)
    }

    /// Records in `strom.committers` which committer makes the snapshots from the next one on, as `SEQUENCE:MARK`.
    ///
    /// A table that continues from a backup reuses sequence numbers, epochs and offsets, but with another mark. So a
    /// reader can tell that its position belongs to another history, even after its snapshot has expired.
    mutating func note(committer mark: UInt64, of change: TableChange) {
        guard change.offsets != nil || change.purge != nil || !change.removed.isEmpty else {
            return
        }
        let name = Self.committersName
        let ending = ":" + String(mark, radix: 36)
        let text = properties[name] ?? ""
        guard !text.hasSuffix(ending) else { return }
        let entries: [String] =
            text.split(separator: ",").suffix(99).map { String($0) } + [
                "\(lastSequenceNumber + 1)\(ending)"
            ]
        properties[name] = entries.joined(separator: ",")
    }

    /// The entry for the committer of the snapshot with this number; nil if that is forgotten or still to come.
    func committer(of sequenceNumber: Int64) -> Substring? {
        guard sequenceNumber <= lastSequenceNumber else { return nil }
        return properties[Self.committersName]?.split(separator: ",").last { entry in
            Int64(entry.prefix { $0 != ":" }) ?? .max <= sequenceNumber
        }
    }
}
