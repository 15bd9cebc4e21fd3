package import Configuration
package import KafkaClient
import KafkaMessages

/// All that decides the settings of some topics' replicas.
///
/// Each broker applies its own defaults to its replicas, so the settings of each replica are resolved before and after
/// a change.
package struct SettingSources {
    /// A topic.
    package struct Topic {
        /// Its overrides as they are stored; nil if the caller may not see them.
        var stored: [String: String]?
        /// The brokers of each partition.
        let replicas: [[Int32]]
        /// The values that it has from a broker, or would have after a reset, for brokers whose own settings are hidden.
        var inherited: [String: String] = [:]

        package init(stored: [String: String]?, replicas: [[Int32]]) {
            self.stored = stored
            self.replicas = replicas
        }
    }

    private var topics: [String: Topic]
    private var brokers: [Int32: BrokerLayers]

    package init(topics: [String: Topic], brokers: [Int32: BrokerLayers]) {
        self.topics = topics
        self.brokers = brokers
    }

    /// Asks for the settings of the polled topics and their brokers, as any cluster of Kafka tells them.
    package init(askedBy poll: BrokerPoll) throws {
        self.init(topics: [:], brokers: [:])
        let reports: [String: [SettingReport]] = try poll.client.configs(
            nil, ofTopics: poll.topics.compactMap(\.name))
        for topic in poll.topics {
            let settings: [SettingReport]? = reports[topic.name ?? ""]
            var known: Topic = Topic(
                stored: settings?.storedOverrides, replicas: topic.partitions.map(\.replicaNodes))
            for setting in settings ?? [] where !setting.isOfTopic && !setting.hasDefaultValue {
                known.inherited[setting.name] = setting.value
            }
            for setting in settings ?? [] where setting.isOfTopic {
                known.inherited[setting.name] = setting.overriddenDefault
            }
            topics[topic.name ?? ""] = known
        }
        var layers: [Int32: BrokerLayers] = [:]
        poll.visit { layers[$0] = try poll.client.configs(of: .broker($0)).layers }
        brokers = layers
    }

    /// Nil if the caller may not see the topic's settings.
    func isCompacted(_ name: String) -> Bool? {
        guard let topic = topics[name], let stored = topic.stored else { return nil }
        return resolved(stored, of: topic, topic.replicas.first?.first.flatMap { brokers[$0] })
            .isCompacted
    }

    /// The partitions from which new settings delete records, by the way in which they do.
    ///
    /// `defaults` are changes for all brokers that come before those of a topic.
    func losses(
        of changes: [(key: String, value: String?)], to resource: ConfigResource,
        after defaults: [(key: String, value: String?)]
    )
        -> [RecordLoss: Set<PartitionName>]
    {
        var found: [RecordLoss: Set<PartitionName>] = [:]
        // Most topics have the same settings.
        var known: [Int32: [[[String: String]]: [RecordLoss]]] = [:]
        for (name, topic) in reached(by: resource) {
            guard let own = topic.stored else { continue }
            for id in Set(topic.replicas.joined()) {
                let losses: [RecordLoss] =
                    known[id]?[[own, topic.inherited]]
                    ?? self.losses(
                        of: changes, to: resource, after: defaults, in: topic, own, at: id)
                known[id, default: [:]][[own, topic.inherited]] = losses
                for index in topic.replicas.indices where topic.replicas[index].contains(id) {
                    for loss in losses {
                        found[loss, default: []].insert(PartitionName(name, Int32(index)))
                    }
                }
            }
        }
        return found
    }

    /// The changes whose effect is not known, because settings are hidden or only the index knows what goes.
    func unknownLosses(of changes: [(key: String, value: String?)], to resource: ConfigResource)
        -> [Loss]
    {
        reached(by: resource).sorted { $0.key < $1.key }.compactMap { name, topic in
            let hasDefaults: Bool = topic.replicas.allSatisfy { $0.contains { brokers[$0] != nil } }
            let unknown: (key: String, value: String?)? = changes.first { key, value in
                guard let own = topic.stored else { return RecordLoss.depends(on: key) }
                if key == TopicSettings.changesName { return own[key] == "true" && value != "true" }
                // Brokers do not tell the default that a setting hides, if they have it in another unit.
                let hidesDefault: Bool = own[key] != nil && topic.inherited[key] == nil
                return !hasDefaults && RecordLoss.depends(on: key)
                    && (resource != .topic(name) || value == nil && hidesDefault)
            }
            return unknown.map { Loss(.unknown(setting: $0.key), of: name, isSideEffect: true) }
        }
    }

    private func reached(by resource: ConfigResource) -> [String: Topic] {
        guard case .topic(let name) = resource else { return topics }
        return topics[name].map { [name: $0] } ?? [:]
    }

    private func losses(
        of changes: [(key: String, value: String?)], to resource: ConfigResource,
        after defaults: [(key: String, value: String?)], in topic: Topic,
        _ own: [String: String], at id: Int32
    ) -> [RecordLoss] {
        func changed(_ settings: [String: String]?, by changes: [(key: String, value: String?)])
            -> [String: String]
        {
            changes.reduce(into: settings ?? [:]) {
                $0[$1.key] = $1.value?.filter { !$0.isWhitespace }
            }
        }
        let old: BrokerLayers? = brokers[id]
        var (layers, stored): (BrokerLayers?, [String: String]) = (old, own)
        switch resource {
        case .topic:
            // Changes that the controller would refuse change nothing.
            let all: [ConfigChange] = changes.map {
                ConfigChange($0, $1 == nil ? .delete : .set, $1)
            }
            stored = (try? TopicSettings.apply(all, to: own)) ?? own
            layers?.cluster = changed(old?.cluster, by: defaults)
        case .broker(id): layers?.broker = changed(old?.broker, by: changes)
        case .allBrokers: layers?.cluster = changed(old?.cluster, by: changes)
        default: return []
        }
        return RecordLoss.all(
            from: resolved(own, of: topic, old), to: resolved(stored, of: topic, layers))
    }

    private func resolved(_ stored: [String: String], of topic: Topic, _ layers: BrokerLayers?)
        -> TopicConfiguration
    {
        let own: [String: String] = ImpliedValues.applied(to: stored)
        return layers.map { TopicConfiguration(overrides: own, broker: $0) }
            ?? TopicConfiguration(overrides: topic.inherited.merging(own) { $1 })
    }
}

extension SettingReport {
    /// The brokers' value that a topic's own one overrides; nil if they have it in another unit, or do not tell it.
    fileprivate var overriddenDefault: String? {
        let next: DescribeConfigsResponse.Results.Configs.Synonyms? = synonyms.first {
            $0.source != ConfigSource.topic.rawValue && !$0.name.hasPrefix(ImpliedValues.prefix)
        }
        return next?.name.hasSuffix(name) == true ? next?.value : nil
    }
}

extension [SettingReport] {
    /// The values that a broker was started with or has been given since, by its description of its settings.
    package var layers: BrokerLayers {
        var layers: BrokerLayers = BrokerLayers()
        for synonym in flatMap(\.synonyms) {
            switch ConfigSource(rawValue: synonym.source) {
            case .dynamicBroker?: layers.broker[synonym.name] = synonym.value
            case .dynamicCluster?: layers.cluster[synonym.name] = synonym.value
            case .staticBroker?: layers.given[synonym.name] = synonym.value
            default: break
            }
        }
        return layers
    }

    /// A topic's own values, and its implied ones under the names with which they are stored.
    fileprivate var storedOverrides: [String: String] {
        var stored: [String: String] = [:]
        for setting in self {
            if let value = setting.impliedValue {
                stored[ImpliedValues.name(for: setting.name)] = value
            }
            if setting.configSource == ConfigSource.topic.rawValue {
                stored[setting.name] = setting.value
            }
        }
        return stored
    }
}
