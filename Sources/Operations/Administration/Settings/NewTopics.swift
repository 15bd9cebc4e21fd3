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
    /// Kafka's defaults count if the cluster hides its own.
    package func idleRetention(of name: String, _ configs: [String: String]) -> String? {
        guard configs.keys.contains(where: { $0.contains("retention.") }) else { return nil }
        let known: [String: String] = defaults ?? defaultsOfBrokers() ?? trial(of: name) ?? [:]
        defaults = known
        return SettingChanges.idleRetention(
            in: configs.sorted { $0.key < $1.key }.map { ($0, $1) }, beside: known)
    }

    private func defaultsOfBrokers() -> [String: String]? {
        guard let broker = try? client.metadata(of: []).brokers.first?.nodeId,
            let found = try? client.configs(of: .broker(broker), keys: Array(Self.kinds.values))
        else { return nil }
        return Self.kinds.compactMapValues { name in found.first { $0.name == name }?.value }
    }

    /// A dry run tells the settings of a new topic to a user who has permissions only for that topic.
    private func trial(of name: String) -> [String: String]? {
        var request: CreateTopicsRequest = CreateTopicsRequest()
        request.topics = [.init(name, partitions: -1, replicas: -1, assignment: [], configs: [])]
        request.timeoutMs = client.answerTimeoutMs
        request.validateOnly = true
        guard let found = try? client.ask(request, of: .controller).topics.first?.configs else {
            return nil
        }
        var values: [String: String] = [:]
        for each in found where Self.kinds[each.name] != nil { values[each.name] = each.value }
        return values
    }
}
