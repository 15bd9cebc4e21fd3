import Encoding

extension TopicSettings {
    /// The settings of a topic with value, source and what would hold otherwise.
    ///
    /// Those named; nil for all. Unknown names are left out. The overrides are the stored ones; an implied value is a
    /// default whose synonym has ``ImpliedValues/prefix``.
    package static func describe(
        _ names: [String]?, overrides: [String: String], broker: BrokerLayers
    ) -> [ResolvedSetting] {
        Configuration.describe(
            chosen(names, from: all, by: row), overrides: overrides, source: .topic, broker: broker)
    }
}

extension GroupSettings {
    /// The settings of a group with value, source and what would hold otherwise.
    ///
    /// Those named; nil for all. Unknown names are left out.
    package static func describe(
        _ names: [String]?, overrides: [String: String], broker: BrokerLayers
    ) -> [ResolvedSetting] {
        Configuration.describe(
            chosen(names, from: all, by: row), overrides: overrides, source: .group, broker: broker)
    }
}

extension ClientMetricsSettings {
    /// The settings of a subscription with value and source.
    ///
    /// Those named; nil for all. Unknown names are left out.
    package static func describe(
        _ names: [String]?, overrides: [String: String]
    ) -> [ResolvedSetting] {
        Configuration.describe(
            chosen(names, from: all, by: row), overrides: overrides, source: .clientMetrics,
            broker: BrokerLayers())
    }
}

/// Settings that fall back to a broker's.
private func describe(
    _ settings: [Setting], overrides: [String: String], source: ConfigSource, broker: BrokerLayers
) -> [ResolvedSetting] {
    let applied: [String: String] = ImpliedValues.applied(to: overrides)
    let definition: TopicDefinition = TopicDefinition(applied)
    let isUpsert: Bool =
        definition.lake != nil
        && TopicConfiguration(overrides: applied, broker: broker).tableShape?.isUpsert == true
    return settings.map { setting in
        let name: String = setting.name
        let implied: String = ImpliedValues.prefix + name
        let isKept: Bool = definition.keeps(name)
        let own: [(name: String, text: String?, source: ConfigSource)] = [
            (isKept ? implied : name, overrides[name], isKept ? .fallback : source),
            (implied, overrides[implied], .fallback),
            (name, definition.impliedDefault(of: name), .fallback),
            (name, isUpsert && name == TopicSettings.partitioningName ? "none" : nil, .fallback),
        ]
        let given: [Candidate] = own.compactMap { name, text, source in
            text.map { Candidate(.init(name), text: setting.canonical($0), source: source) }
        }
        return ResolvedSetting(
            setting, own: given, inherited: candidates(setting.synonyms, in: broker))
    }
}

extension BrokerSettings {
    /// The settings of a broker with value, source and what would hold otherwise.
    ///
    /// Those named; nil for all. The names for single listeners that were set are there too, and unknown names that
    /// were set while the broker ran. Those of ``unlisted`` are there only if they are set or named.
    package static func describe(
        _ names: [String]?, layers: BrokerLayers
    ) -> [ResolvedSetting] {
        let set = layers.given.filter { row($0.key) != nil }.merging(layers.broker) { $1 }
        let others = set.keys.filter { row($0)?.name != $0 }.sorted().compactMap {
            find($0, in: set)
        }
        let listed: [Setting] = all.filter { setting in
            !unlisted.contains(setting.name)
                || layers.bySource.contains { $0.values[setting.name] != nil }
        }
        return chosen(names, from: listed + others, by: { find($0, in: set) })
            .map { setting in
                let synonyms = [.init(setting.name)] + olderNames(of: setting.name)
                let found = candidates(synonyms, in: layers)
                // A value under a coarser name is that name's; this one then has none (as in Kafka).
                let own = Array(found.drop { $0.synonym.name != setting.name })
                return ResolvedSetting(setting, own: own, inherited: [])
            }
    }

    /// The settings that are set for all brokers, as they were typed.
    package static func describeDefaults(
        _ names: [String]?, cluster: [String: String]
    ) -> [ResolvedSetting] {
        chosen(names ?? cluster.keys.sorted(), from: [], by: { find($0, in: cluster) })
            .compactMap { setting in
                cluster[setting.name].map { text in
                    let value: String? = setting.isSensitive ? nil : text
                    return ResolvedSetting(
                        setting: setting, value: value, source: .dynamicCluster,
                        synonyms: [.init(name: setting.name, value: value, source: .dynamicCluster)]
                    )
                }
            }
    }

    /// Names with other units that stand behind a name, such as `log.retention.hours`.
    static func olderNames(of name: String) -> [Setting.Synonym] {
        guard let topic = TopicSettings.all.first(where: { $0.synonyms.first?.name == name })
        else { return [] }
        return Array(topic.synonyms.dropFirst())
    }

    /// The row of the name under that very name, or one made up for a plugin's.
    private static func find(_ name: String, in values: [String: String]) -> Setting? {
        guard let setting = row(name) else { return values[name] == nil ? nil : plugin(name) }
        guard setting.name != name else { return setting }
        return values[name] == nil ? nil : setting.named(name)
    }

    private static func plugin(_ name: String) -> Setting {
        Setting(name, .unknown, nil, update: .clusterWide, "Not a setting of Strom; kept as it is.")
    }
}

extension Setting {
    /// The same row under the name of one listener.
    fileprivate func named(_ name: String) -> Setting {
        Setting(name, kind, nil, in: allowed, update: update, synonyms: synonyms, summary)
    }
}

/// A layer's value under one name.
private struct Candidate {
    let synonym: Setting.Synonym
    /// In the unit of that name.
    let text: String
    let source: ConfigSource

    init(_ synonym: Setting.Synonym, text: String, source: ConfigSource) {
        self.synonym = synonym
        self.text = text
        self.source = source
    }
}

/// The values of all layers under the names, the rows' defaults last.
private func candidates(_ synonyms: [Setting.Synonym], in broker: BrokerLayers) -> [Candidate] {
    let layers = broker.bySource.flatMap { layer in
        synonyms.compactMap { synonym in
            layer.values[synonym.name].map { ($0, synonym, layer.source) }
        }
    }
    let fallbacks = synonyms.compactMap { synonym in
        BrokerSettings.row(synonym.name)?.fallback.map { ($0, synonym, ConfigSource.fallback) }
    }
    return (layers + fallbacks).map { text, synonym, source in
        Candidate(synonym, text: text, source: source)
    }
}

extension ResolvedSetting {
    /// As in Kafka, the synonyms of the brokers begin at the setting's main name, so the first has the setting's unit.
    fileprivate init(_ setting: Setting, own: [Candidate], inherited: [Candidate]) {
        self.setting = setting
        let isSecret: Bool = setting.isSensitive
        let first: Candidate? = own.first ?? inherited.first
        let text: String? = first.map { $0.synonym.converted($0.text) } ?? setting.fallback
        value = isSecret ? nil : text.map(setting.canonical)
        source = first?.source ?? .fallback
        synonyms = (own + inherited.drop { $0.synonym.name != setting.synonyms.first?.name }).map {
            Synonym(name: $0.synonym.name, value: isSecret ? nil : $0.text, source: $0.source)
        }
    }
}

extension Setting {
    /// A value in the spelling in which Kafka describes it: `True` is `true`, and `a, b` is `a,b`.
    fileprivate func canonical(_ text: String) -> String {
        switch kind {
        case .boolean: boolean(text).map(String.init) ?? text
        case .int, .short, .long: Int64(text).map(String.init) ?? text
        case .double: Double(text)?.javaText ?? text
        case .list: listItems(text).joined(separator: ",")
        case .string, .class, .password, .unknown: text
        }
    }
}

/// The rows of the names, each once; all rows for nil.
private func chosen(
    _ names: [String]?, from all: [Setting], by find: (String) -> Setting?
) -> [Setting] {
    guard let names else { return all }
    var seen: Set<String> = []
    return names.filter { seen.insert($0).inserted }.compactMap(find)
}
