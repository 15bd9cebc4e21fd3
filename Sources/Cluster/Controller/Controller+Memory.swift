import ClusterMetadata
import Configuration
import Telemetry

// What clients can make metadata take is bounded as the rest that they leave behind: what the image of all
// that was decided takes stands in the ledger, and what would make it larger asks first.

extension Draft {
    /// Lets so many bytes more be kept, beside what the draft has added by now.
    ///
    /// What is new leaves a fifth of the share to what is there and changes.
    ///
    /// - Throws: ``ClusterError/policyViolation(_:)``, which clients do not try again.
    func checkRoom(for byteCount: Int, isNew: Bool) throws(ClusterError) {
        guard memory.mayKeep(growth + byteCount, in: .metadata, isNew: isNew) else {
            throw .policyViolation(
                "The broker keeps as many topics, partitions, configs, quotas and ACLs as it may "
                    + "(strom.memory.state.bytes).")
        }
    }

    /// Lets a topic be made with so many partitions; one of the brokers' own is made in any case.
    func checkRoom(
        for topic: NewTopic, partitions: Int, overrides: [String: String]
    ) throws(ClusterError) {
        guard !topic.isOwn else { return }
        let configs = ConfigResource.topic(topic.name).byteCount(of: overrides)
        try checkRoom(
            for: TopicTable.byteCount(of: topic.name, partitions: partitions) + configs,
            isNew: true)
    }

    /// So much may be set at any time for what is there; more counts as new.
    private static let smallChange = 512

    /// Lets the configs of a resource be changed.
    func checkRoom(
        for values: [String: String], of resource: ConfigResource
    ) throws(ClusterError) {
        let present = image.overrides(of: resource)
        let more = resource.byteCount(of: values) - resource.byteCount(of: present)
        let isThere = resource.kind == .topic || resource.kind == .broker || !present.isEmpty
        try checkRoom(for: more, isNew: !isThere || more > Self.smallChange)
    }
}

extension Draft {
    /// Refuses to allow larger messages than before if `strom.memory.bytes` is set and too small for them.
    ///
    /// `name` is the setting that allows them, and `present` the bytes allowed so far.
    func checkMemory(
        for values: [String: String], _ name: String, present: Int
    ) throws(SettingError) {
        guard configuration.memory.maxBytes > 0, let bytes = values[name].flatMap({ Int($0) }),
            bytes > present
        else { return }
        let needed = configuration.memoryBytes(forMessagesOf: bytes)
        guard needed > configuration.memory.maxBytes else { return }
        throw .conflict(
            [name, "strom.memory.bytes"],
            "\(name)=\(bytes) needs strom.memory.bytes=\(needed) or more, "
                + "but it is \(configuration.memory.maxBytes)")
    }
}
