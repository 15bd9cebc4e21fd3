import ClusterMetadata
import Configuration
import Encoding
import Fields
import KafkaClient
import KafkaMessages
import KafkaProtocol
import LakeColumns
import Parquet
import RowPages
import SchemaClient
import SchemaFormats
import TableWriting

/// All that an engine needs for planning a query on a topic: its columns, its key, its offsets and its size.
struct TableDescription {
    private let table: OpenTable
    private let time: Int64?
    private let leaders: any TableLeaders
    private let logs: [Range<Offset>]
    private let sample: TableSample
    private let hasAllColumns: Bool
    /// Nil unless the call asks for them.
    private let estimates: ColumnEstimates?
    private var urls: [(String, JSON)] = []
    /// What its leader says of each partition.
    private var facts: [Int32: DescribeTableResponse.Partitions] = [:]

    /// About the memory that a partition takes in the answer.
    private static let partitionBytes: Int = 1024

    init(_ table: OpenTable, at time: Int64?, withStatistics: Bool, withWrites: Bool) throws {
        self.table = table
        self.time = time
        leaders = try table.source.leaders()
        try table.require(id: leaders.id)
        try table.requirePartitions(count: leaders.partitions.count)
        try table.call.hold(Self.partitionBytes * leaders.partitions.count)
        logs = try leaders.stableRanges(of: nil)
        sample = try TableSample(of: table, logs)
        hasAllColumns = try table.learnSchemas(in: logs)
        estimates = try withStatistics ? ColumnEstimates(of: table, logs) : nil
        for leader in Set(leaders.leaders).sorted() {
            let response: DescribeTableResponse = try table.source.describe(
                at: leader, withWrites: withWrites)
            try table.requireDeletions(upTo: response.deletionsRevision)
            if !response.apiUrl.isEmpty { urls.append(("\(leader)", .string(response.apiUrl))) }
            for entry in response.partitions
            where leaders.partitions ~= entry.index && leaders.leaders[Int(entry.index)] == leader {
                facts[entry.index] = entry
            }
        }
        for partition in leaders.partitions where withWrites && facts[partition] == nil {
            facts[partition] = try table.source.describe(partition, withWrites: true)
        }
    }

    func json() throws -> JSON {
        let masked: Set<Int> = try MaskedColumns(of: table).ids
        let values: [Int: Column] = table.columns[.value].byID
        let keys: [Int: Column] = table.columns[.key].byID
        let twins: [Int: String] = Dictionary(table.twins.map { ($0.key.id, $0.value.name) }) {
            first, _ in first
        }
        let origins: [String: String] = Dictionary(
            table.columns.splitFields.flatMap { field in
                field.columns.dropFirst().map { ($0, field.columns[0]) }
            }
        ) { first, _ in first }
        let schema: TableSchema? = table.versions?.declared
        let declared: DeclaredColumn? = schema?.isGenerated == true ? table.versions?.root : nil
        func column(_ field: Field) -> JSON {
            let part: RecordPart? =
                values[field.id] != nil ? .value : keys[field.id] != nil ? .key : nil
            let shown: JSON = Self.json(
                of: field, values[field.id] ?? keys[field.id],
                part == .value ? declared?.field(of: values[field.id]) : declared, at: "", twins,
                origins)
            return .object(
                (shown.members ?? []) + [
                    ("part", JSON(part?.rawValue)), ("masked", .bool(masked.contains(field.id))),
                ])
        }
        let version: JSON = table.versions?.current.registered.version.map { JSON($0) } ?? .null
        let needsSchema: Bool = table.versions?.lackedNames.isEmpty == false
        let dropped: Set<Int> = table.droppedIDs
        let fields: [Field] = table.columns.fields + RowPage.ownFields
        let droppedColumns: JSON =
            schema?.droppedNames == nil
            ? .null : .array(fields.filter { dropped.contains($0.id) }.map(column))
        let format: String? = declared == nil ? nil : schema?.generator.rawValue
        let key: JSON = .array(table.keyNames.map(JSON.string))
        let refusesDeletes: Bool =
            table.configuration.definition.deletes == .ignore
            || table.configuration.definition.deletes == .refuse && !table.columns.unwraps
        let partitions: [JSON] = try partitions()
        let rowCount: Int64 = estimatedRows(of: partitions)
        let sums: JSON = .array(table.configuration.definition.sums.map(JSON.string))
        return .object([
            ("topic", .string(table.topic.name)), ("topicId", .string(table.planID)),
            ("columns", .array(fields.filter { !dropped.contains($0.id) }.map(column))),
            ("droppedColumns", droppedColumns), ("format", JSON(format)),
            ("schemaVersion", version), ("needsSchema", .bool(needsSchema)),
            ("key", table.isKeyed ? key : .array([])),
            (
                "indexes",
                .array(
                    table.hasIndex
                        ? [key]
                            + table.indexedColumns.map { JSON.array([.string($0.name)]) }.filter {
                                $0 != key
                            } : [])
            ),
            ("changes", .bool(table.configuration.definition.keepsChanges)),
            ("deletes", .bool(table.isKeyed && !refusesDeletes)),
            ("deletions", deletions(in: partitions)),
            ("keepsColumns", .bool(table.configuration.keepsMissingColumns)),
            ("protected", .bool(table.configuration.definition.isProtected)),
            ("retention", RowRetention(table.configuration).json),
            ("keyMode", .string(table.modes.key.rawValue)),
            ("valueMode", .string(table.columns.unwraps ? "debezium" : table.modes.value.rawValue)),
            ("envelopeMode", JSON(table.columns.unwraps ? table.modes.value.rawValue : nil)),
            ("definition", JSON(table.overrides[TopicSettings.definitionName])),
            ("estimatedRows", JSON(rowCount)),
            ("estimatedBytes", JSON(perRecord(sample.plainBytes) &* rowCount)),
            ("statistics", estimates?.json(forRows: rowCount) ?? .null),
            ("partitions", .array(partitions)), ("urls", .object(urls)),
            ("writeTo", JSON(table.source.inputName)),
            ("merge", JSON(table.overrides[TopicSettings.mergeName])),
            ("sums", sums),
            ("rescalings", .array((table.topic.scaling?.steps ?? []).map(Self.json))),
            ("listeners", .array(table.source.listeners)), ("snapshots", .bool(true)),
            ("warnings", .array(try warnings().map(JSON.string))),
        ])
    }

    private static func json(of step: TopicScaling.Step) -> JSON {
        .object([
            ("from", JSON(step.children.lowerBound)), ("to", JSON(step.children.upperBound)),
            ("endOffsets", .array(step.ends.map { JSON($0) })),
        ])
    }

    /// Why a reader of the whole table may not get what was written to it.
    private func warnings() throws -> [String] {
        var all: [String] = [table.warningOfKeys(recounts: true)].compactMap { $0 }
        if try table.isPlainJSON(.value) {
            all += table.columns.splitFields.map {
                "the lake table of \(table.topic.name) cannot change the type of \($0.columns[0]), so its values lie in several columns; read \(SplitField.expression(joining: $0.columns))"
            }
        }
        if let versions = table.versions, versions.declared.generator == .plainJSON {
            let newer: String = "a newer version of \(table.topic.name)-value"
            let patch: String = "PATCH /api/v1/topics/\(table.topic.name)/table"
            if !versions.lackedNames.isEmpty {
                all.append(
                    "\(newer) lacks columns of the table, so readers do not have what it declares for \(versions.lackedNames.prefix(20).joined(separator: ", ")); the next insert joins the two, as does \(patch) with {}"
                )
            }
            if let name = versions.contestedNames.first {
                all.append(
                    "\(newer) gives \(name) another type, which the table does not follow; give the column one of the two types by \(patch) with `modify`"
                )
            }
        }
        guard !hasAllColumns else { return all }
        return all + [
            "only the records of topic \(table.topic.name) tell its columns, and this broker has not read them all yet, so some may be missing"
        ]
    }

    private func perRecord(_ byteCount: Int64) -> Int64 {
        sample.recordCount == 0 ? 100 : max(1, byteCount / sample.recordCount)
    }

    private static func offsets(of partition: JSON) -> Range<Int64> {
        let start: Int64 = partition["startOffset"]?.integer ?? 0
        return start..<max(start, partition["endOffset"]?.integer ?? 0)
    }

    /// Its `offsets` are the deleted ones that the log still has.
    private func deletions(in partitions: [JSON]) -> JSON {
        let count: Int64 = zip(leaders.partitions, zip(logs, partitions)).reduce(0) { sum, entry in
            let log: Range<Int64> = entry.1.0.lowerBound.rawValue..<Int64.max
            return sum
                + table.deletedCount(in: Self.offsets(of: entry.1.1).clamped(to: log), of: entry.0)
        }
        return .object([
            ("revision", .int(table.deleted?.revision ?? 0)), ("offsets", .int(count)),
            ("allowed", .bool(table.topic.objectionToDeletions(under: table.configuration) == nil)),
        ])
    }

    /// Offsets say little of a compacted partition, so its size bounds them.
    private func estimatedRows(of partitions: [JSON]) -> Int64 {
        zip(leaders.partitions, partitions).reduce(0) { sum, entry in
            let range: Range<Int64> = Self.offsets(of: entry.1)
            let offsets: Int64 = Int64(range.count) - table.deletedCount(in: range, of: entry.0)
            guard let own = facts[entry.0], own.compactedOffset > 0 else { return sum + offsets }
            return sum + min(offsets, own.sizeBytes / perRecord(sample.storedBytes))
        }
    }

    private func partitions() throws -> [JSON] {
        let timed = time.map {
            leaders.offsets(.atOrAfter($0), of: Array(leaders.partitions), .readCommitted)
        }
        return try zip(leaders.partitions, logs).map { partition, log in
            let start: Offset = try table.start(of: partition, log: log)
            var atTime: Offset? = try timed.map {
                min(try $0[partition]?.get() ?? log.upperBound, log.upperBound)
            }
            if let time, start < log.lowerBound,
                let first = try table.snapshot()?.offsets(of: partition, since: time)?.lowerBound,
                first < log.lowerBound.rawValue
            {
                atTime = Offset(rawValue: first)
            }
            let end: Offset = max(
                log.upperBound, Offset(rawValue: facts[partition]?.writtenEnd ?? 0))
            let passed: PassedTransactions? = facts[partition].flatMap { PassedTransactions($0) }
            let origin: ReadOrigin? =
                table.hasOrigins
                ? ReadOrigin(
                    compactedEnd: Offset(rawValue: facts[partition]?.compactedOffset ?? 0), log: log
                ) : nil
            return .object([
                ("partition", JSON(partition)), ("leader", JSON(leaders.leaders[Int(partition)])),
                ("startOffset", JSON(start.rawValue)),
                ("logStartOffset", JSON(log.lowerBound.rawValue)),
                ("endOffset", JSON(end.rawValue)),
                ("compactedOffset", JSON(facts[partition]?.compactedOffset ?? 0)),
                ("offsetAtTime", atTime.map { JSON($0.rawValue) } ?? .null),
                ("origin", JSON(origin?.text)),
                ("logVersion", JSON(passed.map { leaders.versions[Int(partition)].text(nil, $0) })),
            ])
        }
    }

    /// A field with its type; `kind` tells more where several meanings share a type.
    ///
    /// `origins` has the first column of each split field by the names of its others, in which `prefix` stands for the
    /// structs around this field. `declared` is the column of a table that a statement has created.
    private static func json(
        of field: Field, _ column: Column?, _ declared: DeclaredColumn?, at prefix: String,
        _ twins: [Int: String],
        _ origins: [String: String]
    ) -> JSON {
        let inner: String = column?.name.isEmpty == false ? "\(prefix)\(field.name)." : prefix
        let parts: [Int: Column] = column?.parts.byID ?? [:]
        var members: [(String, JSON)] = [
            ("name", .string(field.name)), ("type", .string(field.type.name)),
            ("kind", JSON(column?.kind.rawValue)),
            (
                "sourceNames",
                .array((column?.sourceNames ?? []).map(JSON.string))
            ),
            (
                "fields",
                .array(
                    field.type.children.enumerated().map { position, child in
                        let own: DeclaredColumn? =
                            declared?.kind == .struct
                            ? declared?.field(of: parts[child.id])
                            : declared?.fields.dropFirst(position).first
                        return json(of: child, parts[child.id], own, at: inner, twins, origins)
                    })
            ),
            ("variant", .bool(column?.isVariant == true)),
            ("twin", JSON(twins[field.id])),
            ("declaredType", JSON(column == nil ? nil : declared?.kind.rawValue)),
            ("required", .bool(column != nil && declared?.isRequired == true)),
            (
                "splitFrom",
                JSON(origins[prefix + field.name].map { String($0.dropFirst(prefix.count)) })
            ),
        ]
        if case .decimal(let precision, let scale) = field.type {
            members += [("precision", JSON(precision)), ("scale", JSON(scale))]
        }
        return .object(members)
    }
}

extension ColumnType {
    fileprivate var name: String {
        switch self {
        case .decimal: "decimal"
        case .struct: "struct"
        case .list: "list"
        case .map: "map"
        default: "\(self)"
        }
    }
}
