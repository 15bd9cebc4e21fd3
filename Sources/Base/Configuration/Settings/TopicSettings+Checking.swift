extension TopicSettings {
    /// Checks each of a topic's overrides; the controller's `TopicRules` check them against each other.
    ///
    /// A nil value is refused. The result is what is stored: without blanks around the values.
    package static func check(_ overrides: [String: String?]) throws(SettingError) -> [String:
        String]
    {
        var result: [String: String] = [:]
        for (name, value) in overrides.sorted(by: { $0.key < $1.key }) {
            let setting = try row(ofOverride: name)
            guard let value else {
                throw .conflict([name], "Null value not supported for topic configs: \(name)")
            }
            result[name] = try setting.check(value)
        }
        for name in ImpliedValues.lasting where result[name] != nil {
            result[ImpliedValues.prefix + name] = nil
        }
        return result
    }

    /// A topic's stored overrides after the changes.
    package static func apply(
        _ changes: [ConfigChange], to overrides: [String: String],
        broker: BrokerLayers = BrokerLayers()
    ) throws(SettingError) -> [String: String] {
        var kept: [String: String] = overrides
        for change in changes where ImpliedValues.isRemoved(by: change, from: overrides) {
            kept[ImpliedValues.prefix + change.name] = nil
        }
        return try ConfigChange.apply(
            changes, to: kept,
            row: { name throws(SettingError) in try row(ofOverride: name) },
            inherited: { name in
                overrides[ImpliedValues.prefix + name]
                    ?? row(name).flatMap { fallback(of: $0, broker: broker) }
            })
    }

    /// The row of a setting, or that of the setting whose implied value has this name.
    private static func row(ofOverride name: String) throws(SettingError) -> Setting {
        let setting: String = ImpliedValues.setting(of: name)
        return try known(ImpliedValues.name(for: setting) == name ? setting : name)
    }

    /// The row of that name.
    ///
    /// - Throws: ``SettingError/unknown(_:suggestion:)`` with the name that was perhaps meant.
    package static func known(_ name: String) throws(SettingError) -> Setting {
        guard let setting = row(name) else {
            // The brokers' name of a setting can be closer to another one, as log.retention.ms is to local.retention.ms.
            let ofBrokers: Setting? = all.first {
                $0.synonyms.contains { $0.name == name && $0.factor == 1 }
            }
            throw .unknown(
                name, suggestion: ofBrokers?.name ?? nearest(to: name, among: all.map(\.name)))
        }
        return setting
    }

    /// Returns the value that applies to a topic without an override.
    static func fallback(of setting: Setting, broker: BrokerLayers) -> String? {
        inherited(setting, from: broker).first?.text ?? setting.fallback
    }

}
