package import KafkaClient
import KafkaMessages

/// Collects the responses from which a ``ClusterOverview`` is built.
///
/// It probes each node directly, because the leader's view can be seconds old. It also works while the quorum has no
/// leader: the overview then lacks what only the leader knows.
package struct ClusterInspector {
    private typealias Quorum = (
        quorum: ClusterOverview.Quorum, nodes: [DescribeQuorumResponse.Nodes]
    )

    private let client: KafkaClient
    /// The client for requests to the quorum's leader; it has a short timeout, because there may be no leader.
    private let leader: KafkaClient
    private let notify: (String) -> Void

    /// How long the leader is waited for; an election takes less.
    package static let maxElectionWaitMs: Int64 = 5000

    /// Creates an inspector; `notify` receives the nodes' own alerts if the cluster cannot be described.
    package init(
        by client: KafkaClient, leader: KafkaClient? = nil,
        notify: @escaping (String) -> Void = { _ in }
    ) {
        self.client = client
        self.leader = leader ?? client
        self.notify = notify
    }

    /// The present state of the cluster; settings are read only for topics that `showsSettings` accepts.
    package func overview(showsSettings: (String) -> Bool = { _ in true }) throws -> ClusterOverview
    {
        let cluster = try client.cluster()
        let metadata = try metadata()
        let minimums = try client.minInSyncReplicas(
            of: metadata.topics.compactMap(\.name).filter(showsSettings))
        var probes = ProbeResults()
        for broker in cluster.brokers {
            probes.add(broker.brokerId, probe(broker.address, in: cluster))
        }
        let quorum = try quorum()
        for voter in quorum?.nodes ?? []
        where !cluster.brokers.contains(where: { $0.brokerId == voter.nodeId }) {
            probes.add(
                voter.nodeId, voter.listeners.first.flatMap { probe($0.address, in: cluster) })
        }
        var overview = ClusterOverview(
            cluster, metadata, quorum, reached: probes.reached,
            moves: quorum == nil ? [] : moves() ?? [], minimums: minimums,
            alerts: probes.alerts, versions: probes.versions)
        if quorum != nil { try addFeatures(to: &overview) }
        if quorum != nil { overview.balance = balance() }
        if quorum == nil { overview.informedBroker = informedBroker(of: cluster, among: probes) }
        return overview
    }

    /// A broker that reaches a leader, although the one that has described the cluster does not.
    ///
    /// Without a leader each question waits for its timeout, so only a broker with other metadata is asked.
    private func informedBroker(of cluster: DescribeClusterResponse, among probes: ProbeResults)
        -> Int32?
    {
        func fenced(in cluster: DescribeClusterResponse) -> Set<Int32> {
            Set(cluster.brokers.filter(\.isFenced).map(\.brokerId))
        }
        let request: DescribeQuorumRequest = .init(topics: [
            .init(topicName: "__cluster_metadata", partitions: [.init()])
        ])
        return cluster.brokers.first { broker in
            guard probes.reached.contains(broker.brokerId),
                let node = probe(broker.address, in: cluster), let own = node.cluster(),
                fenced(in: own) != fenced(in: cluster)
            else { return false }
            return (try? node.ask(request))?.topics.first?.partitions.first?.errorCode == 0
        }?.brokerId
    }

    /// Whether an overview may leave out topics, because the user may not describe them.
    package var mayMissTopics: Bool { (try? client.mayHideTopics()) ?? false }

    /// The metadata of all topics; on failure, the bootstrap nodes' alerts are reported as the likely cause.
    private func metadata() throws -> MetadataResponse {
        do {
            return try client.metadata(of: nil)
        } catch {
            for problem in client.alertsOfBootstrapNodes().flatMap(\.problems) {
                notify("\(problem.sentence). \(problem.advice)")
            }
            throw error
        }
    }

    /// The responses of the nodes that could be reached and belong to this cluster.
    private struct ProbeResults {
        var reached: Set<Int32> = []
        var alerts: [DescribeNodeResponse] = []
        var versions: [Int32: String] = [:]

        mutating func add(_ id: Int32, _ node: NodeProbe?) {
            guard let node else { return }
            let response: DescribeNodeResponse? = node.alerts()
            // Another node may have taken over the address of one that is gone.
            guard response?.nodeId ?? id == id else { return }
            reached.insert(id)
            versions[id] = node.impliedVersion
            guard let response else { return }
            alerts.append(response)
            if !response.version.isEmpty { versions[id] = response.version }
        }
    }

    private func probe(_ address: BootstrapAddress, in cluster: DescribeClusterResponse)
        -> NodeProbe?
    {
        guard let node = client.probe(address) else { return nil }
        return node.cluster()?.clusterId ?? cluster.clusterId == cluster.clusterId ? node : nil
    }

    /// Describes the metadata quorum; nil if it has no leader within ``maxElectionWaitMs``.
    private func quorum() throws -> Quorum? {
        do {
            return try leader.retrying(atMostMs: Self.maxElectionWaitMs) { () throws(ClientError) in
                try leader.quorumWithNodes()
            }
        } catch {
            guard error.isRetriable else { throw error }
            return nil
        }
    }

    private func moves() -> [ListPartitionReassignmentsResponse.Topics]? {
        try? leader.retrying(atMostMs: Self.maxElectionWaitMs) { () throws(ClientError) in
            try leader.reassignments()
        }
    }

    private func balance() -> BalanceReport? {
        try? leader.retrying(atMostMs: Self.maxElectionWaitMs) { () throws(ClientError) in
            try BalanceReport(by: leader)
        }
    }

    private func addFeatures(to overview: inout ClusterOverview) throws {
        let features = try client.features()
        overview.hasNamedVoters = features.contains {
            $0.name == ClusterFeature.kraftVersion && $0.finalized == 0
        }
        overview.isMigrating = features.showOpenMigration
        overview.upgradableFeatures = features.filter { $0.upgrade != nil }.map(\.name)
    }
}
