import ClusterMetadata
import Configuration

/// The rules that concern more than one setting of a topic; they include those of Kafka's `LogConfig.validate`.
extension TopicRules {
    /// Checks the settings of a new or an altered topic.
    func check(_ change: Proposal) throws(SettingError) {
        let new: TopicConfiguration = change.new
        try require(
            new.minCompactionLagMs <= new.maxCompactionLagMs,
            "conflict topic config setting min.compaction.lag.ms (\(new.minCompactionLagMs)) > max.compaction.lag.ms (\(new.maxCompactionLagMs))"
        )
        try require(
            new.validation.isOn || !new.validation.checksPayloads,
            "strom.payload.validation=true needs confluent.value.schema.validation=true or confluent.key.schema.validation=true"
        )
        // Retention would remove rows without a change that says so.
        try require(
            !new.definition.keepsChanges || change.asksForCompaction,
            "\(TopicSettings.changesName)=true needs cleanup.policy=compact on the topic, without delete"
        )
        // A deleted record would still replace the row of its key.
        try require(
            change.old?.isKeyed != false || !new.isKeyed
                || change.old?.definition.state.deletedRows?.revision ?? 0 == 0,
            "rows of \(change.topic) were deleted, so it cannot get a primary key. Copy its rows into a new table"
        )
        try checkMerging(change)
        try checkExpiry(new.definition)
        try checkFixedKeys(change)
        try checkDiskless(change)
        try checkLakeSettings(change)
        try checkTiering(change)
        try checkShareState(change)
        try checkLevels(change)
        try checkLakeTable(change)
        try draft.checkMemory(
            for: change.overrides, "max.message.bytes",
            present: (change.old ?? resolve([:])).maxMessageBytes)
    }

    func require(_ isMet: Bool, _ message: @autoclosure () -> String) throws(SettingError) {
        if !isMet { throw .conflict([], message()) }
    }

    /// A merged table finds its old rows by the bytes of their keys, in the index of their partition.
    private func checkMerging(_ change: Proposal) throws(SettingError) {
        let name: String = TopicSettings.mergeName
        let new: TopicDefinition = change.new.definition
        try require(
            change.old?.definition.isMerged ?? new.isMerged == new.isMerged,
            "\(name) can be given only to a new topic, and never be removed")
        guard new.isMerged else {
            return try require(
                new.deletes != .ignore,
                "\(TopicSettings.deletesName)=ignore needs a topic that was created with \(name), such as \(name)=last"
            )
        }
        guard new.role != .merged(nil) else {
            throw .badValue(name, value: change.overrides[name], allowed: MergeEngine.forms)
        }
        try require(
            change.asksForCompaction,
            "\(name) needs cleanup.policy=compact on the topic, without delete")
        try require(
            change.overrides[IndexedField.setting]?.isEmpty == false,
            "\(name) needs an index, such as \(IndexedField.setting)=key")
        try require(
            new.partitioning.isHash,
            "\(name) needs \(TopicSettings.partitionerName)=murmur2, crc32 or fnv1a, or two producers could each build half a row"
        )
    }

    /// Only a merged table can tell that a tombstone was meant for a row which has changed since.
    private func checkExpiry(_ table: TopicDefinition) throws(SettingError) {
        guard let expiryMs = table.mergeOptions.expiryMs else { return }
        let name: String = TopicSettings.expiryName
        try require(
            table.isMerged,
            "\(name) needs a topic that was created with \(TopicSettings.mergeName), because elsewhere an expiry could delete a row that has just changed. "
                + "With \(TopicSettings.mergeName)=last, it is an ordinary keyed table")
        guard expiryMs >= 1000 else {
            throw .badValue(
                name, value: "\(expiryMs)",
                allowed: "at least 1000 milliseconds, or -1 to keep rows")
        }
        try require(
            table.deletes == .allow,
            "\(name) needs \(TopicSettings.deletesName)=allow, because the readers of this table expect no deletes"
        )
    }

    /// The keys of a merged or rescaled topic are where its partitioner has put them.
    private func checkFixedKeys(_ change: Proposal) throws(SettingError) {
        guard let old = change.old?.definition else { return }
        let name: String = TopicSettings.partitionerName
        if change.changes(name) {
            try require(
                old.state.scaling?.visibleCount == nil,
                "\(name) cannot change once a topic is rescaled")
            // The controller sees no keys, so it knows only of a single partition that they fit every hash.
            try require(
                !old.isMerged || image.topics[change.topic]?.partitions.count == 1,
                "\(name) cannot change in a merged table with several partitions. Create the table again; docs/how-to/merging.md shows how to keep its rows"
            )
        }
        for name in ["cleanup.policy", TopicSettings.mirrorName]
        where old.state.scaling?.attempt != nil {
            try require(
                !change.changes(name), "\(name) cannot change while the topic is being rescaled")
        }
    }

    private func checkTiering(_ change: Proposal) throws(SettingError) {
        let new: TopicConfiguration = change.new
        guard new.remoteStorageEnable else {
            return try require(
                change.old?.remoteStorageEnable != true || new.remoteLogDeleteOnDisable,
                "It is invalid to disable remote storage without deleting remote data. If you want to keep the remote data and "
                    + "turn to read only, please set `remote.storage.enable=true,remote.log.copy.disable=true`. If you want to disable "
                    + "remote storage and delete all remote data, please set `remote.storage.enable=false,remote.log.delete.on.disable=true`."
            )
        }
        let name: String = change.backing.tieringSetting
        let given: [String: String] = draft.configuration.layers.given
        let hasStore: Bool = given["strom.tier"]?.isEmpty == false
        try require(
            hasStore || given["remote.log.storage.system.enable"]?.lowercased() == "true",
            "Tiered Storage functionality is disabled in the broker. \(name) needs an object store on the brokers: strom.tier=s3://BUCKET/PREFIX or strom.tier=file:///FOLDER"
        )
        try require(
            !new.isCompacted || new.copiesToTier,
            "remote.log.copy.disable=true needs cleanup.policy=delete, because a tiered topic is compacted in the object store"
        )
        try checkLocalLimit("ms", new.localRetentionMs, new.retention.milliseconds, of: change)
        try checkLocalLimit("bytes", new.localRetentionBytes, new.retention.bytes, of: change)
        try checkStore(of: change, hasStore: hasStore)
        // Coordinators load a partition with a disk from that disk alone.
        try require(
            !TopicName.isInternal(change.topic) || change.backing.loadsFromTier,
            "the internal topic \(change.topic) cannot be tiered")
    }

    /// Retention or compaction would remove the positions of share groups.
    private func checkShareState(_ change: Proposal) throws(SettingError) {
        guard change.topic == TopicName.shareGroupState else { return }
        let topic = InternalTopic.all(draft.configuration).first { $0.name == change.topic }
        for (name, value) in topic?.cleanup ?? [] {
            try require(
                change.overrides[name] == value || !change.changes(name),
                "\(change.topic) needs \(name)=\(value ?? ""): its coordinators delete old records")
        }
    }

    /// A local limit of -2 means the total one, and -1 means none.
    ///
    /// While nothing is copied, a shorter local limit has no effect. So none may be given then, but a topic keeps the one
    /// that it has, for the time when copying goes on.
    private func checkLocalLimit(
        _ unit: String, _ local: Int64, _ whole: Int64, of change: Proposal
    )
        throws(SettingError)
    {
        guard local != -2, local != whole else { return }
        let name: String = "local.retention.\(unit)"
        try require(
            whole < 0 || 0...whole ~= local,
            "Invalid value \(local) for configuration \(name): Value must not be "
                + (local == -1
                    ? "-1 as retention.\(unit) value is set as \(whole)."
                    : "more than retention.\(unit) property value: \(whole)"))
        try require(
            change.new.copiesToTier || change.old != nil && !change.changes(name),
            "When `remote.log.copy.disable` is set to true, the `\(name)` and `retention.\(unit)` must be set to the "
                + "identical value because there will be no more logs copied to the remote storage."
        )
    }
}

extension TopicRules.Proposal {
    var backing: PartitionBacking { PartitionBacking(new.definition) }

    /// Whether the topic itself has `cleanup.policy=compact`, so that no change of the brokers' default can take it away.
    fileprivate var asksForCompaction: Bool {
        overrides["cleanup.policy"] != nil && new.cleanupPolicy == .compact
    }
}
