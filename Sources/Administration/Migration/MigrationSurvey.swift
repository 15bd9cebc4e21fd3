import ClusterMetadata
import Configuration
package import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Asks a cluster and each of its nodes how far a migration is.
package struct MigrationSurvey {
    package let client: KafkaClient
    /// Has the login and the certificates for the controllers' listener.
    private let controllers: KafkaClient

    /// How long a node may take for an answer, which can have all partitions.
    private static let longestAnswerMs: Int32 = 5000

    package init(by client: KafkaClient, controllers: KafkaClient) {
        self.client = client
        self.controllers = controllers
    }

    /// The cluster as it is now; it waits some seconds at most for each node's next fetches of metadata.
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

    /// Closes the way back; all nodes must run Strom, since Kafka's controller would report success too.
    package func finish(onlyValidating: Bool) throws(ClientError) {
        try client.update(
            [FeatureStep(SupportedFeature.migration.name, from: 1, to: 0)],
            onlyValidating: onlyValidating)
    }

    private func addQuorum(to migration: inout Migration) throws(ClientError) {
        let (first, voters) = try client.quorumWithNodes()
        var progress = try fetches(since: first)
        // Kafka counts a waiting fetch again when it answers it, even if its sender has ended meanwhile.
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
        let wait = Wait(limitMs: ClusterOverview.longestSilenceMs) { _ in }
        var progress = QuorumProgress(from: first, to: first)
        while wait.remainingMs > 0, !progress.copies.values.allSatisfy(\.isComplete) {
            Thread.sleep(milliseconds: 200)
            progress = QuorumProgress(from: first, to: try client.quorum())
        }
        return progress
    }

    /// Only controllers know the addresses of those among them that do not vote.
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

    /// Asks the node itself, since the others may still describe its predecessor; returns a broker's view.
    private func visit(_ node: inout MigrationNode, of cluster: String)
        -> MetadataResponse?
    {
        let id = node.id
        guard let address = node.address,
            let probe = (node.isBroker ? client : controllers).probe(
                address, withinMs: Self.longestAnswerMs),
            let features = probe.features(), probe.cluster()?.clusterId ?? cluster == cluster
        else { return nil }
        node.features = features
        node.hasDiskFault = probe.alerts()?.hasDiskFault ?? false
        if let told = probe.settings(as: id), told.errorCode == 0 {
            node.settings = Self.given(in: told.configs)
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
        // Others have been created or deleted meanwhile.
        for topic in try client.metadata(of: Array(missing)).topics {
            let (name, code) = (topic.name ?? "", ErrorCode(rawValue: topic.errorCode))
            if code == .topicAuthorizationFailed || code == .none && seen.contains(name) {
                migration.hiddenTopics.insert(name)
            }
        }
    }
}
