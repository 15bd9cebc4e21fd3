import ClusterBroker
import ClusterMetadata
import Configuration
import Fields
import Iceberg
import KeyedTables
import LakeColumns
import SchemaCore
import SchemaFormats
import ServiceToolkit
import Syscalls

/// Gives a table the columns of its topic's schemas, and joins those of a split field.
extension TableSync {
    private func versions(of part: RecordPart, for draft: TableDraft) async throws
        -> [SubjectVersion]
    {
        let schemas = TableSchemas(of: topicID, for: draft.columns, in: lake)
        return try await schemas.use {
            do { return try schemas.supplier(of: part).versions() } catch is SchemaError {
                return []
            }
        }
    }

    /// Adds the columns of all versions, as readers of rows have them, so that an ALTER TABLE shows before its first record.
    func addDeclaredColumns(to draft: inout TableDraft) async throws {
        let all: [SubjectVersion] = try await versions(of: .value, for: draft)
        try await addColumns(for: all.map { SchemaUse(.value, .id($0.id)) }, to: &draft)
    }

    /// Adds the columns of the newest JSON Schema at once, since it also describes the rows that the table has already.
    ///
    /// It returns that schema, or nil if the part is no plain JSON.
    func addColumnsOfPlainJSON(in part: RecordPart, to draft: inout TableDraft) async throws
        -> SubjectVersion?
    {
        let all: [SubjectVersion] = try await versions(of: part, for: draft)
        guard let newest = all.last, draft.modes[part].isPlainJSON(newest: newest.schema) else {
            return nil
        }
        let isNew: Bool = newest.id != draft.jsonSchemaID(of: part)
        if isNew { try await addColumns(for: [SchemaUse(part, .id(newest.id))], to: &draft) }
        if lake.broker.image.joinsColumns { draft.evolve { $0.keepLongs(of: part, in: all) } }
        guard isNew,
            ColumnFiller(
                of: draft.metadata, draft.columns, part: part, by: newest.schema, id: newest.id)
                != nil
        else {
            return newest
        }
        try draft.noteColumns(of: part, byJSONSchema: newest.id)
        return newest
    }

    /// Adds the columns of schemas at which leaders have stopped, so that the next round can go on there.
    func addColumns(for uses: [SchemaUse], to draft: inout TableDraft) async throws {
        let schemas = TableSchemas(of: topicID, for: draft.columns, in: lake)
        let taken = draft.takenNames
        let modes: ColumnModes = draft.modes
        var columns = draft.columns
        func evolve(_ use: SchemaUse) throws {
            if columns[use.part].isEmpty,
                let identifier = use.identifier,
                let lineage = try schemas.supplier(of: use.part).currentLineage(of: identifier),
                !modes[use.part].isPlainJSON(newest: lineage.versions.last)
            {
                columns.follow(
                    lineage.versions, of: use.part, beginningWith: lineage.own, taken: taken,
                    widens: draft.formats.isEmpty)
                if lake.broker.image.joinsColumns { columns.joinNumbers(of: use.part) }
            }
            try columns.evolve(
                for: use, by: schemas.supplier(of: use.part), taken: taken,
                widens: draft.formats.isEmpty)
        }
        do {
            var earlier: ArraySlice<SchemaUse> = []
            for (index, use) in uses.enumerated() {
                let lastID: Int = columns.lastFieldID
                try await schemas.use { try evolve(use) }
                if columns.lastFieldID > lastID { earlier = uses[..<index] }
                try await lake.runner.yield()
            }
            // These may have defaults for the columns that were added after them.
            for use in earlier {
                try await schemas.use { try evolve(use) }
                try await lake.runner.yield()
            }
            var gains: [DefaultGain] = []
            for known in draft.columns.usedSchemas {
                gains += try await schemas.use {
                    try columns.takeDefaults(since: known, by: schemas.supplier)
                }
                try await lake.runner.yield()
            }
            try draft.noteMissing(gains)
            draft.evolve { $0 = columns }
        } catch let fault as LakeError {
            note(fault)
        }
    }

    /// Commits a ``ColumnJoin``, or why there is none; `plainJSON` has the schemas that read all records of a part.
    func join(_ split: TableDraft, _ plainJSON: [RecordPart: SubjectVersion]) async throws
        -> Next
    {
        var draft: TableDraft = split
        let join: ColumnJoin = try ColumnJoin(
            draft.columns, schemas: plainJSON.mapValues(\.schema), of: draft.metadata,
            in: draft.folder, after: joinFailure.take())
        draft.take(join)
        if join.isNeeded {
            try checkRoom(for: draft)
            // Decoding plain JSON again is what fills its joined columns.
            for (part, version) in plainJSON {
                try draft.noteColumns(of: part, byJSONSchema: version.id)
            }
            do {
                let job: MergeJob = MergeJob(of: draft, in: lake) { false }
                if let fault = try await job.join().fault { throw fault }
            } catch let error as LakeError where error.isInexact || error.isForeignForm {
                joinFailure = error
                return .round
            }
        } else if draft.hasChanged {
            if let fault = try await draft.commit(TableChange()).fault { throw fault }
        } else {
            draft.keep()
        }
        if draft.hasChanged { result.counts.commits += 1 }
        splittingUses = []
        notes.withLock {
            $0.unjoinedFields = $0.splitFields
            $0.settledEvents = 0
        }
        return .round
    }
}

extension LedTable {
    /// Whether a statement has declared the columns of values that name their schemas.
    var hasDeclaredColumns: Bool {
        topic.definition.declaredVersion != nil && !settings.unwraps
            && settings.value == ColumnMode.auto.rawValue
    }

    /// The parts for which a new version of the subject may give columns to older rows.
    var partsOfNewestSchema: [RecordPart] {
        guard !settings.unwraps else { return [] }
        return RecordPart.allCases.filter {
            ($0 == .key ? settings.key : settings.value) == ColumnMode.latest.rawValue
        }
    }
}
