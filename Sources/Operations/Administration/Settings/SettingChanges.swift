import Configuration
package import KafkaClient
import KafkaMessages
package import Syscalls

/// Settings of a resource that are set, or reset to their defaults.
package struct SettingChanges {
    private let client: KafkaClient
    private let resource: ConfigResource
    private let changes: [(key: String, value: String?)]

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
            "\(resource.words) has no setting \(name)",
            advice: (nearest(to: name, among: known).map { "Did you mean \($0)? " } ?? "")
                + "`strom config describe` shows all settings.")
    }
}
