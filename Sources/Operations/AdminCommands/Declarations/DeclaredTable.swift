import Administration
import Commands
internal import Encoding
import KafkaClient
import TableFiles
import TableWriting

/// The columns of a table in a ``Declaration``.
///
/// A file adds columns and widens their types. It drops none, because producers can add columns too.
struct DeclaredTable {
    /// Calls the HTTP API for a topic.
    typealias Access = (_ topic: String, _ body: (TableApi) throws -> Void) throws -> Void

    let columns: [DeclaredColumn]
    let key: [String]
    let format: String?

    /// A table as the HTTP API describes it.
    init(described: JSON) {
        let list: TableColumnList = TableColumnList(described)
        (columns, key, format) = (
            Self.declared(list.columns), list.key, described["format"]?.string
        )
    }

    /// Leaves out the columns in which plain JSON has its undeclared members.
    private static func declared(_ columns: [DeclaredColumn]) -> [DeclaredColumn] {
        columns.filter { $0.kind != .extra }.map { column in
            var own: DeclaredColumn = column
            own.fields = declared(column.fields)
            return own
        }
    }

    /// The column that a name means; a table may spell it otherwise, such as without spaces.
    private func column(named name: String) -> DeclaredColumn? {
        DeclaredColumn.find(name, among: columns).map { columns[$0] }
    }

    /// Reads the members of a topic; nil if it has no `columns`.
    init?(_ members: [String: DocumentValue]) throws {
        guard let list = members["columns"] else {
            guard let stray = members["key"] ?? members["format"] else { return nil }
            throw stray.failure("key and format need columns")
        }
        columns = try list.items("columns").map { item in
            let json: JSON = try Self.json(ofColumn: item)
            do throws(TableWriteError) { return try DeclaredColumn(json) } catch {
                throw item.failure(error.message)
            }
        }
        key = try (members["key"]?.oneOrMore ?? []).map { try $0.name("key") }
        format = try members["format"]?.word("format", SchemaGenerator.init(rawValue:)) {
            $0.rawValue
        }.rawValue
    }

    /// The members of its topic in a file, and of the call that creates it.
    var members: [(String, JSON)] {
        (format.map { [("format", .string($0))] } ?? [])
            + (key.isEmpty ? [] : [("key", JSON(names: key))])
            + [("columns", .array(columns.map(Self.json)))]
    }

    /// A new table takes no idle retention and inherits none, so a second step sees to those.
    func creation(of topic: DeclaredTopic, by access: @escaping Access, _ client: KafkaClient)
        -> [Step]
    {
        let sizes: [(String, JSON?)] = [
            ("partitions", topic.partitions.map { JSON($0) }),
            ("replicas", topic.replicas.map { JSON($0) }),
        ]
        let body: [(String, JSON)] =
            members + sizes.compactMap { name, value in value.map { (name, $0) } }
            + [("configs", .object(topic.activeConfigs.map { ($0, .string($1)) }))]
        let rest: Step.Action = .single(.table) { onlyValidates in
            let changes: [(key: String, value: String?)] =
                topic.idleConfigs.map { ($0, $1) } + topic.inherited.map { ($0, nil) }
            guard !onlyValidates, !changes.isEmpty else { return }
            try client.change(.topic(topic.name), changes, onlyValidating: false)
        }
        return [Self.step("PUT", body, of: topic, by: access), Step(rest, for: topic.source)]
    }

    /// What an existing table needs; with `findsExtras`, its further columns are a difference too.
    func differences(of topic: DeclaredTopic, findsExtras: Bool, by access: @escaping Access) throws
        -> [Difference]
    {
        var described: JSON = .null
        try access(topic.name) { described = try $0.describe() }
        let present: DeclaredTable = DeclaredTable(described: described)
        let changed: [DeclaredColumn] = columns.compactMap { column in
            guard let old = present.column(named: column.name) else { return column }
            var new: DeclaredColumn = column
            new.name = old.name
            let becomesOptional: Bool =
                old.isRequired && !column.isRequired && !present.key.contains(old.name)
            return becomesOptional || old.typeName != column.typeName ? new : nil
        }
        let named: [String?] = columns.map { present.column(named: $0.name)?.name }
        let extras: [String] = present.columns.map(\.name).filter {
            findsExtras && !named.contains($0)
        }
        let nullable: DeclaredColumn? = columns.first {
            $0.isRequired && !key.contains($0.name)
                && present.column(named: $0.name)?.isRequired == false
        }
        let obstacles: [String?] = [
            key.map { present.column(named: $0)?.name } == present.key
                && format ?? present.format == present.format
                ? nil : "it has another key or format; change the file, or replace the table",
            extras.isEmpty
                ? nil
                : "it also has the columns \(extras.joined(separator: ", ")); add them to the file",
            nullable.map {
                "the column \($0.name) can be null, and cannot become required; change the file"
            },
        ]
        let manual: [Difference] = obstacles.compactMap(\.self).map {
            Difference(action: .manual, type: "topic", name: topic.name, details: [$0])
        }
        guard !changed.isEmpty else { return manual }
        let body: [(String, JSON)] = Dictionary(grouping: changed) {
            present.column(named: $0.name) == nil ? "add" : "modify"
        }.map { ($0, .array($1.map(Self.json))) }
        let change: Difference = Difference(
            action: .change, type: "topic", name: topic.name,
            details: changed.map {
                "column \($0.name): \(present.column(named: $0.name).map(Self.words) ?? "(none)") -> \(Self.words($0))"
            }, steps: [Self.step("PATCH", body, of: topic, by: access)])
        return [change] + manual
    }

    private static func words(_ column: DeclaredColumn) -> String {
        column.typeName + (column.isRequired ? ", required" : "")
    }

    private static func step(
        _ method: String, _ body: [(String, JSON)], of topic: DeclaredTopic,
        by access: @escaping Access
    ) -> Step {
        let action: Step.Action = .single(.table) { onlyValidates in
            try access(topic.name) { api in
                _ = try api.json(
                    method, api.path("/table"),
                    body: .object(body + [("dryRun", .bool(onlyValidates))]))
            }
        }
        return Step(action, for: topic.source)
    }

    private static func json(_ column: DeclaredColumn) -> JSON {
        let isDecimal: Bool = column.kind == .decimal
        let members: [(String, JSON?)] = [
            ("name", .string(column.name)), ("type", .string(column.kind.rawValue)),
            ("required", column.isRequired ? .bool(true) : nil),
            ("precision", isDecimal ? JSON(column.precision) : nil),
            ("scale", isDecimal ? JSON(column.scale) : nil),
            ("fields", column.fields.isEmpty ? nil : .array(column.fields.map(json))),
        ]
        return .object(members.compactMap { name, value in value.map { (name, $0) } })
    }

    /// A file has only texts, and the reader of columns wants each member in its type.
    private static func json(ofColumn item: DocumentValue) throws -> JSON {
        let known: [String] = ["name", "type", "required", "precision", "scale", "fields"]
        return .object(
            try item.members(of: "a column", known: known).map { name, value in
                guard name != "fields" else {
                    return (name, .array(try value.items(name).map(json(ofColumn:))))
                }
                let text: String = try value.text(name)
                guard name != "name", name != "type" else { return (name, .string(text)) }
                let typed: JSON? =
                    name == "required" ? Bool(text).map(JSON.bool) : Int64(text).map(JSON.int)
                guard let typed else { throw value.failure("\(name) cannot be \(text)") }
                return (name, typed)
            })
    }
}
