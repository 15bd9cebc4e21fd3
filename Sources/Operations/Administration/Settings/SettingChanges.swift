import Configuration
package import KafkaClient
import KafkaMessages
package import Syscalls

/// Settings of a resource that are set, or reset to their defaults.
package struct SettingChanges {
    private let client: KafkaClient
    private let resource: ConfigResource
    package let changes: [(key: String, value: String?)]

    /// Checks that the settings to reset exist: a broker accepts any name there.
    package init(
        _ changes: [(key: String, value: String?)], of resource: ConfigResource,
        checkedBy client: KafkaClient
    ) throws {
        self.client = client
        self.resource = resource
        self.changes = changes
        let reset = changes.filter { $0.value == nil }.map(\.key)
        guard !reset.isEmpty, let known = try Self.names(of: resource, by: client) else { return }
        for name in reset where !known.contains(name) {
            throw Failure.noSetting(name, of: resource, among: known)
        }
    }

    package var isEmpty: Bool { changes.isEmpty }

    /// Throws for a new value that brokers would store and never use.
    package func requireEffect() throws {
        let names: [String] = changes.filter { $0.value != nil }.map(\.key)
        switch resource {
        case .topic(let topic) where names.contains(where: RecordLoss.depends):
            guard let settings = try client.configs(nil, ofTopics: [topic])[topic] else { return }
            var values: [String: String] = [:]
            for setting in settings { values[setting.name] = setting.value }
            guard let reason = Self.idleRetention(in: changes, beside: values) else { return }
            throw Failure("topic \(topic): \(reason)")
        case .broker, .allBrokers:
            // Brokers keep any name, for Kafka's plug-ins.
            let unknown: [String] = names.filter { BrokerSettings.row($0) == nil }
            guard !unknown.isEmpty, let known = try Self.names(of: resource, by: client),
                let name = unknown.first(where: { !known.contains($0) })
            else { return }
            // A broker that refuses the name itself knows a better reason.
            try apply(onlyValidating: true)
            throw Failure.noSetting(name, of: resource, among: known)
        default: return
        }
    }

    /// Says why a new limit of retention would delete nothing from a topic that has these values now.
    package static func idleRetention(
        in changes: [(key: String, value: String?)], beside old: [String: String]
    ) -> String? {
        // What a reset leaves is not known here.
        guard !changes.contains(where: { $0.key == "cleanup.policy" && $0.value == nil }) else {
            return nil
        }
        let topic: TopicConfiguration = TopicConfiguration(
            overrides: changes.reduce(into: old) { $0[$1.key] = $1.value })
        for case (let key, let value?) in changes
        where Int64(value.filter { $0 != " " }) ?? -1 >= 0 && old[key] != value {
            // The input of a merged table takes its retention.
            if ImpliedValues.retention.contains(key), !topic.cleanupPolicy.contains(.delete),
                !topic.definition.isMerged
            {
                return "\(key) would delete nothing, because cleanup.policy does not include delete"
            }
            if key.hasPrefix("local.retention."), !topic.remoteStorageEnable,
                !topic.definition.isDiskless
            {
                return "\(key) would delete nothing without tiered storage; "
                    + "\(key.dropFirst("local.".count)) limits what the topic keeps"
            }
        }
        return nil
    }

    /// Changes the settings, or only checks whether the broker accepts them.
    package func apply(onlyValidating: Bool = false) throws(ClientError) {
        try client.change(resource, changes, onlyValidating: onlyValidating)
    }

    /// The names of all settings; nil if this client may not ask for them.
    private static func names(
        of resource: ConfigResource, by client: KafkaClient
    ) throws(ClientError) -> [String]? {
        do throws(ClientError) {
            var names = try client.configs(of: resource).map(\.name)
            // The defaults for all brokers list only what is set, so one broker supplies the other names.
            if resource == .allBrokers, let broker = try client.metadata(of: []).brokers.first {
                names += try client.configs(of: .broker(broker.nodeId)).map(\.name)
            }
            switch resource {
            case .allBrokers, .broker: return names + BrokerSettings.unlisted.sorted()
            default: return names
            }
        } catch {
            guard error.isAnswer else { throw error }
            return nil
        }
    }
}

extension Failure {
    /// A setting that the resource does not have.
    package static func noSetting(
        _ name: String, of resource: ConfigResource, among known: [String]
    ) -> Failure {
        Failure(
            "\(resource == .allBrokers ? "brokers have" : "\(resource.words) has") no setting \(name)",
            advice: (nearest(to: name, among: known).map { "Did you mean \($0)? " } ?? "")
                + "`strom config describe` shows all settings.")
    }
}
