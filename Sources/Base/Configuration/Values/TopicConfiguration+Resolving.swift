extension TopicConfiguration {
    /// Resolves a topic's effective settings: its own overrides, else the broker's settings, else the defaults.
    ///
    /// The values were validated when they were set. One that is invalid anyway is skipped in favor of the next source.
    package init(overrides: [String: String] = [:], broker: BrokerLayers = BrokerLayers()) {
        self.init()
        definition = TopicDefinition(overrides)
        for setting in TopicSettings.all {
            let own: [String] =
                (overrides[setting.name] ?? definition.impliedDefault(of: setting.name)).map {
                    [$0]
                } ?? []
            let inherited = TopicSettings.inherited(setting, from: broker).lazy.map(\.text)
            for text in own + inherited where set(setting.name, to: text) {
                break
            }
        }
        if definition.isDiskless { durability = .async }
        // An input must not keep a value for longer than its table may keep it after a delete.
        guard definition.mergeInput != nil, maxCompactionLagMs < .max else { return }
        retentionMs = retentionMs < 0 ? maxCompactionLagMs : min(retentionMs, maxCompactionLagMs)
        segmentMs = min(segmentMs, maxCompactionLagMs)
    }

    /// Sets one setting from its text; returns false, changing nothing, if the name or the text is invalid.
    private mutating func set(_ name: String, to text: String) -> Bool {
        guard let row = TopicSettings.row(name), (try? row.check(text)) != nil else { return false }
        switch name {
        case "segment.bytes": segmentBytes = number(text)
        case "segment.ms": segmentMs = number(text)
        case "segment.jitter.ms": segmentJitterMs = number(text)
        case "segment.index.bytes": segmentIndexBytes = number(text)
        case "flush.messages": flushMessages = number(text)
        case "flush.ms": flushMs = number(text)
        case "preallocate": preallocate = boolean(text) ?? preallocate
        case "index.interval.bytes": indexIntervalBytes = number(text)
        case "retention.bytes": retentionBytes = number(text)
        case "retention.ms": retentionMs = number(text)
        case "cleanup.policy": cleanupPolicy = CleanupPolicy(text)
        case "delete.retention.ms": deleteRetentionMs = number(text)
        case "min.compaction.lag.ms": minCompactionLagMs = number(text)
        case "max.compaction.lag.ms": maxCompactionLagMs = number(text)
        case "min.cleanable.dirty.ratio": minCleanableDirtyRatio = Double(text) ?? 0.5
        case "file.delete.delay.ms": fileDeleteDelayMs = number(text)
        case "max.message.bytes": maxMessageBytes = number(text)
        case "compression.type": compressionType = .init(rawValue: text) ?? .producer
        case "compression.gzip.level": compressionGzipLevel = number(text)
        case "compression.lz4.level": compressionLZ4Level = number(text)
        case "compression.zstd.level": compressionZstdLevel = number(text)
        case "message.timestamp.type": messageTimestampType = .init(rawValue: text) ?? .createTime
        case "message.timestamp.before.max.ms": messageTimestampBeforeMaxMs = number(text)
        case "message.timestamp.after.max.ms": messageTimestampAfterMaxMs = number(text)
        case "confluent.key.schema.validation": validation.checksKeys = boolean(text) ?? false
        case "confluent.key.subject.name.strategy": validation.keyStrategy = .init(className: text)
        case "confluent.value.schema.validation": validation.checksValues = boolean(text) ?? false
        case "confluent.value.subject.name.strategy":
            validation.valueStrategy = .init(className: text)
        case "strom.payload.validation": validation.checksPayloads = boolean(text) ?? false
        case "min.insync.replicas": minInsyncReplicas = number(text)
        case "strom.durability": durability = .init(rawValue: text) ?? .sync
        case "errors.deadletterqueue.group.enable": takesDeadLetters = boolean(text) ?? false
        case "unclean.leader.election.enable":
            uncleanLeaderElectionEnable = boolean(text) ?? false
        case "leader.replication.throttled.replicas": leaderThrottledReplicas = .init(text)
        case "follower.replication.throttled.replicas": followerThrottledReplicas = .init(text)
        case "remote.storage.enable": remoteStorageEnable = boolean(text) ?? false
        case "local.retention.ms": localRetentionMs = number(text)
        case "local.retention.bytes": localRetentionBytes = number(text)
        case "remote.log.copy.disable": remoteLogCopyDisable = boolean(text) ?? false
        case "remote.log.delete.on.disable": remoteLogDeleteOnDisable = boolean(text) ?? false
        default: break
        }
        return true
    }
}

extension TopicConfiguration.CleanupPolicy {
    /// The policy that a list names.
    init(_ text: String) {
        let items = listItems(text)
        self = []
        if items.contains("delete") { insert(.delete) }
        if items.contains("compact") { insert(.compact) }
    }
}

/// The number in a text that was checked to be one.
private func number<Number: FixedWidthInteger>(_ text: String) -> Number {
    Number(text) ?? 0
}

extension TopicSettings {
    /// The broker's values for a topic setting, highest precedence first, converted to the topic setting's unit.
    ///
    /// Within a layer the first synonym wins, and a stronger layer's last synonym beats a weaker layer's first
    /// (KIP-226).
    static func inherited(
        _ setting: Setting, from broker: BrokerLayers
    ) -> [(name: String, text: String, source: ConfigSource)] {
        var found: [(name: String, text: String, source: ConfigSource)] = []
        for layer in broker.bySource where !layer.values.isEmpty {
            for synonym in setting.synonyms {
                guard let text = layer.values[synonym.name] else { continue }
                found.append((synonym.name, synonym.converted(text), layer.source))
            }
        }
        return found
    }
}

extension Setting.Synonym {
    /// Converts a value of this synonym to the unit of the topic setting, such as hours to milliseconds.
    ///
    /// A negative value means "unlimited" in every unit, and is not converted.
    func converted(_ text: String) -> String {
        guard factor != 1, let number = Int64(trimmed(text)), number >= 0 else { return text }
        let (product, overflow) = number.multipliedReportingOverflow(by: factor)
        return String(overflow ? .max : product)
    }
}
