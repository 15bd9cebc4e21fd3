import ClusterMetadata
package import KafkaClient
import KafkaMessages

/// Asks a cluster and each of its nodes for what `strom cluster status` shows.
package struct ClusterSurvey {
    private typealias Quorum = (
        quorum: ClusterOverview.Quorum, nodes: [DescribeQuorumResponse.Nodes]
    )

    private let client: KafkaClient
    /// For what only the leader knows: it gives up soon, because there may be none.
    private let leader: KafkaClient
    private let tell: (String) -> Void

    /// How long the leader is waited for; an election takes less.
    package static let longestElectionMs: Int64 = 5000

    /// `tell` gets what the nodes say of themselves if the cluster cannot be described.
    package init(
        by client: KafkaClient, leader: KafkaClient? = nil,
        tell: @escaping (String) -> Void = { _ in }
    ) {
        self.client = client
        self.leader = leader ?? client
        self.tell = tell
    }

    /// The cluster as it is now; it asks only for the settings of topics for which `showsSettings` holds.
    package func overview(showsSettings: (String) -> Bool = { _ in true }) throws -> ClusterOverview
    {
        let cluster = try client.cluster()
        let metadata = try metadata()
        let minimums = try client.minInSyncReplicas(
            of: metadata.topics.compactMap(\.name).filter(showsSettings))
        var visits = Visits()
        for broker in cluster.brokers {
            visits.add(broker.brokerId, probe(broker.address, in: cluster))
        }
        let quorum = try quorum()
        for voter in quorum?.nodes ?? []
        where !cluster.brokers.contains(where: { $0.brokerId == voter.nodeId }) {
            visits.add(
                voter.nodeId, voter.listeners.first.flatMap { probe($0.address, in: cluster) })
        }
        var overview = ClusterOverview(
            cluster, metadata, quorum, reached: visits.reached,
            moves: quorum == nil ? [] : moves() ?? [], minimums: minimums,
            alerts: visits.alerts, versions: visits.versions)
        if quorum != nil { try addFeatures(to: &overview) }
        if quorum != nil { overview.balance = balance() }
        return overview
    }

    /// All topics; a node that cannot tell them, because it does not take part, says why.
    private func metadata() throws -> MetadataResponse {
        do {
            return try client.metadata(of: nil)
        } catch {
            for problem in client.alertsOfBootstrapNodes().flatMap(\.problems) {
                tell("\(problem.sentence). \(problem.advice)")
            }
            throw error
        }
    }

    /// What the nodes have said that answer and do not name another cluster.
    private struct Visits {
        var reached: Set<Int32> = []
        var alerts: [DescribeNodeResponse] = []
        var versions: [Int32: String] = [:]

        mutating func add(_ id: Int32, _ node: NodeProbe?) {
            guard let node else { return }
            reached.insert(id)
            versions[id] = node.impliedVersion
            guard let told = node.alerts() else { return }
            alerts.append(told)
            if !told.version.isEmpty { versions[id] = told.version }
        }
    }

    private func probe(_ address: BootstrapAddress, in cluster: DescribeClusterResponse)
        -> NodeProbe?
    {
        guard let node = client.probe(address) else { return nil }
        return node.cluster()?.clusterId ?? cluster.clusterId == cluster.clusterId ? node : nil
    }

    /// Nil while nobody leads.
    private func quorum() throws -> Quorum? {
        do {
            return try leader.retrying(atMostMs: Self.longestElectionMs) { () throws(ClientError) in
                try leader.quorumWithNodes()
            }
        } catch {
            guard error.isPassing else { throw error }
            return nil
        }
    }

    private func moves() -> [ListPartitionReassignmentsResponse.Topics]? {
        try? leader.retrying(atMostMs: Self.longestElectionMs) { () throws(ClientError) in
            try leader.reassignments()
        }
    }

    private func balance() -> BalanceReport? {
        try? leader.retrying(atMostMs: Self.longestElectionMs) { () throws(ClientError) in
            try BalanceReport(by: leader)
        }
    }

    private func addFeatures(to overview: inout ClusterOverview) throws {
        let features = try client.features()
        overview.hasNamedVoters = features.contains {
            $0.name == ClusterFeature.kraftVersion && $0.finalized == 0
        }
        overview.isMigrating = features.showOpenMigration
        overview.upgradableFeatures = features.filter(\.followsUpgrades)
            .filter { $0.finalized < $0.highest }.map(\.name)
    }
}
