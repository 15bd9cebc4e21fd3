import Arrow
import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import Filtering
import KafkaClient
import LakeColumns
import Parquet
import RowPages
import SchemaFormats

/// The columns and the filter that a call asks for, among those that its table has at the moment.
final class RowSelection {
    private struct UnknownColumn: Error {
        let name: String
    }

    private let table: OpenTable
    private let all: [PlacedField]
    let masked: MaskedColumns
    /// The ids of the columns that were asked for.
    private var used: Set<Int> = []

    init(of table: OpenTable) throws {
        self.table = table
        all = PlacedField.all(of: table.columns.fields + RowPage.ownFields)
        masked = try MaskedColumns(of: table)
    }

    /// Calls `body`, and again after a ``TableSample`` if it names a column that this broker has not met yet.
    static func learningColumns<Result>(of table: OpenTable, _ body: () throws -> Result) throws
        -> Result
    {
        do { return try body() } catch is UnknownColumn {}
        _ = try TableSample(
            of: table, TopicLeaders(of: table.topic.name, by: table.call.client).stableRanges())
        do { return try body() } catch let unknown as UnknownColumn {
            throw ApiError(
                400, "topic \(table.topic.name) has no column \(unknown.name.prefix(200))",
                advice: "GET /api/v1/topics/\(table.topic.name)/table lists its columns.")
        }
    }

    /// Answers with the rows that `fill` adds to a page; without the parameter `columns`, `extra` follow the table's.
    static func answer(of table: OpenTable, extra: [String], _ fill: (RowPage) throws -> Void)
        throws -> HttpAnswer
    {
        try learningColumns(of: table) {
            let page: RowPage = try table.page(fill)
            return try RowSelection(of: table).answer(page, extra: extra)
        }
    }

    /// Finds a column, or a field of a struct by a name with dots, unless it is masked.
    func column(_ name: String) throws -> PlacedField {
        var choices: [PlacedField] = all
        var known: [Column] = table.columns[.value] + table.columns[.key]
        var path: [PlacedField] = []
        for step in name.split(separator: ".", omittingEmptySubsequences: false) {
            // A renamed field is also found by its later names.
            let renamed: Int? = known.first { $0.sourceNames.contains(String(step)) }?.id
            guard
                let found = choices.last(where: { $0.field.name == step })
                    ?? choices.first(where: { $0.field.id == renamed })
            else { throw UnknownColumn(name: name) }
            path.append(found)
            choices = if case .struct = found.field.type { found.children } else { [] }
            known = known.first { $0.id == found.field.id }?.parts ?? []
        }
        let id: Int = path[0].field.id
        guard !masked.ids.contains(id) else {
            throw ApiError(
                403, "strom.api.masked.fields applies to the column \(path[0].field.name)")
        }
        used.insert(id)
        path[path.count - 1].field.name = name
        return path[path.count - 1]
    }

    private func answer(_ page: RowPage, extra: [String]) throws -> HttpAnswer {
        let query: QueryParameters = table.call.query
        let usual: [String] =
            table.columns.fields.filter { !masked.ids.contains($0.id) }.map(\.name) + extra
        let names: [String] = (query.text("columns").map(listItems) ?? usual).flatMap {
            $0 == "*" ? table.columns[.value].map(\.name) : [$0]
        }
        let chosen: [PlacedField] = try names.map(column)
        guard Set(chosen.map(\.field.id)).count == names.count else {
            throw ApiError(400, "a column is named twice")
        }
        let filter: ColumnFilter
        do { filter = try ColumnFilter(query.text("filter") ?? "", find: column) } catch let error
            as FilterError
        {
            throw ApiError(400, "the filter has a mistake \(error)", position: error.position)
        }
        let policy: String =
            try query.choice("badRecords", of: ["fail", "skip", "keep"]) { $0 }
            ?? (names.contains("__error") ? "keep" : "fail")
        let bad: [RowPage.BadRow] = policy == "keep" ? [] : page.badRows(in: used)
        if let first = bad.first, policy == "fail" {
            throw ApiError(
                422,
                "the record at offset \(first.offset) of partition \(first.partition) of \(table.topic.name) cannot be decoded"
                    + (masked.ids.isEmpty ? ": \(first.reason)" : ""),
                advice: "With badRecords=skip, such records are left out and counted.")
        }
        var answer = HttpAnswer(
            200, type: "application/vnd.apache.arrow.stream",
            page.stream(of: chosen, where: filter, without: bad))
        answer.headers = [("Strom-Skipped-Rows", "\(bad.count)")]
        return answer
    }
}
