import ClusterMetadata
import Configuration
import Telemetry

// The limit on the memory of the metadata, which clients can make grow. The size of the controller's image is entered
// in the memory ledger, and each change that would enlarge it must first check for room.

extension Draft {
    /// Checks that the metadata may grow by this many bytes, in addition to what the draft has already added.
    ///
    /// New things leave a fifth of the budget free, so that existing ones can still be changed.
    ///
    /// - Throws: ``ClusterError/policyViolation(_:)``, which clients do not try again.
    func checkRoom(for byteCount: Int, isNew: Bool) throws(ClusterError) {
        guard memory.mayKeep(growth + byteCount, in: .metadata, isNew: isNew) else {
            throw .policyViolation(
                "The broker keeps as many topics, partitions, configs, quotas and ACLs as it may "
                    + "(strom.memory.state.bytes).")
        }
    }

    /// Checks that the metadata has room for a new topic; internal topics are exempt.
    func checkRoom(
        for topic: NewTopic, partitions: Int, overrides: [String: String]
    ) throws(ClusterError) {
        guard !topic.isOwn else { return }
        let configs = ConfigResource.topic(topic.name).byteCount(of: overrides)
        try checkRoom(
            for: TopicTable.byteCount(of: topic.name, partitions: partitions) + configs,
            isNew: true)
    }

    /// Configs of an existing resource may grow by this many bytes as an ordinary change; more counts as something new.
    private static let smallChange = 512

    /// Checks that the metadata has room for the new configs of a resource.
    func checkRoom(
        for values: [String: String], of resource: ConfigResource
    ) throws(ClusterError) {
        let present = image.storedOverrides(of: resource)
        let more = resource.byteCount(of: values) - resource.byteCount(of: present)
        let isThere = resource.kind == .topic || resource.kind == .broker || !present.isEmpty
        try checkRoom(for: more, isNew: !isThere || more > Self.smallChange)
    }
}

extension Draft {
    /// Refuses to allow larger messages than before if the brokers' `strom.memory.bytes` is set and too small for them.
    ///
    /// `name` is the setting that allows them, and `present` the bytes allowed so far.
    func checkMemory(
        for values: [String: String], _ name: String, present: Int
    ) throws(SettingError) {
        let limit: Int64 =
            configuration.roles.isBroker
            ? configuration.memory.maxBytes
            : valuesOfBrokers(RegisteredSettings.memory).compactMap { Int64($0) }.filter { $0 > 0 }
                .min() ?? 0
        guard limit > 0, let bytes = values[name].flatMap({ Int($0) }),
            bytes > present
        else { return }
        let needed = configuration.memoryBytes(forMessagesOf: bytes)
        guard needed > limit else { return }
        throw .conflict(
            [name, "strom.memory.bytes"],
            "\(name)=\(bytes) needs strom.memory.bytes=\(needed) or more, "
                + "but it is \(limit)")
    }
}
