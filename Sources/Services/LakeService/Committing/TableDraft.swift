import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
import Encoding
import Iceberg
import LakeColumns
import ObjectStorage
import ServiceToolkit
import Syscalls

/// The next version of a table: its metadata as the pointer names it, with the changes of one round.
struct TableDraft {
    private(set) var led: LedTable
    let folder: TableFolder
    let modes: ColumnModes
    var metadata: TableMetadata
    private(set) var columns: TableColumns
    var histories: [HistoryDraft] = []
    /// The time that identifies the round, and is part of its files' names.
    let instant: Timestamp
    /// Nil unless an external catalog takes the commits.
    let external: ExternalTable?
    let id: Uuid
    private let loaded: TableMetadata
    /// Nil for an external table, whose catalog knows every commit.
    private let markers: CommitMarkers?
    private let memory: HeldMemory
    private let lake: Lake
    private let notes: Lock<TableNotes>

    /// How long the image may take to show an accepted commit; an unconfirmed one gets a second.
    private static let commitMs: Int64 = 15_000
    /// An instant of Hudi that is later than the last by more than this needs the consent of the other brokers' clocks.
    private static let maxLeapMs: Int64 = 3_600_000

    /// Loads the table, and completes its other formats if a crash may have interrupted the last commit.
    init(of topic: Uuid, in lake: Lake, _ notes: Lock<TableNotes>) throws(LakeError) {
        led = try LedTable(topic, on: lake.broker, isResting: notes.withLock { $0.isResting })
        self.lake = lake
        self.notes = notes
        guard !lake.store.isServed || lake.broker.image.brokers.count <= 1 else {
            throw .permanent(
                "tables lie in the data directory, which the other brokers do not share; "
                    + "set strom.lake.store or strom.tier on every node")
        }
        try led.checkShape()
        modes = try ColumnModes(key: led.settings.key, value: led.settings.value)
        let known = notes.withLock { $0 }
        id = led.table?.id ?? known.newID ?? lake.context.newID()
        external = try ExternalTable.open(led, id: id, in: lake, notes)
        let location =
            external?.metadata.location ?? led.table?.pointer.location
            ?? lake.store.location(of: led.topic.name, id)
        guard external == nil || Location.path(of: location, in: lake.store.url) != nil else {
            throw .permanent(
                "the catalog has the table in \(location); strom.lake.store must contain that")
        }
        folder = TableFolder(lake.objects, prefix: try lake.store.prefix(at: location))
        metadata = external?.metadata ?? TableMetadata(id: id, location: location, topicId: topic)
        markers = external == nil ? try CommitMarkers(in: folder) : nil
        if let pointer = led.table?.pointer {
            try markers?.check(pointer)
            // The folder may have been emptied.
            if markers?.keys.isEmpty == true { lake.forgetObjects(of: topic) }
            try external?.check(pointer)
        }
        do throws(TableError) {
            if external == nil, let pointer = led.table?.pointer {
                metadata = try folder.load(pointer.metadataKey)
                try markers?.add(pointer)
                if known.version != pointer.version { try folder.publish(metadata) }
            }
            for history in led.shape.histories {
                let draft = try HistoryDraft(
                    history, of: metadata,
                    in: folder.folder(of: history, isExternal: external != nil),
                    topic: topic, lake)
                if known.version != led.table?.pointer.version {
                    try draft.folder.publish(draft.metadata)
                }
                histories.append(draft)
            }
        } catch {
            throw LakeError(error)
        }
        loaded = metadata
        if external == nil { metadata.forbidCleanUp() }
        for index in histories.indices { histories[index].metadata.forbidCleanUp() }
        led.shareSettings(with: &metadata)
        if led.shape.isUpsert { metadata.properties[TableMetadata.modeName] = led.shape.mode }
        if led.isResting, led.shape.isUpsert, let pointer = led.table?.pointer {
            metadata.endBacklog(at: pointer.positions)
        }
        memory = HeldMemory(in: lake.context.memory)
        memory.byteCount = histories.reduce(metadata.roundByteCount) {
            $0 + $1.metadata.roundByteCount
        }
        let stored = try TableColumns(of: metadata)
        let columns = stored ?? TableColumns(for: led)
        let expected = stored?.fields ?? ExternalTable.firstFields
        guard external == nil || metadata.has(expected) else {
            throw .permanent(
                "another writer has changed the table's columns; drop those that it has "
                    + "added, or make the earlier schema the current one; to begin anew, rename the table in the catalog"
            )
        }
        self.columns = columns
        self.columns.skipIDs(upTo: metadata.lastFieldId)
        if !led.isResting {
            if columns.placeholder != led.settings.placeholder,
                metadata.currentSnapshot?.rowCount ?? 0 > 0
            {
                metadata.earlierPlaceholders.insert(columns.placeholder)
            }
            self.columns.placeholder = led.settings.placeholder
            self.columns.numericScale = led.settings.numericScale
            self.columns.fillsFromKey =
                lake.broker.image.joinsColumns && led.topic.definition.isCreatedTable
                && modes.value == .latest && lake.broker.configuration(of: led.topic).isKeyed
            let vectors: String = led.settings.vectors.joined(separator: ",")
            metadata.properties["strom.vectors"] = vectors.isEmpty ? nil : vectors
        }
        // An external catalog dates the table by its own clock, and new files must not count as lacking defaults.
        let lacking = (try? MissingDefaults(of: metadata))?.instant
        let last = max(metadata.instant, known.instant, lacking ?? known.instant)
        instant = max(lake.broker.wallTime, Timestamp(rawValue: last.rawValue + 1))
        notes.withLock { [self] in
            $0.newID = led.table == nil ? id : nil
            $0.instant = instant
            $0.expiry = nextExpiry
            $0.purge = nextPurge
        }
        if let format = formats.first, let column = columns.widenedColumn {
            throw .permanent(
                "its column \(column) was widened, so \(format.name) could not read its older files; "
                    + "set strom.lake=iceberg, or drop the table and begin another")
        }
        if self.columns.fillsFromKey, !columns.fillsFromKey { try noteKeyFields() }
        if !led.isResting { evolve { [modes] in $0.evolve(for: modes) } }
    }

    /// Adds columns, and follows the settings for partitions.
    mutating func evolve(_ change: (inout TableColumns) -> Void) {
        change(&columns)
        metadata.properties[TableColumns.propertyName] = columns.json.text
        let problems = metadata.evolve(
            fields: columns.fields, lastFieldId: columns.lastFieldID,
            partitionBy: led.partitioning(in: lake.broker.image))
        if external != nil { metadata.noteSpec(after: loaded) }
        for index in histories.indices { histories[index].follow(columns) }
        let expires: Bool = led.settings.isMaintained && led.settings.expiresSnapshots
        let pinning: String? = expires ? metadata.expiryWarning : nil
        notes.withLock {
            $0.warning =
                problems.first.map { "strom.lake.partition.by is not followed: \($0)" } ?? pinning
        }
    }

    /// The URL of the folder for new files.
    var dataLocation: String {
        external == nil ? metadata.location : "\(metadata.location)/\(ExternalTable.dataFolder)"
    }

    /// Whether the metadata or the formats have changed, which is worth a commit even without files.
    var hasChanged: Bool {
        metadata != loaded || loaded.formatNames != formats.map { $0.name }
    }

    /// Whether a resting table lacks properties: any of a newer version, or in an external catalog the end of its backlog.
    var mustCommitAtRest: Bool {
        external == nil ? hasChanged : metadata.firstEnds != loaded.firstEnds
    }

    /// The formats that it has beside Iceberg.
    var formats: [any TableFormat] {
        external == nil
            ? OtherFormats.all(among: led.isResting ? loaded.formatNames : led.settings.formats)
            : []
    }

    /// The positions of an external table, if the pointer lacks them and must catch up before a round.
    ///
    /// A new committer renews the pointer in any case, so that a cluster from an earlier backup notices even its first commit.
    var missedPositions: [LakeTable.Position]? {
        guard let external, let positions = external.positions else { return nil }
        let pointer = led.table?.pointer
        let isOwn: Bool = notes.withLock { $0.version } == pointer?.version
        return isOwn && positions == pointer?.positions && metadata.location == pointer?.location
            ? nil : positions
    }

    /// Notes that the version which was loaded needs no commit.
    func keep() { note(as: led.table?.pointer.version ?? 0) }

    // MARK: Committing

    /// How a commit has ended; it can count and still have a fault, if the other formats were not published.
    struct Outcome {
        /// Whether the commit is known to count.
        var hasCommitted = false
        var fault: LakeError?
    }

    /// Stores the metadata, replaces the pointer, and publishes the other formats.
    func commit(_ change: TableChange, at positions: [LakeTable.Position]? = nil) async throws
        -> Outcome
    {
        let positions = positions ?? external?.positions ?? led.table?.pointer.positions ?? []
        var next = self
        let commit: TableCommit
        do {
            try await checkInstant()
            commit = try next.store(change, at: positions)
        } catch let error as LakeError {
            if !error.cause.mayHaveCommitted { discard(change.added + change.addedDeletes.entries) }
            return Outcome(fault: error)
        }
        var pointer = LakeTable.Pointer(
            location: metadata.location, version: (led.table?.pointer.version ?? 0) + 1,
            metadataKey: commit.key, positions: positions, shape: led.shape)
        pointer.isWidened = columns.widenedColumn != nil
        pointer.erasureCount = led.table?.pointer.erasureCount ?? 0
        // The index of an upsert table also has the keys of rows that have left long ago.
        if case .seal? = change.purge, led.shape.isUpsert || metadata[.erasedRows] > 0 {
            pointer.erasureCount &+= 1
        }
        if let fault = try await replacePointer(with: pointer) { return Outcome(fault: fault) }
        notes.withLock { $0.newID = nil }
        do throws(TableError) {
            try markers?.add(pointer)
            try folder.publish(commit.metadata)
            for history in next.histories { try history.folder.publish(history.metadata) }
        } catch {
            return Outcome(hasCommitted: true, fault: LakeError(error))
        }
        next.note(as: pointer.version)
        // If this fails, the sweep or the next commit deletes the objects.
        let obsolete = commit.obsolete + (markers?.keys ?? [])
        if !obsolete.isEmpty { try? folder.store.deleteInAnyOrder(obsolete) }
        return Outcome(hasCommitted: true)
    }

    private func checkInstant() async throws {
        guard formats.contains(where: { $0.name == "hudi" }),
            instant.rawValue - loaded.instant.rawValue > Self.maxLeapMs
        else { return }
        do {
            try await lake.checkClock(instant, allowingMs: Self.maxLeapMs)
        } catch {
            notes.withLock { [loaded] in $0.instant = loaded.instant }
            throw error
        }
    }

    /// Deletes new files that no commit can have; each attempt would otherwise leave another copy of the backlog.
    func discard(_ files: [DataFile]) { lake.store.discard(files, at: dataLocation) }

    /// Stores the new metadata; for an external table that is the commit itself.
    ///
    /// The draft has the new metadata afterwards.
    private mutating func store(_ change: TableChange, at positions: [LakeTable.Position])
        throws(LakeError) -> TableCommit
    {
        let clock = lake.broker.wallTime
        let id = lake.context.newID()
        let mark = notes.withLock { $0.mark }
        let now = metadata.date(instant, by: clock)
        metadata.note(committer: mark, of: change)
        let files: [DataFile] = change.added + change.addedDeletes.entries
        var change: TableChange = change
        var key: String = external?.pointerKey ?? ""
        var obsolete: [String] = []
        do throws(TableError) {
            for (index, var draft) in histories.enumerated() {
                draft.takeShare(of: &change)
                guard draft.hasChanged(formats: formats.map { $0.name }) else { continue }
                let now = draft.metadata.date(instant, by: clock)
                draft.metadata.note(committer: mark, of: draft.change)
                draft.metadata[.lostOffsets] = metadata[.lostOffsets]
                let commit = try draft.folder.commit(
                    draft.change, to: draft.metadata, formats: formats, at: now, id: id)
                metadata.properties[draft.history.propertyName] = draft.folder.name(of: commit.key)
                histories[index].metadata = commit.metadata
                obsolete += commit.obsolete
            }
            if let external {
                metadata = try external.stage(
                    change, at: positions, to: metadata, behind: led.table?.pointer.version ?? 0,
                    in: folder, at: now, id: id)
            } else {
                let commit = try folder.commit(
                    change, to: metadata, formats: formats, at: now, id: id)
                metadata = commit.metadata
                key = commit.key
                obsolete += commit.obsolete
            }
        } catch {
            throw LakeError(error)
        }
        if let external {
            let keys = { [self] in
                lake.store.keys(of: files, at: dataLocation)
                    + folder.keys(ofCommit: id, in: metadata)
                    + histories.flatMap { $0.folder.keys(ofCommit: id, in: $0.metadata) }
            }
            metadata = try external.commit(metadata, owning: keys, in: lake, notes)
        }
        return TableCommit(metadata: metadata, key: key, obsolete: obsolete)
    }

    /// Has the controller replace the pointer, which is the commit itself.
    ///
    /// - Returns: why the commit is not confirmed. It may count all the same, so the caller must delete nothing.
    private func replacePointer(with pointer: LakeTable.Pointer) async throws -> LakeError? {
        let change = LakeChange.commit(table: id, topic: led.topic.id, pointer, in: led.epoch)
        let verdict = try await lake.runner.result { lake.broker.alterLake(change, $0) }
        if case .refused(let reason) = verdict {
            return .transient("the controller refuses the commit: \(reason)")
        }
        let time = lake.runner.next(verdict == .accepted ? Self.commitMs : Self.commitMs / 15)
        try await lake.runner.wait(during: time) { presentPointer?.version ?? 0 >= pointer.version }
        return presentPointer == pointer
            ? nil : .transient("no controller has confirmed the commit")
    }

    private var presentPointer: LakeTable.Pointer? { lake.broker.image.lakeTables[id]?.pointer }

    private var nextExpiry: Timestamp? {
        ([metadata] + histories.map { $0.metadata }).compactMap {
            $0.nextExpiry(keepingMs: led.settings.snapshotRetentionMs)
        }.min()
    }

    private func note(as version: Int64) {
        let expiry = nextExpiry
        let purge = nextPurge
        let lacksDefaults = lacksDefaults
        let divergence = divergence
        let warning = columnWarning(on: lake.broker)
        let isAlone: Bool = external == nil
        let splitFields = columns.splitFields
        let deletionsRevision: Int64 = metadata[.deletionsRevision]
        notes.withLock { [led] in
            $0.version = version
            $0.deletionsRevision = deletionsRevision
            $0.splitFields = splitFields
            $0.lacksDefaults = lacksDefaults
            $0.fillsDefaults = lacksDefaults && isAlone && led.settings.isMaintained
            $0.settings = led.settings
            $0.expiry = expiry
            $0.purge = purge
            $0.columnWarning = warning
            $0.divergence = divergence
        }
    }
}
