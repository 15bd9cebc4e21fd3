internal import ClusterBroker
internal import ClusterController
internal import ClusterMetadata
internal import ClusterReplication
internal import KafkaProtocol
internal import Syscalls

/// A compacted topic with aborted transactions, whose tombstones and transaction markers are kept for less time than a node may be away.
extension ClusterWorld {
    private static let keysName = "keys"
    static let compactionConfigs: [(name: String, value: String?)] = [
        ("cleanup.policy", "compact"), ("delete.retention.ms", "200"),
        ("segment.ms", "200"), ("min.cleanable.dirty.ratio", "0.01"),
    ]

    /// Creates the topic, and starts its writer when it is there.
    func beginKeys() throws {
        guard hasKeys, keys == nil else { return }
        let names = [Self.keysName, TopicName.transactionState]
        let known = images.first { image in names.allSatisfy { image.topics[$0] != nil } }
        guard let known else { return try createKeyTopics() }
        let topics = names.map { SharedTopic($0, in: known, minInsyncReplicas: 1) }
        let writer = SimulatedKeyWriter(of: topics[0], coordinators: topics[1], on: stage)
        writer.begin()
        keys = (topics[0], writer)
        note("keys begin")
    }

    private func createKeyTopics() throws {
        let topic = NewTopic(
            name: Self.keysName, partitionCount: 1, replicationFactor: SharedTopic.copies,
            configs: Self.compactionConfigs)
        try create(topic, and: TopicName.transactionState)
    }

    /// Checks that all replicas are in sync again, and give a consumer the same keys.
    func settleKeys() throws {
        guard let (topic, writer) = keys else { return }
        writer.stop()
        try wait("the writer of keys does not end") { writer.isDone }
        try wait("a replica of the compacted topic stays behind, or unstable", breaking: "TX4") {
            guard let replicas = self.inSyncReplicas(of: topic) else { return false }
            let ends = replicas.map(\.replica.status).flatMap {
                [$0.endOffset, $0.lastStableOffset]
            }
            return Set(ends).count == 1
        }
        try wait("a replica cannot read the tier") {
            self.diskless == nil
                || self.inSyncReplicas(of: topic)?.allSatisfy {
                    (try? NewestRecords(of: $0.replica)) != nil
                } == true
        }
        try EqualKeys.check(inSyncReplicas(of: topic) ?? [])
    }

    /// The replicas of a topic's first partition; nil unless all are in sync.
    private func inSyncReplicas(of topic: SharedTopic) -> [(node: Int32, replica: Replica)]? {
        let newest = images.max { $0.offset < $1.offset }
        guard let partition = newest?.topics[topic.id]?.partition(0) else { return nil }
        let found = nodes.compactMap { $0.life?.broker }.compactMap { broker in
            partition.isr.contains(broker.nodeID)
                ? broker.replica(of: topic.id, 0).map { (node: broker.nodeID, replica: $0) } : nil
        }
        return found.count == partition.replicas.count ? found : nil
    }
}
