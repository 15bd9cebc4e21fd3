import ClusterBroker
import ClusterMetadata
import Configuration
import Filtering
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import RecordText
import RowFiltering
import SchemaFormats
import SchemaRegistry
import SchemaService
import ServiceToolkit
import Syscalls
import UserInput

/// Finds the rows of a table and its histories that meet the condition of a deletion.
struct RowMatcher {
    private let filter: RowFilter
    private let paths: [FieldPath]
    private let draft: TableDraft
    private let memory: HeldMemory

    /// - Throws: if the condition is invalid, or the table cannot answer it.
    init(_ request: AskLakeRequest.Deletion, for draft: TableDraft, in lake: Lake) async throws {
        let options: MaskingDecoder.Options = try await Self.options(
            for: request, of: draft.led.table?.topicName ?? "", draft.led.overrides, in: lake)
        self.draft = draft
        memory = HeldMemory(in: lake.context.memory)
        paths = options.filter?.paths ?? []
        filter = RowFilter(options, for: draft.columns)
        if let objection { throw LakeError(.invalidRequest, objection) }
    }

    /// Returns the condition of a deletion, with how a topic's records are decoded for it.
    static func options(
        for request: AskLakeRequest.Deletion, of topic: String, _ overrides: [String: String],
        in lake: Lake
    ) async throws -> MaskingDecoder.Options {
        let now = Timestamp(rawValue: max(request.nowMs, 0))
        var options = MaskingDecoder.Options()
        do throws(FilterError) {
            options.filter = try Filter(request.condition) {
                try? PointInTime($0, now: now).milliseconds
            }
        } catch {
            throw LakeError(.invalidRequest, "the condition has a mistake \(error)")
        }
        let formats = TopicFormats(of: topic, settings: overrides)
        options.keyFormat = KeyFormat(rawValue: request.keyFormat) ?? formats.keyFormat
        if let registry = lake.broker.service(RegistryService.self) {
            let schemas = try await lake.runner.result { registry.schemas(on: lake.broker, $0) }
                .mapError {
                    LakeError.transient("the schema registry is not available: \($0.message)")
                }.get()
            for part in RecordPart.allCases {
                options.schemas[part] = formats.schemas(of: part, schemas.catalog)
            }
        }
        return options
    }

    private var objection: String? {
        guard !paths.isEmpty else { return "the condition is empty" }
        guard draft.led.shape.histories.contains(.changelog),
            paths.contains(where: { [.offset, .timestamp].contains($0.root) })
        else { return filter.objection }
        return
            "the old rows in its changelog have lost their offsets and timestamps; choose rows by their keys or fields"
    }

    /// The fields of the condition that neither a column nor a row so far has had.
    var unknownFields: Set<String> {
        Set(filter.unknownPaths.map { paths[$0].names.joined(separator: ".") })
    }

    /// Returns what must leave the present row group, deleted rows too, and counts the other rows that were not decoded.
    ///
    /// A row of a binlog matches if the row before or after the change does.
    func matches(in input: LiveRows, of member: Int?) throws(LakeError) -> (
        choice: MergeJob.Choice, undecoded: Int64
    ) {
        let history: TableHistory? = member.map { draft.histories[$0].history }
        let fields: [Field] = history?.fields(for: filter.fields) ?? filter.fields
        var rows = RowGroup(fields: fields)
        try input.readAll(into: &rows)
        try DefaultFiller(of: draft[member], fields: draft.columns.fields, keys: nil).fill(&rows)
        memory.byteCount = rows.memoryByteCount
        defer { memory.byteCount = 0 }
        var cursor = RowCursor(fields: fields)
        let numberings: [FieldNumbering] = FieldNumbering.all(in: draft[member])
        var found: MergeJob.Choice = ([], [:])
        var undecoded: Int64 = 0
        for row in 0..<rows.rowCount {
            let values = cursor.next(in: rows)
            let copies: [RowValue] =
                history == .binlog ? values.suffix(2) : [.group(values.suffix(filter.fields.count))]
            var isUndecoded: Bool = false
            do {
                for case (.group(let copy), let numbering) in zip(copies, numberings) {
                    if try filter.passes(copy) { found.rows.insert(row) }
                    if filter.keepsMatch {
                        found.fields[row, default: []].append(numbering.id(RecordColumn.value.id))
                    }
                    isUndecoded = isUndecoded || filter.wasUndecoded
                }
            } catch let doubt as RowFilter.Doubt {
                throw LakeError(.invalidRequest, doubt.reason)
            } catch {
                throw .permanent("a row cannot be filtered: \(error)")
            }
            if isUndecoded, !found.rows.contains(row) { undecoded += 1 }
        }
        return (found, undecoded)
    }
}
