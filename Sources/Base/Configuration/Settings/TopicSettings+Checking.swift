extension TopicSettings {
    /// Checks a topic's overrides, one by one and against each other.
    ///
    /// A nil value is refused. `previous` are the overrides that they replace, if the topic exists. The
    /// result is what is stored: without blanks around the values.
    package static func check(
        _ overrides: [String: String?], replacing previous: [String: String]? = nil,
        broker: BrokerLayers = BrokerLayers()
    ) throws(SettingError) -> [String: String] {
        var result: [String: String] = [:]
        for (name, value) in overrides.sorted(by: { $0.key < $1.key }) {
            let setting = try known(name)
            guard let value else {
                throw .badValue(name, value: nil, allowed: setting.allowedInWords)
            }
            result[name] = try setting.check(value)
        }
        try checkTogether(result, replacing: previous, broker: broker)
        return result
    }

    /// A topic's overrides after the changes.
    package static func apply(
        _ changes: [ConfigChange], to overrides: [String: String],
        broker: BrokerLayers = BrokerLayers()
    ) throws(SettingError) -> [String: String] {
        let result = try ConfigChange.apply(
            changes, to: overrides,
            row: { name throws(SettingError) in try known(name) },
            inherited: { name in row(name).flatMap { fallback(of: $0, broker: broker) } })
        try checkTogether(result, replacing: overrides, broker: broker)
        return result
    }

    /// The row of that name.
    ///
    /// - Throws: ``SettingError/unknown(_:suggestion:)`` with the name that was perhaps meant.
    package static func known(_ name: String) throws(SettingError) -> Setting {
        guard let setting = row(name) else {
            throw .unknown(name, suggestion: nearest(to: name, among: all.map(\.name)))
        }
        return setting
    }

    /// Returns the value that applies to a topic without an override.
    static func fallback(of setting: Setting, broker: BrokerLayers) -> String? {
        inherited(setting, from: broker).first?.text ?? setting.fallback
    }

    /// The rules that take more than one setting (Kafka's `LogConfig.validate`).
    private static func checkTogether(
        _ overrides: [String: String], replacing previous: [String: String]?, broker: BrokerLayers
    ) throws(SettingError) {
        let topic = TopicConfiguration(overrides: overrides, broker: broker)
        try checkOrder(
            "min.compaction.lag.ms", topic.minCompactionLagMs, "max.compaction.lag.ms",
            topic.maxCompactionLagMs, topic.minCompactionLagMs <= topic.maxCompactionLagMs)
        try check(topic.validation)
        try checkChanges(overrides, topic)
        try checkMerge(overrides, replacing: previous, topic)
        try checkPartitioner(overrides, replacing: previous ?? overrides)
        try checkDiskless(overrides, replacing: previous, topic)
        try checkLake(overrides, replacing: previous ?? [:], broker: broker)
        if topic.remoteStorageEnable {
            try checkTiering(topic, isOffered: broker.isTieringEnabled)
        } else if let previous, TopicConfiguration(overrides: previous).remoteStorageEnable {
            try checkTurningOff(overrides)
        }
    }

    private static func checkTiering(
        _ topic: TopicConfiguration, isOffered: Bool
    ) throws(SettingError) {
        let enable = topic.isDiskless ? disklessName : "remote.storage.enable"
        guard isOffered else {
            throw .conflict(
                [enable],
                "\(enable) needs an object store on the brokers: strom.tier=s3://BUCKET/PREFIX or "
                    + "strom.tier=file:///FOLDER")
        }
        guard !topic.cleanupPolicy.contains(.compact) || topic.copiesToTier else {
            let stop = "remote.log.copy.disable"
            throw .conflict(
                [stop, "cleanup.policy"],
                "\(stop)=true needs cleanup.policy=delete, because a tiered topic is compacted in the object store"
            )
        }
        try checkOrder(
            "local.retention.ms", topic.localRetentionMs, "retention.ms", topic.retentionMs,
            fits(topic.localRetentionMs, within: topic.retention.milliseconds))
        try checkOrder(
            "local.retention.bytes", topic.localRetentionBytes, "retention.bytes",
            topic.retentionBytes, fits(topic.localRetentionBytes, within: topic.retention.bytes))
    }

    private static func checkOrder(
        _ least: String, _ minValue: Int64, _ most: String, _ maxValue: Int64, _ isGood: Bool
    ) throws(SettingError) {
        guard isGood else {
            throw .conflict(
                [least, most],
                "\(least) (\(minValue)) must not be greater than \(most) (\(maxValue))")
        }
    }

    private static func checkTurningOff(_ overrides: [String: String]) throws(SettingError) {
        let delete = "remote.log.delete.on.disable"
        let stop = "remote.log.copy.disable"
        guard boolean(overrides[delete] ?? "false") == true else {
            throw .conflict(
                ["remote.storage.enable"],
                "remote.storage.enable=false needs \(delete)=true. To keep the segments in the object "
                    + "store, leave it true and set \(stop)=true")
        }
    }

    /// Whether a local retention limit is within the total one; -2 means equal to the total, and -1 unlimited.
    private static func fits(_ local: Int64, within whole: Int64) -> Bool {
        local == -2 || whole == -1 || (local != -1 && local <= whole)
    }
}

extension BrokerLayers {
    /// Whether topics may keep segments in an object store.
    fileprivate var isTieringEnabled: Bool {
        given["strom.tier"]?.isEmpty == false
            || boolean(given["remote.log.storage.system.enable"] ?? "false") == true
    }
}
