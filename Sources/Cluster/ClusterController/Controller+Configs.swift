package import ClusterMetadata
package import Configuration
import KafkaMessages
package import Syscalls

/// What is to be changed about the configs of one resource.
package struct ResourceChange<Change: Sendable>: Sendable {
    package let resource: ConfigResource
    package let changes: [Change]

    package init(_ resource: ConfigResource, _ changes: [Change]) {
        self.resource = resource
        self.changes = changes
    }
}

extension Controller {
    /// What became of the resources, in the order of their first mention.
    package typealias ConfigResults = [(resource: ConfigResource, error: ClusterError?)]

    /// Changes single configs: all of a resource's changes, or none.
    package func incrementalAlterConfigs(
        _ resources: [ResourceChange<ConfigChange>], validateOnly: Bool = false, now: Timestamp
    ) throws(ClusterError) -> Decision<ConfigResults> {
        let invalid: Set<String> = resources.invalidPatterns { ($0.name, $0.value) }
        return try alter(resources, validateOnly: validateOnly, now: now) {
            draft, resource throws(ClusterError) in
            try draft.changed(resource.changes, of: resource.resource, invalidPatterns: invalid)
        }
    }

    /// Replaces the whole set of configs of each resource: what is left out falls back.
    ///
    /// A topic keeps its ``ImpliedValues``.
    package func alterConfigs(
        _ resources: [ResourceChange<(name: String, value: String?)>], validateOnly: Bool = false,
        now: Timestamp
    ) throws(ClusterError) -> Decision<ConfigResults> {
        let invalid: Set<String> = resources.invalidPatterns { $0 }
        return try alter(resources, validateOnly: validateOnly, now: now) {
            draft, resource throws(ClusterError) in
            let given = Dictionary(resource.changes.map { ($0.name, $0) }) { _, later in later }
            let left = draft.image.storedOverrides(of: resource.resource)
                .filter { given[$0.key] == nil }
            let changes =
                left.flatMap { draft.changes(omitting: $0, $1, of: resource.resource) }
                + given.values.map { .init($0.name, .set, $0.value) }
            return try draft.changed(changes, of: resource.resource, invalidPatterns: invalid)
        }
    }

    private func alter<Change: Sendable>(
        _ resources: [ResourceChange<Change>], validateOnly: Bool, now: Timestamp,
        _ change: (Draft, ResourceChange<Change>) throws(ClusterError) -> [(String, String?)]
    ) throws(ClusterError) -> Decision<ConfigResults> {
        // A dry run and a change to the present value add no record, so the limit on records does not bound them.
        guard resources.count <= Draft.recordLimit else { throw .tooManyChanges }
        return try decide(now: now) { draft in
            var results: ConfigResults = []
            for (resource, isRepeated) in resources.firstMentions(by: \.resource) {
                do throws(ClusterError) {
                    guard !isRepeated else {
                        throw .resourceTwice
                    }
                    let values = try change(draft, resource)
                    let all = draft.withInput(values, of: resource.resource)
                    var opened: [TopicImage?] = []
                    for (changed, values) in all {
                        opened.append(try draft.mirror(openedBy: values, changed))
                    }
                    if !validateOnly {
                        for (changed, values) in all { draft.set(values, of: changed) }
                        for case let topic? in opened { draft.open(topic, now: now) }
                        draft.noteExpiry(of: resource.resource, now: now)
                    }
                    results.append((resource.resource, nil))
                } catch {
                    results.append((resource.resource, error))
                }
            }
            return results
        }
    }
}

extension Array {
    /// Returns the patterns that these changes give to the names of topics or to subscriptions to clients' metrics, and that do not compile.
    ///
    /// Compiling them can take seconds, so it is done before the controller's lock is taken.
    fileprivate func invalidPatterns<Change>(
        _ setting: (Change) -> (name: String, value: String?)
    ) -> Set<String> where Element == ResourceChange<Change> {
        var patterns: Set<String> = []
        for element in self where element.resource.kind == .clientMetrics {
            for case ("match", let value?) in element.changes.map(setting) {
                patterns.formUnion(
                    ClientMetricsSettings.conditions(value).compactMap { $0?.expression })
            }
        }
        for element in self where element.resource == .allBrokers {
            for case (TopicPolicy.patternName, let value?) in element.changes.map(setting) {
                patterns.insert(value)
            }
        }
        return patterns.filter { RegularExpression($0) == nil }
    }
}

extension Draft {
    /// Changes what the controller has noted about a topic.
    package mutating func set(_ change: TopicState.Change, of topic: TopicImage) {
        let (name, value): (String, String?) = change.override
        add(.config(ConfigRecord(.topic(topic.name), name: name, value: value)))
    }

    /// Returns what becomes of a config that a request to replace all configs leaves out.
    fileprivate func changes(omitting name: String, _ value: String, of resource: ConfigResource)
        -> [ConfigChange]
    {
        guard resource.kind == .topic else {
            return mustStay(name, of: resource) ? [] : [ConfigChange(name, .delete, nil)]
        }
        return ImpliedValues.changes(
            omitting: name, value, of: image.definition(of: resource.name), at: image.clusterVersion
        )
    }

    /// Adds a record for each value that is not what it was.
    mutating func set(_ values: [(String, String?)], of resource: ConfigResource) {
        let present = image.storedOverrides(of: resource)
        if resource.kind == .topic {
            prepare(
                resource.name, for: values.reduce(into: present) { $0[$1.0] = $1.1 }, from: present)
        }
        // Removals come last, so that a value which becomes implied is never missing.
        let sorted = values.sorted { ($0.1 == nil ? 1 : 0, $0.0) < ($1.1 == nil ? 1 : 0, $1.0) }
        for (name, value) in sorted where present[name] != value {
            add(.config(ConfigRecord(resource, name: name, value: value)))
            noteChange(of: ImpliedValues.setting(of: name), for: resource)
        }
        for (name, _) in values { noteAdministered(name, of: resource) }
    }

    /// Adds what must be in the metadata before a topic gets new overrides.
    mutating func prepare(
        _ topic: String, for overrides: [String: String], from present: [String: String] = [:]
    ) {
        let (new, old): (TopicConfiguration, TopicConfiguration) = (
            rules.resolve(overrides), rules.resolve(present)
        )
        for feature in rules.missingFeatures(of: topic, new) {
            setLevel(of: feature.name, to: feature.level)
        }
        if new.remoteStorageEnable, !old.remoteStorageEnable { _ = nameTier() }
        if let lake = new.definition.lake, lake.formats != old.definition.lake?.formats {
            freeTableName(of: topic)
        }
        if old.definition.isCreatedTable,
            UncheckedKeys.basis(ofCheckIn: old) != UncheckedKeys.basis(ofCheckIn: new)
        {
            noteUncheckedKeys(of: topic)
        }
    }

    /// Adds the note ``UncheckedKeys`` to a topic, unless it has it.
    package mutating func noteUncheckedKeys(of topic: String) {
        guard image.overrides(of: .topic(topic))[UncheckedKeys.name] == nil else { return }
        add(.config(ConfigRecord(.topic(topic), name: UncheckedKeys.name, value: "true")))
    }

    /// The new values of what is changed; nil where it falls back.
    fileprivate func changed(
        _ changes: [ConfigChange], of resource: ConfigResource, invalidPatterns: Set<String>
    ) throws(ClusterError) -> [(String, String?)] {
        try checkExists(resource)
        try checkMinInSync(changes, of: resource)
        for change in changes where change.operation != .delete {
            if let refusal = image.migrationRefusal(of: change.name, change.value) { throw refusal }
        }
        guard changes.count <= room else { throw .tooManyChanges }
        let present = image.storedOverrides(of: resource)
        let values: [String: String]
        do throws(SettingError) {
            values = try after(
                changes, of: resource, from: present, invalidPatterns: invalidPatterns)
        } catch {
            throw ClusterError(error, of: resource.kind)
        }
        if resource.kind == .topic { try rules.checkAlteration(of: resource.name, to: values) }
        try checkCordon(values, of: resource)
        try checkRoom(for: values, of: resource)
        let names: Set<String> = Set(changes.map(\.name)).union(
            present.keys.filter { values[$0] == nil })
        return names.sorted().map { ($0, values[$0]) }
    }

    private func checkDeadLetterTopic(_ name: String) throws(SettingError) {
        guard !name.isEmpty else { return }
        let key = GroupSettings.deadLetterTopic
        let prefix: String =
            valuesOfBrokers(RegisteredSettings.deadLetterPrefix).first
            ?? configuration.shares.deadLetterPrefix
        guard TopicName.validationError(about: name) == nil, !name.hasPrefix("__"),
            name != SchemasTopic.name
        else {
            throw .badValue(key, value: name, allowed: "the name of a topic that is not internal")
        }
        guard name.hasPrefix(prefix) else {
            throw .badValue(
                key, value: name, allowed: "a name that begins with \(prefix) (\(key).prefix)")
        }
    }

    private func after(
        _ changes: [ConfigChange], of resource: ConfigResource, from present: [String: String],
        invalidPatterns: Set<String>
    ) throws(SettingError) -> [String: String] {
        if resource.kind == .topic {
            return try TopicSettings.apply(changes, to: present, broker: brokerLayers)
        }
        if resource.kind == .group {
            let values = try GroupSettings.apply(changes, to: present, broker: brokerLayers)
            if let topic = values[GroupSettings.deadLetterTopic],
                topic != present[GroupSettings.deadLetterTopic]
            {
                try checkDeadLetterTopic(topic)
            }
            return values
        }
        if resource.kind == .mirror {
            try checkUpgraded(for: "The checkpoint of a mirror", to: ConfigResource.mirrorLevel)
            return try ConfigChange.apply(
                changes, to: present, row: { _ in nil }, inherited: { _ in nil })
        }
        if resource.kind == .clientMetrics {
            return try ClientMetricsSettings.apply(
                changes, to: present, isExpression: { !invalidPatterns.contains($0) })
        }
        let values = try BrokerSettings.apply(
            changes, to: present,
            reach: resource == .allBrokers ? .allBrokers : .thisBroker,
            given: configuration.layers.given)
        let policy: TopicPolicy = TopicPolicy(values, given: configuration.layers.given)
        for change in changes {
            guard let text = change.value, values[change.name] != present[change.name] else {
                continue
            }
            guard change.name != TopicPolicy.patternName || !invalidPatterns.contains(text) else {
                throw .badValue(change.name, value: text, allowed: "a regular expression of RE2")
            }
            try policy.check(changed: change.name, of: resource)
        }
        try checkModes(values, of: resource)
        try checkBalancing(values, of: resource)
        try checkMemory(
            for: values, "message.max.bytes", present: rules.resolve([:]).maxMessageBytes)
        return values
    }

    /// What is set for this broker, on which the topics' defaults rest.
    var brokerLayers: BrokerLayers {
        image.layers(ofBroker: configuration.nodeID, given: configuration.layers.given)
    }

    /// The values that a separate controller takes from the brokers in place of its own; none if this node is a broker.
    func valuesOfBrokers(_ name: String) -> [String] {
        configuration.roles.isBroker ? [] : image.registeredValues(of: name)
    }

    private func checkExists(_ resource: ConfigResource) throws(ClusterError) {
        switch resource.kind {
        case .topic:
            guard !resource.name.isEmpty else {
                throw .invalidRequest("Default topic resources are not allowed.")
            }
            guard image.topics[resource.name] != nil else {
                if let validationError = TopicName.validationError(about: resource.name) {
                    throw .invalidTopicName("Topic name is invalid: \(validationError)")
                }
                throw .unknownTopic(name: resource.name)
            }
        case .broker where !resource.name.isEmpty:
            guard let id = Int32(resource.name) else {
                throw .invalidRequest("Broker id '\(resource.name)' is not a number.")
            }
            guard image.brokers[id] != nil || image.controllers[id] != nil else {
                throw .brokerNotRegistered(id)
            }
        case .broker, .mirror: break
        case .group:
            guard !resource.name.isEmpty else {
                throw .invalidRequest("Default group resources are not allowed.")
            }
        case .clientMetrics:
            guard !resource.name.isEmpty else {
                throw .invalidRequest("Subscription name can't be empty")
            }
        case .brokerLogger:
            throw .invalidRequest("Configs of this kind of resource are not kept here.")
        }
    }
}

extension ClusterError {
    /// A request names a resource more than once: nothing of it is changed.
    package static let resourceTwice = ClusterError.invalidRequest(
        "Each resource must appear at most once.")

    /// Which code a client gets: Kafka calls a bad value of a topic or a group a bad config, and one of
    /// a broker or a subscription a bad request.
    fileprivate init(_ error: SettingError, of kind: ConfigResource.Kind) {
        switch error {
        case .twice, .missingValue, .readOnly, .perBroker, .needsListenerPrefix:
            self = .invalidRequest(error.message)
        case .notAList: self = .invalidConfig(error.message)
        case .unknown, .badValue, .conflict, .tooLong:
            self =
                kind == .topic || kind == .group
                ? .invalidConfig(error.message) : .invalidRequest(error.message)
        }
    }
}
