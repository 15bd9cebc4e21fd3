package import Configuration

extension Setting {
    /// Whether Apache Kafka knows a setting of a topic, a broker or a group.
    package static func isKafkas(_ name: String) -> Bool {
        !["strom.", "confluent.", "diskless.", "log.diskless."].contains { name.hasPrefix($0) }
    }
}

extension TopicSettings {
    /// Kafka's settings that mean the same in another cluster: none that names its brokers or needs its object store.
    package static let portable: Set<String> = Set(
        all.map(\.name).filter { name in
            Setting.isKafkas(name) && !name.hasPrefix("remote.") && !name.hasPrefix("local.")
                && !ThrottledReplicas.settingNames.contains(name)
        })
}
