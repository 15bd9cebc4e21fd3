import Configuration
package import KafkaClient
import KafkaMessages

/// Judges the settings of topics that are yet to be created; it asks once for the defaults that they would get.
package final class NewTopics {
    private let client: KafkaClient
    private var defaults: [String: String]?

    /// The settings that decide which retention has an effect, with the brokers' names for their defaults.
    private static let kinds: [String: String] = [
        "cleanup.policy": "log.cleanup.policy",
        TopicSettings.disklessName: DisklessConfiguration.defaultSetting,
    ]

    package init(_ client: KafkaClient) { self.client = client }

    /// Says why a limit of retention would delete nothing from a new topic.
    ///
    /// If the cluster hides its defaults, it objects only to what no default would make effective.
    package func idleRetention(
        of name: String, size: (partitions: Int32, replicas: Int16), _ configs: [String: String]
    ) -> String? {
        guard configs.keys.contains(where: { $0.contains("retention.") }) else { return nil }
        let all: [(key: String, value: String)] = configs.sorted { $0.key < $1.key }
        let topic: CreateTopicsRequest.Topics = .init(
            name, partitions: size.partitions, replicas: size.replicas, assignment: [],
            configs: all.filter { Self.kinds[$0.key] == nil })
        defaults = defaults ?? defaultsOfBrokers() ?? trial(of: topic)
        return SettingChanges.idleRetention(
            in: all.filter { defaults != nil || !$0.key.hasPrefix("local.") }.map { ($0, $1) },
            beside: defaults ?? [:])
    }

    private func defaultsOfBrokers() -> [String: String]? {
        guard let broker = try? client.metadata(of: []).brokers.first?.nodeId,
            let found = try? client.configs(of: .broker(broker), keys: Array(Self.kinds.values))
        else { return nil }
        return Self.kinds.compactMapValues { name in found.first { $0.name == name }?.value }
    }

    /// A dry run tells the settings of a new topic to a user who has permissions only for that topic.
    private func trial(of topic: CreateTopicsRequest.Topics) -> [String: String]? {
        var request: CreateTopicsRequest = CreateTopicsRequest()
        request.topics = [topic]
        request.timeoutMs = client.answerTimeoutMs
        request.validateOnly = true
        guard let found = try? client.ask(request, of: .controller).topics.first?.configs,
            !found.isEmpty
        else { return nil }
        var values: [String: String] = [:]
        for each in found where Self.kinds[each.name] != nil { values[each.name] = each.value }
        return values
    }
}
