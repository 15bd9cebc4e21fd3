import Configuration

/// What created tables from before their mark still lack.
extension MetadataImage {
    /// The name of ``hasUnmarkedTables`` among the facts of the cluster.
    package static let unmarkedTablesKey: String = "strom.tables.unmarked"

    /// Whether there may be created tables without a mark, after an upgrade, a restore or a migration.
    package var hasUnmarkedTables: Bool { overrides(of: .cluster)[Self.unmarkedTablesKey] != nil }

    /// Whether a table that is marked now would keep its rows, unless the brokers' settings name a retention.
    ///
    /// A mirror gets the retention of its original.
    package func mayKeepRows(of topic: TopicImage) -> Bool {
        let own: [String: String] = overrides(of: .topic(topic.name))
        return TopicConfiguration(overrides: own).keepsRowsOnlyInLog && !topic.definition.isMirror
            && ImpliedValues.retention.allSatisfy { own[$0] == nil }
    }

    /// Whether a topic is a created table that names no hash, and may get one; a mirror gets that of its original.
    package func lacksHash(_ topic: TopicImage) -> Bool {
        topic.definition.isCreatedTable && topic.definition.partitioning == .auto
            && !topic.definition.isMirror
            && overrides(of: .topic(topic.name))[TopicSettings.partitionerName] == nil
    }

    /// Whether a topic is a created or a merged table whose keys have no stored form, and may get one.
    package func lacksKeyForm(_ topic: TopicImage) -> Bool {
        (topic.definition.isCreatedTable || topic.definition.isMerged)
            && topic.definition.keyForm == nil && !topic.definition.isMirror
            && clusterVersion >= ImpliedValues.clusterLevel
    }
}

extension TopicImage {
    /// Whether only its subject tells if the topic is a created table.
    package var mayBeUnmarkedTable: Bool {
        !definition.isCreatedTable && definition.mergeInput == nil && !isInternal
    }
}
