package import Bytes
package import Configuration
package import KafkaProtocol

/// The cluster's metadata at one offset of the metadata log: brokers, topics, configs, ACLs and more.
///
/// Every node builds the same image by replaying the log (`MetadataImage+Replay.swift`). An image is a value, and each
/// change publishes a new one. Each event loop holds the last image that was posted to it, so reading needs no lock.
package struct MetadataImage: Sendable {
    /// The cluster's identifier, the same on all brokers (M-9).
    package let clusterID: String
    /// The offset of the last record that it holds; -1 for none.
    package var offset = Offset(rawValue: -1)
    /// The offset after it, or after control records of the log behind it.
    package var end = Offset.zero
    /// The epoch of the metadata log in which that record was written.
    package var epoch = LeaderEpoch(rawValue: -1)
    /// The broker that decides about metadata; -1 for none.
    package var controllerID: Int32 = -1
    package internal(set) var brokers: [Int32: BrokerImage] = [:]
    /// The last incarnation of each broker that has served, as far as it is known.
    package var lastUnfenced: [Int32: UnfencedIncarnation] = [:]
    /// The nodes that can decide about metadata, as far as they have registered.
    package internal(set) var controllers: [Int32: ControllerImage] = [:]
    package internal(set) var topics = TopicTable()
    /// Changes with every topic that is created, deleted or given partitions, and with nothing else.
    package var topicsVersion: Int64 = -1
    /// What is set, by resource and name; only what differs from the default is there.
    package private(set) var configs = ShardedTable<ConfigResource, [String: String]>()
    /// About what ``configs`` take, in bytes.
    package private(set) var configsByteCount = 0
    /// The topics that have a `TopicState.closing`, by name.
    package private(set) var closings: [String: Int64] = [:]
    /// Nil unless the cluster is giving up its writes to another one, or has done so.
    package private(set) var closure: ClusterClosure?
    /// The merged tables, and the topics that are being rescaled.
    package private(set) var derivedTopics: Set<String> = []
    /// When each rescaled topic has last switched, by name.
    package private(set) var switchTimesMs: [String: Int64] = [:]
    /// What clients may use.
    package internal(set) var quotas = ClientQuotas()
    /// Who may do what, where there is an authorizer.
    package internal(set) var acls = AclTable()
    /// The tables of topics with `strom.lake`, also of deleted ones.
    package internal(set) var lakeTables = LakeTables()
    /// The write-ahead logs of diskless topics, by id.
    package internal(set) var wals: [Uuid: WalImage] = [:]
    /// The last traps in the jobs of tables, by the ids of their topics.
    package internal(set) var jobTraps: [Uuid: [JobTrap]] = [:]
    /// The finalized level of each feature.
    package internal(set) var features: [String: Int16] = [:]
    /// The mark of the cluster's founding; nil without ``SupportedFeature/clusterVersion``.
    package var birth: ClusterIncarnation?
    /// The first producer id that was given to no broker.
    package internal(set) var nextProducerID: Int64 = 0
    /// What is only kept, so that others find it.
    package internal(set) var kept = RetainedRecords()
    /// The records of a transaction that has not ended: they count when it does (KIP-868).
    package var openTransaction: [MetadataRecord]?

    /// An image of nothing.
    package init(clusterID: String) {
        self.clusterID = clusterID
    }

    /// The brokers that take part, by ascending id.
    package var liveBrokers: [BrokerImage] {
        brokers.values.filter { !$0.isFenced }.sorted { $0.id < $1.id }
    }

    /// The finalized level of ``SupportedFeature/metadataVersion``.
    package var metadataVersion: Int16 { features[SupportedFeature.metadataVersion, default: 0] }

    /// The finalized level of ``SupportedFeature/clusterVersion``.
    package var clusterVersion: Int16 { features[SupportedFeature.clusterVersion, default: 0] }

    /// Whether nodes use records and requests of Strom's own; they do not while Apache Kafka must be able to return.
    package var usesOwnRecords: Bool { clusterVersion > 0 }

    /// Whether the level is one that only releases before 0.5.0 work at; the controller raises it once all nodes can.
    ///
    /// No node of such a release runs meanwhile. Lakes, catalogs, derived logs and relays wait.
    package var awaitsUpgrade: Bool {
        SupportedFeature.retiredClusterVersions.contains(clusterVersion)
    }

    /// What a cluster that ``awaitsUpgrade`` waits for, for messages.
    package static let awaitedUpgrade: String =
        "the cluster waits until all its nodes have started with this version"

    /// What is set for a resource; for a topic, its implied values count as set.
    package func overrides(of resource: ConfigResource) -> [String: String] {
        let stored: [String: String] = storedOverrides(of: resource)
        return resource.kind == .topic ? ImpliedValues.applied(to: stored) : stored
    }

    /// The overrides as the records have them, in which implied values differ from a user's by their names.
    package func storedOverrides(of resource: ConfigResource) -> [String: String] {
        configs[resource] ?? [:]
    }

    /// Sets one config of a resource, or removes it for nil; the time does not depend on how many a broker has.
    mutating func set(_ name: String, to value: String?, for resource: ConfigResource) {
        var values: [String: String] = storedOverrides(of: resource)
        // While the table holds the dictionary too, a change would copy it.
        configs[resource] = nil
        if values.isEmpty { configsByteCount += resource.ownByteCount }
        configsByteCount -= ConfigResource.byteCount(of: name, values[name])
        values[name] = value
        configsByteCount += ConfigResource.byteCount(of: name, value)
        if values.isEmpty { configsByteCount -= resource.ownByteCount }
        store(values, for: resource)
    }

    /// Replaces all configs of a resource.
    mutating func set(_ values: [String: String], for resource: ConfigResource) {
        configsByteCount -= resource.byteCount(of: storedOverrides(of: resource))
        configsByteCount += resource.byteCount(of: values)
        store(values, for: resource)
    }

    private mutating func store(_ values: [String: String], for resource: ConfigResource) {
        configs[resource] = values.isEmpty ? nil : values
        if resource == .cluster { closure = ClusterClosure(values[ClusterClosure.key]) }
        guard resource.kind == .topic else { return }
        let definition: TopicDefinition = TopicDefinition(overrides(of: resource))
        if let topic = topics[resource.name], topic.definition != definition {
            _ = topics.change(topic.id) { $0.definition = definition }
        }
        closings[resource.name] = definition.state.closing
        switchTimesMs[resource.name] = definition.state.scaling?.steps.last?.timeMs
        if definition.isMerged || definition.state.scaling?.attempt != nil {
            derivedTopics.insert(resource.name)
        } else {
            derivedTopics.remove(resource.name)
        }
        acls.share(permissionsOf: definition.mergeInput?.table, with: resource.name)
    }

    /// Returns what kind of topic has a name; a name without a topic has no features.
    package func definition(of topic: String) -> TopicDefinition {
        topics[topic]?.definition ?? TopicDefinition()
    }

    /// Returns the merged table whose input a topic is; nil for other topics.
    package func mergedTable(of input: String) -> String? {
        input.hasSuffix(MergeInput.suffix) ? definition(of: input).mergeInput?.table : nil
    }

    /// Returns the input of a merged table; nil for other topics.
    package func input(of table: String) -> TopicImage? {
        let name: String = table + MergeInput.suffix
        return mergedTable(of: name) == nil ? nil : topics[name]
    }

    /// What is set for a broker, from its own dynamic configs down to what it was started with.
    package func layers(ofBroker id: Int32, given: [String: String]) -> BrokerLayers {
        BrokerLayers(
            broker: overrides(of: .broker(id)), cluster: overrides(of: .allBrokers), given: given,
            derived: [
                "default.replication.factor": "\(automaticReplicationFactor)"
            ])
    }

    /// How many replicas a new topic has if nothing says it.
    ///
    /// A topic outlives a cordon, so it is refused rather than left with a single replica because of one.
    package var automaticReplicationFactor: Int {
        let remaining: Int = brokers.keys.count { mode(of: $0) != .leaving }
        return TopicCreationConfiguration.automaticReplicationFactor(
            brokers: max(stayingBrokerCount, min(remaining, 2)))
    }

    /// The lowest number of in-sync replicas with which a partition takes acks=all (P-4).
    package func minInsyncReplicas(
        of partition: PartitionImage, _ configuration: TopicConfiguration
    ) -> Int {
        partition.minInSync(configuration.minInsyncReplicas)
    }
}

/// The topics, by name and by identifier.
package struct TopicTable: Sendable {
    private var byID = ShardedTable<Uuid, TopicImage>()
    private var ids = ShardedTable<String, Uuid>()
    /// The names with a "." or "_" in them, by their letters with both taken for the same.
    private var collisionStems = ShardedTable<String, [String]>()
    private var order = SortedNames()

    /// About what all of them take, in bytes.
    package private(set) var byteCount = 0

    package var count: Int { byID.count }

    /// The topic of an identifier.
    package subscript(id: Uuid) -> TopicImage? { byID[id] }

    /// The topic of a name.
    package subscript(name: String) -> TopicImage? {
        ids[name].flatMap { byID[$0] }
    }

    /// All names, ascending.
    package var sortedNames: [String] { order(of: ids.keys) }

    /// All topics, in no order that could be relied on.
    package var all: some Sequence<TopicImage> { byID.values }

    /// A topic whose name differs from this one in "." and "_" only.
    package func colliding(with name: String) -> String? {
        collisionStems[TopicName.stem(name)]?.first { $0 != name }
    }

    /// Adds a topic, or replaces the one of its identifier.
    mutating func set(_ topic: TopicImage) {
        if byID[topic.id] == nil {
            ids[topic.name] = topic.id
            forgetOrder()
            let stem = TopicName.stem(topic.name)
            if stem.utf8.contains(UInt8(ascii: "_")) {
                collisionStems[stem, default: []].append(topic.name)
            }
        }
        byteCount -= byID[topic.id]?.byteCount ?? 0
        byteCount += topic.byteCount
        byID[topic.id] = topic
    }

    /// Changes a topic in place.
    ///
    /// - Returns: whether it is there.
    mutating func change(_ id: Uuid, _ body: (inout TopicImage) -> Void) -> Bool {
        guard var topic = byID[id] else { return false }
        byID[id] = nil
        byteCount -= topic.byteCount
        body(&topic)
        byteCount += topic.byteCount
        byID[id] = topic
        return true
    }

    /// Removes a topic, and gives it.
    mutating func remove(_ id: Uuid) -> TopicImage? {
        guard let topic = byID[id] else { return nil }
        byID[id] = nil
        byteCount -= topic.byteCount
        ids[topic.name] = nil
        forgetOrder()
        let stem = TopicName.stem(topic.name)
        let rest = collisionStems[stem]?.filter { $0 != topic.name } ?? []
        collisionStems[stem] = rest.isEmpty ? nil : rest
        return topic
    }

    /// Stops sharing the cache of sorted names with copies of this table, which may fill it at any time.
    private mutating func forgetOrder() {
        if !isKnownUniquelyReferenced(&order) || order.areKnown { order = SortedNames() }
    }
}
