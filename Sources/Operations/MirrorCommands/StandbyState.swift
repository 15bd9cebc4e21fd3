import Administration
import struct ClusterMetadata.ConfigResource
import struct ClusterMetadata.SupportedFeature
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Mirroring
import Syscalls

/// The topics of the new cluster at one moment, and the entries that mirrors have stored there.
struct StandbyState {
    let topics: [String: MetadataResponse.Topics]
    /// The level of `strom.cluster.version`.
    let level: Int16
    /// The marks and the schema validation of the topics.
    let configs: ConfigBatch
    /// The copies that are closed.
    private(set) var copies: [String: MirrorCheckpoints.Copy] = [:]
    private(set) var entries: [String: String] = [:]
    /// Why the entries cannot be read; nil if they can.
    private(set) var refusal: ClientError?

    init(_ target: KafkaClient) throws(ClientError) {
        topics = try target.topicsByName().filter { !$1.isInternal }
        level = try target.features().level(of: SupportedFeature.clusterVersion)
        configs = try ConfigBatch(
            [MirrorMark.flag, MirrorMark.id] + MirroredValidation.keys, of: Array(topics.keys),
            in: target, .new)
        for (name, topic) in topics
        where configs.found[name].flatMap({ MirrorMark($0) })?.isClosed == true {
            copies[name] = MirrorCheckpoints.Copy(
                id: topic.topicId, lossCounts: topic.partitions.map(\.lossCount))
        }
        guard storesEntries else { return }
        do {
            entries = try target.mirrorEntries()
        } catch {
            guard error.isLasting else { throw error }
            refusal = error
        }
    }

    /// Whether the cluster's feature level has entries, and this user may read them.
    var storesEntries: Bool {
        level >= ClusterMetadata.ConfigResource.mirrorLevel && refusal == nil
    }

    /// Nil if the topic is no copy.
    func mark(of topic: String) throws(ClientError) -> MirrorMark? {
        MirrorMark(try configs.of(topic))
    }

    /// The closed copy of this name, unless it is known to come from another cluster at another address.
    func copy(_ topic: String, of source: MirrorCheckpoints.Source) -> MirrorCheckpoints.Copy? {
        let known: MirrorCheckpoints.Source = entry(of: topic)?.source ?? source
        return known.id == source.id || known.address == source.address ? copies[topic] : nil
    }

    /// The key of the entry that a forced finish stores about the cluster `id`.
    static func failoverKey(_ id: String) -> String { "failover/\(id)" }

    /// Throws if a failover has opened the topics of a mirror, which has no other copies to feed.
    ///
    /// That mirror would bring back the topics, ACLs and quotas that have been removed since. A run that has `fed`
    /// copies needs no entry to see that, so any finish ends it.
    func checkNoFailover(
        from source: KafkaClient, id: String, _ options: MirrorOptions, fed: [String]
    ) throws {
        guard
            entries[Self.failoverKey(id)] != nil
                || fed.contains(where: { configs.found[$0] != nil && copies[$0] == nil })
        else { return }
        let shared: [String] = try source.topicsByName().keys.filter {
            options.includes($0) && topics[$0] != nil && entry(of: $0)?.lacksOriginal != true
        }
        guard let name = shared.min(), shared.allSatisfy({ copies[$0] == nil }) else { return }
        throw Failure(
            "the cluster of --bootstrap has opened topic \(name), so this mirror has ended",
            advice: "strom mirror reuse makes the old primary the standby. "
                + "To copy other topics, name them. After a drill, delete the opened topics.")
    }

    /// What is stored about a closed copy; nil if no run has dealt with it.
    func entry(of topic: String) -> MirrorCheckpoints.Topic? {
        copies[topic].flatMap { MirrorCheckpoints(entries).topic(topic, $0) }
    }
}

extension KafkaClient {
    private static let entryType: Int8 = ClusterMetadata.ConfigResource.Kind.mirror.rawValue

    /// All entries that mirrors have stored in this cluster.
    func mirrorEntries() throws(ClientError) -> [String: String] {
        let request: DescribeConfigsRequest = .init(resources: [
            .init(resourceType: Self.entryType, resourceName: "")
        ])
        return try MirrorSide.new.needing("ALTER_CONFIGS on the cluster") {
            () throws(ClientError) in
            var entries: [String: String] = [:]
            for result in try ask(request).results {
                try check(result.errorCode, "the checkpoints", result.errorMessage)
                for config in result.configs { entries[config.name] = config.value }
            }
            return entries
        }
    }

    /// Stores entries, or removes them; a time is stored no later than the topics that refer to it.
    func store(_ changes: MirrorCheckpoints.Changes) throws(ClientError) {
        for batch in changes.sorted(by: { $0.key < $1.key }).batches {
            var request: IncrementalAlterConfigsRequest = IncrementalAlterConfigsRequest()
            request.resources = batch.map { key, value in
                var resource: IncrementalAlterConfigsRequest.Resources = .init(
                    .topic(key), [(ClusterMetadata.ConfigResource.mirrorValue, value)])
                resource.resourceType = Self.entryType
                return resource
            }
            try MirrorSide.new.needing("CLUSTER_ACTION on the cluster") { () throws(ClientError) in
                try retrying { () throws(ClientError) in
                    for result in try ask(request).responses {
                        try check(result.errorCode, "the checkpoints", result.errorMessage)
                    }
                }
            }
        }
    }
}
