import Administration
import ClusterBroker
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import KeyedTables
import LakeColumns
import SchemaClient
import SchemaFormats
import Security
import TableReading
import TableWriting

/// One call of PATCH /table, which changes columns and settings; if one of the two is refused, neither happens.
struct TableChange {
    private let call: ApiCall
    private let topic: String
    private let json: JSON
    private let body: BodyValue
    private let isDryRun: Bool
    private var warning: String?

    /// So often a statement begins again, when others overtake it.
    private static let maxAttempts: Int = 20

    init(_ call: ApiCall) throws {
        self.call = call
        topic = try call.subject()
        json = try call.body()
        body = try BodyValue(json).object([
            "add", "modify", "widen", "drop", "restore", "index", "configs", "dryRun",
        ])
        isDryRun = try body["dryRun"].given?.flag() ?? false
    }

    /// Makes the change, and returns the answer.
    mutating func run() throws -> JSON {
        for number in 0..<Self.maxAttempts {
            guard let version = try attempt(isRepeated: number > 0) else { continue }
            return .object([
                ("topic", .string(topic)), ("schemaVersion", version), ("warning", JSON(warning)),
            ])
        }
        throw ApiError(409, "other statements keep altering \(topic)", advice: "Try again.")
    }

    /// Returns the number of the table's schema, which may be null; nil if another statement has changed the columns meanwhile.
    private mutating func attempt(isRepeated: Bool) throws -> JSON? {
        let table: any WritableTable = try TableReader(for: call).forWriting()
        let alteration: TableAlteration = try alteration(of: table, isRepeated: isRepeated)
        let changes: [(key: String, value: String?)] = try settings(after: alteration)
        func applySettings(onlyValidating: Bool) throws {
            guard !changes.isEmpty else { return }
            try ApiError.failing(with: 400) {
                let checked: SettingChanges = try .init(
                    changes, of: .topic(topic), checkedBy: call.client)
                try checked.requireEffect()
                try checked.apply(onlyValidating: onlyValidating)
            }
        }
        guard let schema = alteration.newSchema else {
            try applySettings(onlyValidating: isDryRun)
            let known: TableVersions? =
                changes.isEmpty && !isDryRun
                ? try ValueSubject.completedTable(for: call).versions : table.versions
            return known?.current.registered.version.map { JSON($0) } ?? .null
        }
        // A version of a schema cannot be taken back, since a producer may use it at once.
        try applySettings(onlyValidating: true)
        var overrides: [String: String] = call.broker.image.storedOverrides(of: .topic(topic))
        for (name, value) in changes { overrides[name] = value }
        try alteration.checkUses(
            in: ImpliedValues.applied(to: overrides),
            redefines: changes.contains { $0.key == TopicSettings.definitionName })
        try checkRecords(of: table, alteration, schema)
        let version: RegisteredSchema = try register(schema, of: table, alteration)
        guard !isDryRun else { return JSON.null }
        guard
            try ValueSubject.declare(
                version, after: table.configuration.definition.declaredVersion,
                of: table.topicID, call)
        else { return nil }
        try applySettings(onlyValidating: false)
        return version.version.map { JSON($0) } ?? .null
    }

    private func alteration(of table: any WritableTable, isRepeated: Bool) throws -> TableAlteration
    {
        var alteration: TableAlteration = try TableAlteration(of: table, isRepeated: isRepeated)
        for name in try DefinitionCalls.names("restore", in: json) ?? [] {
            try alteration.restore(name)
        }
        for column in try DefinitionCalls.columns("modify", in: json) {
            try alteration.modify(column)
        }
        for column in try DefinitionCalls.columns("add", in: json) { try alteration.add(column) }
        for column in try DefinitionCalls.columns("widen", in: json) {
            try alteration.widen(for: column)
        }
        for name in try DefinitionCalls.names("drop", in: json) ?? [] { try alteration.drop(name) }
        return alteration
    }

    private func settings(after alteration: TableAlteration) throws -> [(
        key: String, value: String?
    )] {
        var changes: [(key: String, value: String?)] = try (body["configs"].given?.entries() ?? [])
            .map { (key: $0, value: try $1.unlessNull?.value(ofSetting: $0)) }
        if let index = try DefinitionCalls.names("index", in: json),
            !changes.contains(where: { $0.key == "strom.index" })
        {
            let implied: String = ImpliedValues.name(
                for: "strom.index", at: call.broker.image.clusterVersion)
            changes.append((implied, try alteration.indexSetting(for: index)))
            if implied != "strom.index" { changes.append(("strom.index", nil)) }
        }
        return changes
    }

    /// Throws if the table has a value that the new schema would round, or that it could not decode.
    private func checkRecords(
        of table: any WritableTable, _ alteration: TableAlteration, _ schema: TableSchema
    ) throws {
        for change in alteration.changedTypes where change.mayLoseDigits {
            var query: RowQuery = try RowQuery(
                columns: "\"\(change.name)\"", filter: change.filter, badRecords: .skip)
            query.format = .json(limit: .max)
            let heldBytes: Int = call.heldBytes
            try TableReader.forEachRow {
                try call.hold(heldBytes - call.heldBytes)
                return try TableReader(of: topic, query, for: call)
            } _: { row in
                try change.check(row[0])
            }
        }
        guard schema.generator == .plainJSON,
            ["add", "modify", "widen"].contains(where: { json[$0]?.items?.isEmpty == false }),
            let old = TableSchema(table.versions?.current, in: table.modes.value)
        else { return }
        try SampleCheck.run(
            on: TopicLeaders(of: topic, by: call.client), from: old, to: schema,
            after: table.supplier(of: .value).versions(), mapping: table.columns.mapping,
            masked: call.masks(of: topic), OwnRegistry(call).catalog
        )
    }

    private mutating func register(
        _ schema: TableSchema, of table: any WritableTable, _ alteration: TableAlteration
    ) throws -> RegisteredSchema {
        let subject: ValueSubject = try ValueSubject(of: table, call)
        let command: String = DefinitionCalls.command(freeing: subject.name)
        do { return try isDryRun ? subject.check(schema) : subject.register(schema) } catch {
            guard case .refused(_, 409, _, let reason) = error else { throw error }
            guard error.isIncompatible else { throw ApiError(409, reason) }
            guard alteration.changedTypes.contains(where: \.rescales) else {
                throw ApiError(
                    409, reason,
                    advice: schema.generator == .plainJSON
                        ? "No producer relies on the schema of plain JSON, so run `\(command)`."
                        : "If no consumer relies on that check, run `\(command)`.")
            }
        }
        let names: String = alteration.changedTypes.filter(\.rescales).map(\.name).joined(
            separator: ", ")
        let risk: String =
            "a consumer that reads \(topic) with a fixed schema can misread the new values of \(names)"
        guard table.versions?.declared.isGenerated == true, json["modify"]?.items?.isEmpty != false
        else {
            throw ApiError(
                409, "the registry refuses the new type, because \(risk)",
                advice: "If there is no such consumer, run `\(command)`, and try again.")
        }
        warning = risk
        guard !isDryRun else {
            try call.require(.alterConfigs, onTopic: topic)
            return schema.registered()
        }
        do { return try subject.register(schema, isChecked: false) } catch {
            guard case .refused(_, 403, _, let message) = error else { throw error }
            throw ApiError(
                403,
                "a wider type for \(names) is not compatible with the earlier versions of \(subject.name): \(message)",
                advice:
                    "Have somebody with ALTER_CONFIGS on the topic widen it, or run `\(command)`.")
        }
    }
}
