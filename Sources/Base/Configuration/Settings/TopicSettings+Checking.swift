extension TopicSettings {
    /// Checks each of a topic's overrides; the controller's `TopicRules` check them against each other.
    ///
    /// A nil value is refused. The result is what is stored: without blanks around the values.
    package static func check(_ overrides: [String: String?]) throws(SettingError) -> [String:
        String]
    {
        var result: [String: String] = [:]
        for (name, value) in overrides.sorted(by: { $0.key < $1.key }) {
            let setting = try known(name)
            guard let value else {
                throw .badValue(name, value: nil, allowed: setting.allowedInWords)
            }
            result[name] = try setting.check(value)
        }
        return result
    }

    /// A topic's overrides after the changes.
    package static func apply(
        _ changes: [ConfigChange], to overrides: [String: String],
        broker: BrokerLayers = BrokerLayers()
    ) throws(SettingError) -> [String: String] {
        try ConfigChange.apply(
            changes, to: overrides,
            row: { name throws(SettingError) in try known(name) },
            inherited: { name in row(name).flatMap { fallback(of: $0, broker: broker) } })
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

}
