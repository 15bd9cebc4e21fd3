import Administration
import Commands
import Configuration
import KafkaClient
import KafkaMessages
import KafkaProtocol

/// The settings of a group, or of all brokers, in a ``Declaration``.
struct DeclaredSettings {
    let resource: ConfigResource
    var configs: [String: String]
    var source: DocumentValue?

    /// The settings of all brokers that commands or the controller set, so that a file neither exports nor resets them.
    private static let operational: Set<String> = [
        NodeMode.maintenanceSetting, NodeMode.leavingSetting, "strom.producer.id.first",
        "strom.quorum.growth.enable", "min.insync.replicas", MoveThrottle.directoryRate,
        "leader.replication.throttled.rate", "follower.replication.throttled.rate",
    ]

    /// Empty for the brokers.
    var group: String { if case .group(let name) = resource { name } else { "" } }

    /// What a resource has of its own, without secrets and without what Strom notes there.
    init(of resource: ConfigResource, _ reports: [SettingReport]) {
        self.resource = resource
        configs = [:]
        for setting in reports where setting.isSet(for: resource) && !setting.isSensitive {
            let isOwn: Bool =
                BrokerSettings.row(setting.name) != nil && !Self.operational.contains(setting.name)
            if resource != .allBrokers || isOwn { configs[setting.name] = setting.value }
        }
    }

    /// Reads an entry of `groups`.
    init(group item: DocumentValue) throws {
        let members: [String: DocumentValue] = try item.members(
            of: "a group", known: ["name", "configs"])
        guard let name = try members["name"]?.name("name") else {
            throw item.failure("the group has no name")
        }
        (resource, configs, source) = (.group(name), [:], item)
        for (key, value) in try members["configs"]?.members(of: "configs", known: nil) ?? [:] {
            configs[key] = try value.setting(key, of: GroupSettings.row(key))
        }
    }

    /// Reads the section `brokers`.
    init(brokers section: DocumentValue) throws {
        (resource, configs, source) = (.allBrokers, [:], section)
        for (key, value) in try section.members(of: "brokers", known: nil) {
            guard BrokerSettings.row(key)?.isSensitive != true else {
                throw value.failure(
                    "\(key) is a secret, which brokers do not show",
                    advice: "Set it with `strom config set`.")
            }
            configs[key] = try value.setting(key, of: BrokerSettings.row(key))
        }
    }

    /// The groups that have settings; if the client may not list those, the groups that it sees.
    static func groupNames(by client: KafkaClient) throws(ClientError) -> [String] {
        let request: ListConfigResourcesRequest = .init(resourceTypes: [32])
        guard try client.connection().version(of: ListConfigResourcesRequest.self) ?? 0 >= 1 else {
            return []
        }
        let answer: ListConfigResourcesResponse = try client.ask(request)
        return try answer.errorCode == 0
            ? answer.configResources.map(\.resourceName) : client.groups().map(\.id)
    }

    /// What a resource with these settings needs to have the declared ones; with `resets`, only those.
    func difference(from reports: [SettingReport], resets: Bool, by client: KafkaClient)
        -> Difference?
    {
        let own: [SettingReport] = reports.filter { $0.isSet(for: resource) }
        let lacking: [(key: String, value: String?)] = configs.filter { key, value in
            !own.contains { $0.name == key && $0.means(value) }
        }.map { ($0, $1) }
        let extras: [String] = DeclaredSettings(of: resource, reports).configs.keys.filter {
            resets && configs[$0] == nil
        }
        let changes: [(key: String, value: String?)] = (lacking + extras.map { ($0, nil) }).sorted {
            $0.key < $1.key
        }
        guard !changes.isEmpty else { return nil }
        func old(_ key: String) -> String? { own.first { $0.name == key }?.value }
        let steps: [Step] = Dictionary(grouping: changes) { $0.key.hasPrefix("strom.topic.") }.map {
            isPolicy, part in
            let kind: Step.Kind =
                isPolicy
                ? .policy(replacing: part.map { ($0.key, old($0.key)) }) : .settings(resource, part)
            let action: Step.Action = .single(kind) { onlyValidates in
                let checked: SettingChanges = try .init(part, of: resource, checkedBy: client)
                try checked.requireEffect()
                try checked.apply(onlyValidating: onlyValidates)
            }
            return Step(action, for: source)
        }
        return Difference(
            action: .change, type: resource == .allBrokers ? "brokers" : "group",
            name: resource == .allBrokers ? "all" : group,
            details: changes.map { key, value in
                "\(key): \(old(key) ?? "(default)") -> \(value ?? "(default)")"
            }, steps: steps)
    }
}
