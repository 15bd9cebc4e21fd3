import Encoding

/// The records that one request appends to `_schemas`, in batches.
///
/// A change may need several batches, and a crash may leave only the first ones. The records are
/// therefore ordered so that the registry is consistent after each of them.
struct Change {
    private let state: RegistryState
    private(set) var batches: [[RegistryRecord]] = []
    /// The size of the last batch in bytes.
    private var size: Int = 0
    private var recordedContexts: Set<Subject> = []
    /// The versions for which it has a record.
    private var written: Set<Version.Key> = []

    /// Bytes of the records of one batch, which leaves room for its header in 1 MiB.
    static let batchSize = (1 << 20) - 1024

    init(to state: RegistryState) { self.state = state }

    /// Adds a record whose value has these members after those of its key.
    mutating func put(_ key: RecordKey, _ members: [(String, JSON)] = []) throws(RegistryResponse) {
        let value = JSON.object(key.members.filter { $0.1 != .null } + members)
        let record = RegistryRecord(
            key: key.bytes, value: Array(value.text(escaping: .minimal).utf8))
        guard Self.size(of: record) <= Self.batchSize else {
            throw RegistryResponse(
                error: 42209,
                "The schema or setting is too large: its record has \(Self.size(of: record)) bytes, and the limit is \(Self.batchSize)"
            )
        }
        append(together: [record])
    }

    /// Adds or replaces a version.
    mutating func put(_ version: Version) throws(RegistryResponse) {
        try dropRivals(of: version.key)
        if let old = state.table[version.key], old.id != version.id {
            try recordHighestID(of: version.subject.context)
        }
        let members = [("id", JSON(version.id))] + version.schema.recordMembers
        try put(.schema(version.key), members + [("deleted", .bool(version.isDeleted))])
    }

    /// Records the ``IDFloor`` if a loss has raised it.
    mutating func raiseFloor() throws(RegistryResponse) {
        guard state.floor.mustRise else { return }
        let id = state.floor.id(above: state.highestIDs)
        try put(.highestID(.global), [("maxId", JSON(id)), ("losses", JSON(state.floor.losses))])
    }

    /// Adds a tombstone for each spelling of a key.
    mutating func remove(_ key: RecordKey) throws(RegistryResponse) {
        if case .schema(let version) = key {
            try dropRivals(of: version)
            try recordHighestID(of: version.subject.context)
        }
        let others = (state.spellings[key] ?? []).sorted { $0.lexicographicallyPrecedes($1) }
        append(together: (others + [key.bytes]).map { RegistryRecord(key: $0, value: nil) })
    }

    /// Overwrites the skipped records that claim the id of a version, before that version is written again.
    ///
    /// After compaction they would come first in the topic, and the id would get their schema.
    private mutating func dropRivals(of key: Version.Key) throws(RegistryResponse) {
        if written.insert(key).inserted { keepRival(at: key) }
        guard let id = state.table[key]?.id else { return }
        let rivals = state.rivals.filter {
            $1.id == id && $0.subject.context == key.subject.context
        }
        for rival in rivals.keys.sorted(by: { ($0.subject, $0.number) < ($1.subject, $1.number) })
        where !written.contains(rival) {
            if let kept = state.table[rival] { try put(kept) } else { try remove(.schema(rival)) }
        }
    }

    /// Copies a skipped record that is about to be overwritten to a NOOP, since it may be the only copy of its schema.
    private mutating func keepRival(at version: Version.Key) {
        guard let (id, value) = state.rivals[version] else { return }
        let rival = JSON.object(RecordKey.schema(version).members + [("id", JSON(id))])
        let key = JSON.object([("keytype", "NOOP"), ("rival", rival), ("magic", .int(0))])
        let record = RegistryRecord(key: Array(key.text.utf8), value: value)
        if Self.size(of: record) <= Self.batchSize { append(together: [record]) }
    }

    /// Records the highest id of a context before a version is removed or replaced.
    ///
    /// Compaction would otherwise erase the version's id, and the registry could assign it again.
    private mutating func recordHighestID(of context: Subject) throws(RegistryResponse) {
        guard let id = state.highestIDs[context], id != state.recordedIDs[context],
            recordedContexts.insert(context).inserted
        else { return }
        try put(.highestID(context), [("maxId", JSON(id))])
    }

    /// The records share a batch, if they fit into one.
    private mutating func append(together records: [RegistryRecord]) {
        var needed = records.reduce(0) { $0 + Self.size(of: $1) }
        for record in records {
            if batches.isEmpty || size + max(needed, Self.size(of: record)) > Self.batchSize {
                batches.append([])
                size = 0
            }
            needed = 0
            batches[batches.count - 1].append(record)
            size += Self.size(of: record)
        }
    }

    private static func size(of record: RegistryRecord) -> Int {
        32 + record.key.count + (record.value?.count ?? 0)
    }
}
