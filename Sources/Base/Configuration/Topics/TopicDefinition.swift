/// What kind of topic a topic is: which of Strom's features it has, and what the controller has noted about it.
///
/// This type is the only one that interprets the settings for those features. Other code asks `TopicImage.definition` or
/// ``TopicConfiguration/definition``. It depends on the topic's overrides alone, so all brokers agree on it.
///
/// A new topic feature goes into three places:
///
/// 1. Its setting is a row in ``TopicSettings``. The row's `clusterLevel` keeps it out of a cluster with older nodes.
/// 2. Its meaning is a property here, which the initializer parses.
/// 3. What it cannot be combined with goes into the controller's `TopicRules+Settings.swift`.
package struct TopicDefinition: Sendable, Equatable {
    /// Who writes the topic's records, and what for.
    package enum Role: Sendable, Equatable {
        /// Producers write to the topic, and consumers read what they have written.
        case plain
        /// The brokers build the topic's rows from its input; the engine is nil if this build does not know it.
        indirect case merged(MergeEngine?)
        /// Producers write the changes of a merged table to the topic.
        case input(MergeInput)
    }

    /// The values of `strom.keys.partitioner`.
    package enum Partitioning: String, CaseIterable, Sendable {
        case auto, murmur2, crc32, fnv1a, custom

        /// Whether it names the hash that gives each key its partition.
        package var isHash: Bool { self != .auto && self != .custom }
    }

    /// The values of `strom.deletes`.
    package enum Deletes: String, CaseIterable, Sendable {
        case allow, refuse, ignore
    }

    /// The settings that begin with `strom.merge.`; one that is nil has the default of the cluster's feature level.
    package struct MergeOptions: Sendable, Equatable {
        fileprivate var validates: Bool?
        fileprivate var stopsAtErrors: Bool?
        package var remembersDeletes: Bool = false
        package var allowsStaleReads: Bool = false
        /// How long a row stays after its last change; nil if rows do not expire.
        package var expiryMs: Int64?
    }

    package var role: Role = .plain
    package private(set) var mergeOptions: MergeOptions = MergeOptions()
    /// Whether the broker's write-ahead log in the object store makes records durable, so that the disk is a cache.
    package var isDiskless: Bool = false
    /// The rack whose brokers lead a diskless topic; nil for any.
    package private(set) var disklessRack: String?
    /// Whether only copies of another cluster's records are appended.
    package var isMirror: Bool = false
    /// Whether only a reassignment that names the topic may move its replicas.
    package private(set) var isPinned: Bool = false
    /// Whether the topic cannot be deleted.
    package private(set) var isProtected: Bool = false
    /// Whether a load, Python, the console, HTTP or an engine has made the topic as a table.
    package var isCreatedTable: Bool = false
    /// The numbers with which such a table has begun in the subjects of its keys and its values.
    package private(set) var firstVersions: [Int] = []
    private var validatesRows: Bool = true
    /// The text of the form of the table's keys, also while that is not checked; nil if they have none.
    package private(set) var keyForm: String?
    package var partitioning: Partitioning = .auto
    package var deletes: Deletes = .allow
    /// Nil unless a statement has declared the table's columns at feature level 5.
    package private(set) var declaredVersion: DeclaredVersion?
    /// Nil unless the brokers keep an index of the topic's keys.
    package private(set) var index: IndexDefinition?
    /// The settings that begin with `strom.lake`; nil if the topic has none of them.
    package var lakeSettings: LakeTableConfiguration?
    package var state: TopicState = TopicState()

    /// Parses a topic's overrides; a value that cannot be read counts as the default.
    package init(_ overrides: [String: String] = [:]) {
        guard !overrides.isEmpty else { return }
        func flag(_ name: String) -> Bool {
            overrides[name].flatMap { boolean(trimmed($0)) } ?? false
        }
        func text(_ name: String) -> String? { overrides[name].flatMap { $0.isEmpty ? nil : $0 } }
        if let engine = text(TopicSettings.mergeName) {
            role = .merged(MergeEngine(engine))
        } else if let input = MergeInput(overrides: overrides) {
            role = .input(input)
        }
        mergeOptions = MergeOptions(
            validates: text(TopicSettings.mergeValidationName).flatMap { boolean(trimmed($0)) },
            stopsAtErrors: text(TopicSettings.mergeErrorsName).map { $0 == "stop" },
            remembersDeletes: flag(TopicSettings.rememberDeletesName))
        mergeOptions.allowsStaleReads = flag(TopicSettings.staleReadsName)
        mergeOptions.expiryMs = text(TopicSettings.expiryName).flatMap { Int64(trimmed($0)) }
            .flatMap { $0 < 0 ? nil : $0 }
        isDiskless = flag(TopicSettings.disklessName)
        disklessRack = text(TopicSettings.disklessRackName)
        isMirror = flag(TopicSettings.mirrorName)
        isPinned = flag(BalanceConfiguration.pinSetting)
        isProtected = flag(TopicSettings.protectionName)
        isCreatedTable = text(TopicSettings.createdName) != nil
        firstVersions = text(TopicSettings.createdName).map(listItems)?.compactMap { Int($0) } ?? []
        validatesRows =
            text(TopicSettings.rowValidationName).flatMap { boolean(trimmed($0)) } ?? true
        keyForm = text(TopicSettings.keyFormName)
        partitioning = text(TopicSettings.partitionerName).flatMap(Partitioning.init) ?? .auto
        deletes = text(TopicSettings.deletesName).flatMap(Deletes.init) ?? .allow
        declaredVersion = text(TopicSettings.schemaName).flatMap(DeclaredVersion.init)
        let keepsChanges: Bool = flag(TopicSettings.changesName)
        index = (text(IndexedField.setting) ?? (keepsChanges ? "key" : nil))
            .flatMap(IndexedField.list).map { IndexDefinition($0, keepsChanges: keepsChanges) }
        if overrides.keys.contains(where: { $0.hasPrefix(TopicSettings.lakeName) }) {
            lakeSettings = LakeTableConfiguration(assuming: overrides)
        }
        state = TopicState(overrides)
    }

    /// Whether the topic is a merged table, whose records only its leaders write.
    package var isMerged: Bool { if case .merged = role { true } else { false } }

    /// Whether the topic is a merged table whose changes and schemas are checked before they are acknowledged.
    package func checksChanges(atLevel level: Int16) -> Bool {
        switch role {
        case .merged(.versioned?), .merged(.fields?): mergeOptions.validates ?? (level >= 5)
        default: false
        }
    }

    /// Whether a merged table stops before a change that it cannot merge.
    ///
    /// Below level 5, another node could acknowledge such a change unchecked, or refuse to let the table pass it.
    package func stopsAtErrors(atLevel level: Int16) -> Bool {
        mergeOptions.stopsAtErrors ?? (level >= 5)
    }

    /// The aggregate function of each field of a merged table that has one.
    package var functions: [String: MergeEngine.Function] {
        if case .merged(let engine?) = role { engine.functions } else { [:] }
    }

    /// The sorted names of the fields with a sum or a product, in which a change that is written twice counts twice.
    package var sums: [String] {
        functions.filter { $0.value == .sum || $0.value == .product }.keys.sorted()
    }

    /// Whether the topic's leaders delete rows that have expired; a mirror gets those deletes from its original.
    package var expiresRows: Bool { mergeOptions.expiryMs != nil && !isMirror }

    /// Nil unless the topic is the input of a merged table.
    package var mergeInput: MergeInput? { if case .input(let input) = role { input } else { nil } }

    /// Whether readers can get the old row of each update.
    package var keepsChanges: Bool { index?.keepsChanges ?? false }

    /// The settings of the topic's lake table; nil unless it has `strom.lake`.
    package var lake: LakeTableConfiguration? {
        lakeSettings.flatMap { $0.formats.isEmpty ? nil : $0 }
    }

    /// The settings by which records become rows, which also hold for a topic without a lake table.
    package var rows: LakeTableConfiguration { lakeSettings ?? .defaults }

    /// The settings by which records become rows, if the topic refuses those that do not.
    package var checkedRows: LakeTableConfiguration? {
        isCreatedTable && validatesRows ? rows : nil
    }

    /// The ``keyForm`` if the table refuses keys in other forms.
    package var checkedKeyForm: String? {
        validatesRows && mergeOptions.validates != false ? keyForm : nil
    }

    /// Returns the default that the topic's features give to another setting; it wins over the broker's.
    func impliedDefault(of name: String) -> String? {
        switch name {
        case "min.compaction.lag.ms" where keepsChanges: "86400000"
        case "remote.storage.enable" where isDiskless: "true"
        default: nil
        }
    }
}

/// What the index of a topic holds beside its keys.
package struct IndexDefinition: Sendable, Equatable {
    /// The fields of `strom.index`, sorted.
    package let fields: [IndexedField]
    /// Whether the index links each record to the one that it has replaced, for `strom.changes`.
    package let keepsChanges: Bool

    package init(_ fields: [IndexedField], keepsChanges: Bool) {
        self.fields = fields
        self.keepsChanges = keepsChanges
    }

    /// The value of `strom.index` that asks for these fields.
    package var setting: String { (["key"] + fields.map(\.name)).joined(separator: ",") }
}

/// These facts also depend on `cleanup.policy`, whose default is a setting of the broker.
extension TopicConfiguration {
    /// Whether the topic is keyed, which means that a record replaces the row of its key.
    package var isKeyed: Bool {
        definition.keepsChanges || definition.isMerged
            || definition.rows.shape(isCompacted: isCompacted).isUpsert
    }

    /// Returns a sentence about a combination of settings that is allowed, but probably not meant; nil if there is none.
    package func warning(about topic: String, isRescaled: Bool) -> String? {
        if isCompacted, !isKeyed {
            "\(topic) is compacted, but with strom.lake.mode=append each of its records is a row, also for Flink, Spark and strom.read"
        } else if !isCompacted, isRescaled {
            "\(topic) was rescaled, and only compaction removes the moved records from their old partitions. Without cleanup.policy=compact, "
                + "consumers get them twice until retention deletes them"
        } else {
            nil
        }
    }

    /// Whether retention would take rows that neither compaction nor a lake table keeps.
    package var keepsRowsOnlyInLog: Bool { !isKeyed && !isCompacted && definition.lake == nil }

    /// Whether compaction keeps the last record of each key.
    package var isCompacted: Bool { cleanupPolicy.contains(.compact) }

    /// The shape of a lake table that is made now; nil without `strom.lake`.
    package var tableShape: TableShape? { definition.lake?.shape(isCompacted: isCompacted) }
}
