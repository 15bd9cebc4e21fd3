import ClusterMetadata
import Configuration

/// The rules for lake tables.
///
/// A lake table's shape is its mode (append or upsert), its histories, and whether it unwraps change events. The first
/// commit fixes the shape, so later settings and commits must match it.
extension TopicRules {
    /// Throws if a change introduces a conflict among the settings of the lake table.
    ///
    /// An existing conflict, which a broker's defaults can cause, does not block other changes.
    func checkLakeSettings(_ change: Proposal) throws(SettingError) {
        guard let new = conflict(in: change.new, change.overrides),
            new != change.old.flatMap({ conflict(in: $0, change.replaced ?? [:]) })
        else { return }
        throw new
    }

    private func conflict(in topic: TopicConfiguration, _ overrides: [String: String])
        -> SettingError?
    {
        guard let table = topic.definition.lake else { return nil }
        let retention = "strom.lake.retention.ms"
        let lag = "strom.lake.delete.lag.ms"
        if table.retentionMs >= 0 || overrides[lag] != nil, !table.isMaintained {
            let names = [table.retentionMs >= 0 ? retention : lag, "strom.lake.maintenance"]
            return .conflict(names, "\(names[0]) would delete nothing with \(names[1])=false")
        }
        let mode = "strom.lake.mode"
        let history = "strom.lake.history"
        let unwrap = "strom.lake.unwrap"
        if table.unwraps, table.mapping == 1 || !["auto", "schema", "latest"].contains(table.value)
        {
            let name: String = table.mapping == 1 ? "strom.lake.mapping" : "strom.lake.value"
            return .conflict([unwrap, name], "\(unwrap) needs typed fields: set \(name)=auto")
        }
        guard topic.tableShape != .append else {
            guard table.unwraps || !table.histories.isEmpty || overrides[lag] != nil else {
                return nil
            }
            let name: String = table.unwraps ? unwrap : table.histories.isEmpty ? lag : history
            return .conflict([name, mode], "\(name) needs an upsert table: set \(mode)=upsert")
        }
        func refusal(_ name: String, _ reason: String) -> SettingError {
            .conflict(
                [name, mode],
                "an upsert table \(reason), or set \(mode)=append for a row for each record")
        }
        if let format = table.appendingFormats.first {
            return refusal(
                TopicSettings.lakeName,
                "deletes rows, which Strom cannot do in \(format): take iceberg and delta"
            )
        }
        if !table.upsertPartitioning.isEmpty {
            do throws(SettingError) {
                try draft.checkUpgraded(
                    for: "\(TopicSettings.partitioningName) on an upsert table", to: 5)
            } catch {
                return error
            }
        }
        guard table.retentionMs >= 0, table.histories.isEmpty else { return nil }
        return refusal(retention, "keeps each key until its tombstone: remove \(retention)")
    }

    /// Refuses a lake table that the cluster cannot keep, or that does not fit the one which the topic has.
    func checkLakeTable(_ change: Proposal) throws(SettingError) {
        guard let new = change.new.definition.lake, let shape = change.new.tableShape else {
            return
        }
        let name: String = TopicSettings.lakeName
        let topic: String = change.topic
        try check(shape, of: change)
        try require(
            new.mapping != 1 || table(of: topic) != nil
                || change.old?.definition.lake?.mapping == 1,
            "strom.lake.mapping=1 is only for tables that have it already: remove the setting")
        if let table = table(of: topic), table.pointer.isWidened, table.outsideName == nil,
            let format = new.formats.first(where: {
                $0 != "iceberg" && change.old?.definition.lake?.formats.contains($0) != true
            })
        {
            throw .conflict(
                [name],
                "a column of the table of \(topic) was widened, so \(format) could not read its older "
                    + "files: keep to iceberg, or drop the table and begin another")
        }
        if let old = change.old?.definition.lake {
            return try require(
                [old.key, old.value].contains("variant")
                    || ![new.key, new.value].contains("variant"),
                "a Variant column stays in the table for good, and many readers cannot load such a "
                    + "table; to accept that, remove \(name), and set it again together with the mode"
            )
        }
        try require(!TopicName.isInternal(topic), "the internal topic \(topic) cannot be a table")
        try require(
            draft.configuration.hasSharedLake || image.brokers.count <= 1,
            "\(name) needs a store that all brokers share: set strom.lake.store or strom.tier "
                + "on every node, to s3://BUCKET/PREFIX, gs://BUCKET/PREFIX or file:///FOLDER")
    }

    private func check(_ wanted: TableShape, of change: Proposal) throws(SettingError) {
        let topic: String = change.topic
        guard let fixed = fixedShape(of: topic) else {
            if let name = takenName(for: wanted, of: topic) {
                throw .conflict([], "\(name) would name both a history and the table of a topic")
            }
            return
        }
        // A changed default of `cleanup.policy` can imply another shape. That must not block unrelated settings.
        let changesTable: Bool = change.overrides.keys.contains {
            $0.hasPrefix(TopicSettings.lakeName) && change.changes($0)
        }
        let histories: String = fixed.histories.map(\.rawValue).joined(separator: ",")
        let history: String =
            histories.isEmpty ? "no strom.lake.history" : "strom.lake.history=\(histories)"
        let made: String =
            wanted.unwraps == fixed.unwraps
            ? "strom.lake.mode=\(fixed.mode) and \(history)"
            : "strom.lake.unwrap=\(fixed.unwraps ? "debezium" : "none")"
        try require(
            wanted == fixed || !changesTable && wanted == change.old?.tableShape,
            "the table of \(topic) was made with \(made): set that; "
                + "or remove strom.lake, run `strom lake drop \(topic)`, and begin another table")
    }

    /// Whether a commit may have this shape; the settings can change while the first one is on its way.
    func allows(_ given: TableShape, for topic: TopicImage) -> Bool {
        if let fixed = fixedShape(of: topic.name) { return given == fixed }
        guard image.hasUpserts else { return given == .append }
        let overrides: [String: String] = image.overrides(of: .topic(topic.name))
        guard overrides["cleanup.policy"] == nil else {
            return given == resolve(overrides).tableShape
        }
        // The committing broker may have another default for `cleanup.policy` than the controller.
        return given == topic.definition.lake?.shape(isCompacted: given.isUpsert)
    }

    func fixedShape(of topic: String) -> TableShape? { table(of: topic)?.pointer.shape }

    private func table(of topic: String) -> LakeTable? {
        image.topics[topic].flatMap { image.lakeTables[topic: $0.id] }
    }

    /// Returns a name that a new lake table needs, and that the lake table of another topic has or will get.
    private func takenName(for shape: TableShape, of topic: String) -> String? {
        guard image.lakeTables.named(topic)?.history == nil, image.topic(withHistory: topic) == nil
        else { return topic }
        return shape.histories.map { topic + $0.suffix }.first { name in
            image.lakeTables.named(name)?.baseName == name || image.definition(of: name).lake != nil
        }
    }
}
