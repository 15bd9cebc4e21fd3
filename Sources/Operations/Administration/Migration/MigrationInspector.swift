import ClusterMetadata
import Configuration
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Collects the state of a migration between Apache Kafka and Strom.
///
/// It reads the features, the quorum's progress and the topics from the cluster, and asks each node directly for its
/// own features, settings and log directories. Only `finish` changes anything.
package struct MigrationInspector {
    package let client: KafkaClient
    /// The client with the login and the certificates for the controllers' listener.
    private let controllers: KafkaClient

    /// The timeout of a request to one node; it is generous because a response can list all partitions.
    private static let probeTimeoutMs: Int32 = 5000

    package init(by client: KafkaClient, controllers: KafkaClient) {
        self.client = client
        self.controllers = controllers
    }

    /// The present state of the migration; this waits a few seconds at most for each node to fetch metadata.
    package func migration() throws(ClientError) -> Migration {
        let brokers = try client.metadata(of: [])
        var migration = Migration(
            clusterID: brokers.clusterId ?? "", features: try client.features())
        guard migration.usesKRaft else { return migration }
        for broker in try client.cluster().brokers {
            let index = migration.place(of: broker.brokerId)
            migration.nodes[index].address = broker.address
            migration.nodes[index].isBroker = true
        }
        try addQuorum(to: &migration)
        for index in migration.nodes.indices {
            let view = visit(&migration.nodes[index], of: migration.clusterID)
            if let view { migration.add(view) }
        }
        migration.countReplicas()
        try addTopics(to: &migration)
        return migration
    }

    /// Finishes the migration, after which a rollback to Apache Kafka is impossible.
    ///
    /// The caller must check that all nodes run Strom, because Kafka's controller would also report success.
    package func finish(onlyValidating: Bool) throws(ClientError) {
        try client.update(
            [FeatureStep(SupportedFeature.migration.name, from: 1, to: 0)],
            onlyValidating: onlyValidating)
    }

    private func addQuorum(to migration: inout Migration) throws(ClientError) {
        let (first, voters) = try client.quorumWithNodes()
        var progress = try fetches(since: first)
        // Kafka updates a node's last fetch time when it answers a waiting fetch, even if the node has stopped
        // meanwhile. So a second round must confirm that the voters are alive.
        if progress.copies.values.allSatisfy({ $0.isComplete || !$0.isVoter }) {
            progress = try fetches(since: client.quorum())
        }
        for (id, copy) in progress.copies {
            let index = migration.place(of: id)
            migration.nodes[index].copy = copy
        }
        addControllers(voters, to: &migration)
    }

    /// Waits until each node has fetched everything, or counts as silent.
    private func fetches(since first: ClusterOverview.Quorum) throws(ClientError) -> QuorumProgress
    {
        let wait = Wait(limitMs: ClusterOverview.maxSilenceMs) { _ in }
        var progress = QuorumProgress(from: first, to: first)
        while wait.remainingMs > 0, !progress.copies.values.allSatisfy(\.isComplete) {
            Thread.sleep(milliseconds: 200)
            progress = QuorumProgress(from: first, to: try client.quorum())
        }
        return progress
    }

    /// Adds the controllers' addresses; those of controllers without a vote are known only to other controllers.
    private func addControllers(
        _ voters: [DescribeQuorumResponse.Nodes], to migration: inout Migration
    ) {
        let leader = migration.nodes.first(where: \.copy.isLeader)?.id
        guard let listener = voters.first(where: { $0.nodeId == leader })?.listeners.first else {
            return
        }
        let listed =
            migration.nodes.allSatisfy(\.copy.isVoter)
            ? nil : controllers.probe(listener.address)?.cluster()
        let registered = listed?.endpointType == 2 ? listed?.brokers : nil
        for (index, node) in migration.nodes.enumerated() {
            guard
                let address = voters.first(where: { $0.nodeId == node.id })?.listeners.first?
                    .address
                    ?? registered?.first(where: { $0.brokerId == node.id })?.address
            else { continue }
            migration.nodes[index].isController = true
            migration.nodes[index].endpoint = "\(listener.name)://\(address)"
            migration.nodes[index].address = node.address ?? address
        }
    }

    /// Fills in a node from its own responses, because other nodes may still describe the process that it replaced.
    ///
    /// - Returns: the node's metadata, if it is a broker.
    private func visit(_ node: inout MigrationNode, of cluster: String)
        -> MetadataResponse?
    {
        let id = node.id
        guard let address = node.address,
            let probe = (node.isBroker ? client : controllers).probe(
                address, withinMs: Self.probeTimeoutMs),
            let features = probe.features(), probe.cluster()?.clusterId ?? cluster == cluster
        else { return nil }
        node.features = features
        node.hasDiskFault = probe.alerts()?.hasDiskFault ?? false
        if let response = probe.settings(as: id), response.errorCode == 0 {
            node.settings = Self.given(in: response.configs)
            let roles = node.settings?["process.roles"] ?? nil
            if NodeSettingsReview.items(of: roles ?? "").contains("controller") {
                node.isController = true
            }
        }
        guard node.isBroker, let directories = probe.directories(as: id),
            let view = probe.metadata()
        else { return nil }
        node.directories = directories
        if directories.contains(where: { $0.error != .none }) { node.hasDiskFault = true }
        node.isServing = view.brokers.contains { $0.nodeId == id }
        return view
    }

    /// The settings that were set under their own names, and not through a synonym.
    private static func given(in configs: [DescribeConfigsResponse.Results.Configs]) -> [String:
        String?]
    {
        var given: [String: String?] = [:]
        for config in configs {
            let own = config.synonyms.first {
                $0.name == config.name && $0.source != ConfigSource.fallback.rawValue
            }
            if let own { given[config.name] = .some(own.value) }
        }
        return given
    }

    private func addTopics(to migration: inout Migration) throws(ClientError) {
        let seen = Set(migration.partitions.keys.map(\.topic))
        for (name, configs) in try client.configs(nil, ofTopics: Array(seen)) {
            var topic = Migration.Topic()
            for config in configs {
                if config.name == "min.insync.replicas" {
                    topic.minInSync = Int(config.value ?? "") ?? 1
                }
                if config.configSource == ConfigSource.topic.rawValue {
                    topic.overrides[config.name] = config.value
                }
            }
            migration.topics[name] = topic
        }
        let stored = migration.nodes.flatMap(\.directories).flatMap(\.replicas).map(
            \.partition.topic)
        let missing = seen.union(stored).filter { migration.topics[$0] == nil }
        guard !missing.isEmpty else { return }
        // Only a lack of permissions makes a topic hidden. The other missing topics were created or deleted meanwhile.
        for topic in try client.metadata(of: Array(missing)).topics {
            let name = topic.name ?? ""
            let code = ErrorCode(rawValue: topic.errorCode)
            if code == .topicAuthorizationFailed || code == .none && seen.contains(name) {
                migration.hiddenTopics.insert(name)
            }
        }
    }
}
