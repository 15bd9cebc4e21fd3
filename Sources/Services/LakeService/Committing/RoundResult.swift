import ClusterMetadata
import Encoding
import Fields
import Iceberg
import KafkaMessages
import KafkaProtocol
import LakeColumns

/// What the leaders of a round have written, as one change of the table.
struct RoundResult: Sendable {
    /// The entry of a snapshot's summary with the offsets that it lacks, such as `{"0":[10,25]}`; the end is exclusive.
    static let gapsName = "strom.gaps"

    /// The change includes the files of the histories, whose names begin with their subfolders.
    private(set) var change = TableChange()
    /// The table's new position in each partition of the topic.
    private(set) var positions: [LakeTable.Position]
    private(set) var hasMoved = false
    private(set) var counts = LakeCounts()
    /// The lost offsets that compaction has removed.
    private(set) var compactedOffsets: Int64 = 0
    /// The partitions that have reached their goal or cannot be read; ``fault`` is the first read error.
    private(set) var ended: Set<Int32> = []
    private(set) var fault: LakeError?
    private(set) var neededSchemas: [SchemaUse] = []
    /// What each leader has seen of the source table, and the offset behind a truncation that one has applied, or 0.
    private(set) var layouts: [SourceLayouts] = []
    private(set) var truncatedEnd: Int64 = 0

    /// Each response must name exactly the partitions of its request.
    init(
        _ responses: [AskLakeResponse], of draft: TableDraft, after pointer: LakeTable.Pointer
    ) throws(LakeError) {
        positions = (0..<Int32(draft.led.topic.partitions.count)).map(pointer.position)
        var gaps: [(String, JSON)] = []
        for report in responses.flatMap(\.partitions).sorted(by: { $0.index < $1.index }) {
            let position = report.position
            hasMoved = hasMoved || position != positions[Int(report.index)]
            positions[Int(report.index)] = position
            if report.isAtEnd || report.fault != nil { ended.insert(report.index) }
            fault = fault ?? report.fault
            compactedOffsets &+= report.compactedOffsets
            guard report.gapEnd > report.gapStart else { continue }
            gaps.append(("\(report.index)", .array([JSON(report.gapStart), JSON(report.gapEnd)])))
            counts.lostOffsets &+= report.gapEnd &- report.gapStart
        }
        counts.lostOffsets &+= compactedOffsets
        positions.forgetOldEpochs()
        change.offsets = positions.map(\.nextOffset.rawValue)
        if !gaps.isEmpty { change.summary[Self.gapsName] = JSON.object(gaps).text }
        for response in responses {
            do throws(TableError) {
                for file in try draft.metadata.files(in: response.files) {
                    if let deletes = DeleteFile(file) {
                        change.addedDeletes.append(deletes)
                    } else {
                        change.added.append(file)
                    }
                }
                for file in try draft.metadata.files(in: response.removedFiles) {
                    if let deletes = DeleteFile(file) {
                        change.removedDeletes.append(deletes)
                    } else {
                        change.removed.append(file)
                    }
                }
            } catch {
                throw LakeError(error)
            }
            counts.badRecords &+= response.badRecords
            if let json = JSON(reading: response.sourceLayouts) {
                layouts.append(SourceLayouts(json))
            }
            truncatedEnd = max(truncatedEnd, response.truncatedEnd)
            neededSchemas += SchemaUse.all(in: response.neededSchemas)
        }
        change.replacesRows = !change.addedDeletes.isEmpty || !change.removed.isEmpty
        counts.rows = change.added.reduce(0) { $0 &+ $1.rowCount }
        counts.bytes = change.added.reduce(0) { $0 &+ $1.byteCount }
    }

    /// Also replaces files of the table by copies that lack some of their rows.
    mutating func replace(_ old: [DataFile], by new: [DataFile]) {
        change.removed += old
        change.added += new
        change.replacesRows = change.replacesRows || !old.isEmpty
    }
}

extension TableMetadata {
    /// Reads the files in a leader's response to a round on this table.
    func files(in bytes: [UInt8]) throws(TableError) -> [DataFile] {
        bytes.isEmpty ? [] : try DataFile.files(in: bytes, spec: spec, known: knownSpecs)
    }
}
