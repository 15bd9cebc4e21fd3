import Bytes
import KafkaClient
import KafkaMessages

/// The state of a cluster's nodes and partitions, as `strom cluster status` and the HTTP API show it.
///
/// No single request describes a cluster. DescribeCluster lists the brokers, DescribeQuorum shows how far each node has
/// fetched the metadata, Metadata has the partitions, and DescribeNode has a node's own alerts. ``ClusterInspector``
/// collects these responses, and this value merges them without any I/O, so tests can build every failure from plain
/// messages. `+Problems` derives the advice for the operator.
package struct ClusterOverview {
    typealias Quorum = DescribeQuorumResponse.Topics.Partitions

    package let id: String
    /// Nil while nobody leads.
    package let leader: Int32?
    package let epoch: Int32?
    /// By ascending id.
    package let nodes: [ClusterNode]
    /// Partitions without a leader although their brokers run: topic and number.
    let failedPartitions: [String]
    /// Partitions without a leader, with a replica that works but may lack records.
    let strandedPartitions: [String]
    /// Partitions with a replica in sync that cannot reach the leader.
    let stalledPartitions: [String]
    /// Partitions whose brokers were all removed from the cluster.
    let lostPartitions: [String]
    /// Partitions with a replica that is not in sync, although its node shows no problem.
    ///
    /// A replica that a move adds does not count: the partition is as safe as before.
    let underReplicated: [String]
    /// Partitions that are moving to other brokers.
    package let moving: [String]
    /// Users' topics that have one replica only, although there are more brokers.
    let singleTopics: [String]
    let sharedRacks: SharedRacks
    let links: BrokenLinks
    /// All topics that the client may see.
    package let topics: [TopicSummary]
    let writes: WriteAvailability
    /// Each node's response to DescribeNode, by ascending id.
    let alerts: [DescribeNodeResponse]
    /// Nil if the balancer is off or does not answer.
    package internal(set) var balance: BalanceReport?
    /// A broker that reaches the leader, if the one that was asked does not.
    var informedBroker: Int32?
    /// The features that `strom cluster upgrade` would raise.
    var upgradableFeatures: [String] = []
    /// The brokers that clients can use.
    let usableBrokers: Int
    /// Whether the voters are static: `controller.quorum.voters` lists them, and no command can change them.
    package internal(set) var hasNamedVoters = false
    /// Whether the cluster can still go back to Apache Kafka.
    var isMigrating: Bool = false

    /// A node that has asked for no metadata for this long is down; the leader resigns after the same time.
    package static let maxSilenceMs: Int64 = 3000
    /// A node that has lacked metadata records for this long is shown as behind.
    ///
    /// The grace period keeps a node that is only one fetch late from being reported.
    static let maxLagMs: Int64 = 5000

    /// `reached` are the nodes that answered this client; nil if they were not tried.
    init(
        _ cluster: DescribeClusterResponse, _ metadata: MetadataResponse,
        _ quorum: (quorum: Quorum, nodes: [DescribeQuorumResponse.Nodes])?,
        reached: Set<Int32>? = nil, moves: [ListPartitionReassignmentsResponse.Topics] = [],
        minimums: WriteAvailability.Minimums = [:], alerts: [DescribeNodeResponse] = [],
        versions: [Int32: String] = [:]
    ) {
        var nodes: [Int32: ClusterNode] = [:]
        for broker in cluster.brokers {
            var node = ClusterNode(id: broker.brokerId)
            node.address = BootstrapAddress(
                host: broker.host, port: UInt16(clamping: broker.port))
            node.isBroker = true
            node.rack = broker.rack
            if quorum == nil, reached?.contains(broker.brokerId) == true { node.state = .up }
            nodes[broker.brokerId] = node
        }
        let fenced = Set(cluster.brokers.filter(\.isFenced).map(\.brokerId))
        if let quorum {
            for copy in MetadataCopy.all(of: quorum.quorum) {
                copy.describe(&nodes[copy.node, default: ClusterNode(id: copy.node)], fenced)
            }
            for place in quorum.nodes where nodes[place.nodeId]?.address == nil {
                nodes[place.nodeId]?.address = place.listeners.first?.address
            }
            for id in nodes.keys where nodes[id]?.isVoter == nil { nodes[id]?.isVoter = false }
        }
        if let reached {
            // A separate controller may have an address that only nodes can reach.
            for id in reached.union(cluster.brokers.map(\.brokerId)) {
                nodes[id]?.note(isReached: reached.contains(id), isFenced: fenced.contains(id))
            }
        }
        links = BrokenLinks(
            alerts, running: Set(nodes.values.filter { $0.isBroker && $0.state != .down }.map(\.id))
        )
        stalledPartitions = links.stalledPartitions(in: metadata)
        for alert in alerts where alert.hasDiskFault {
            nodes[alert.nodeId]?.hasDiskFault = true
        }
        for (id, version) in versions { nodes[id]?.version = version }
        let newest = alerts.first { $0.nodeId == quorum?.quorum.leaderId } ?? alerts.first
        for (id, mode) in newest?.modes ?? [:] { nodes[id]?.mode = mode }
        self.alerts = alerts.sorted { $0.nodeId < $1.nodeId }
        var adding: [String: [Int32]] = [:]
        for topic in moves {
            for move in topic.partitions {
                adding["\(topic.name):\(move.partitionIndex)"] = move.addingReplicas
            }
        }
        moving = adding.keys.sorted()
        sharedRacks = SharedRacks(metadata, racks: nodes.compactMapValues(\.rack)) { [adding] in
            adding[$0] == nil
        }
        underReplicated = Self.underReplicated(in: metadata, nodes, adding: adding)
        writes = WriteAvailability(metadata, minimums: minimums, adding: adding) { [nodes] id in
            nodes[id].map { $0.state != .down && !$0.isUnheard && !$0.hasDiskFault } ?? false
        }
        var failed: [String] = []
        var lost: [String] = []
        var stranded: [String] = []
        let diskless: Set<Uuid> = Set(newest?.disklessTopics ?? [])
        let running: [Int32] = nodes.values.filter { $0.isBroker && $0.state == .up }.map(\.id)
        for topic in metadata.topics {
            for partition in topic.partitions {
                for id in partition.replicaNodes { nodes[id]?.partitions += 1 }
                // Any other broker can take over, and the alerts of the nodes say why none does.
                guard !diskless.contains(topic.topicId) else {
                    if let sole = running.only { nodes[sole]?.solePartitions += 1 }
                    continue
                }
                // An empty in-sync set means that the partition waits for one of its replicas to return.
                let complete =
                    partition.isrNodes.isEmpty ? partition.replicaNodes : partition.isrNodes
                if let sole = complete.only { nodes[sole]?.solePartitions += 1 }
                let isServed = partition.isrNodes.contains { nodes[$0]?.isAbsent == false }
                for id in complete where !isServed { nodes[id]?.awaitingPartitions += 1 }
                guard partition.leaderId < 0 else { continue }
                let name = "\(topic.name ?? ""):\(partition.partitionIndex)"
                let holders = partition.replicaNodes.compactMap { nodes[$0] }
                if holders.isEmpty {
                    lost.append(name)
                } else if holders.contains(where: { partition.isBehind($0) }) {
                    stranded.append(name)
                } else if holders.allSatisfy({ $0.state == .up }) {
                    failed.append(name)
                }
            }
        }
        let down = quorum == nil ? nodes.values.filter { $0.state != .up }.map(\.id) : []
        topics = metadata.topics.map { TopicSummary($0, down: down) }
        id = cluster.clusterId
        leader = quorum.map(\.quorum.leaderId).flatMap { $0 < 0 ? nil : $0 }
        epoch = quorum.map(\.quorum.leaderEpoch)
        self.nodes = nodes.values.sorted { $0.id < $1.id }
        failedPartitions = failed
        lostPartitions = lost
        strandedPartitions = stranded
        let usableBrokers = cluster.brokers.count { !$0.isFenced }
        self.usableBrokers = usableBrokers
        singleTopics = metadata.topics.filter { topic in
            usableBrokers > 1 && !topic.isInternal && !diskless.contains(topic.topicId)
                && topic.partitions.contains { $0.replicaNodes.count == 1 }
        }.compactMap(\.name).sorted()
    }

    private static func underReplicated(
        in metadata: MetadataResponse, _ nodes: [Int32: ClusterNode], adding: [String: [Int32]]
    ) -> [String] {
        metadata.topics.flatMap { topic in
            topic.partitions.compactMap { partition -> String? in
                let name = "\(topic.name ?? ""):\(partition.partitionIndex)"
                let isLacking = partition.replicaNodes.contains { id in
                    guard !partition.isrNodes.contains(id) else { return false }
                    guard let node = nodes[id] else { return true }
                    return node.state == .up && !adding[name, default: []].contains(id)
                }
                return isLacking && partition.leaderId >= 0 ? name : nil
            }
        }
    }

    package var voters: [ClusterNode] { nodes.filter { $0.isVoter == true } }

    /// The number of voters that must agree.
    package var majority: Int { voters.count / 2 + 1 }

    /// What a restart of the node would mean; nil if the node is down.
    package func restart(of node: ClusterNode) -> RestartForecast? {
        guard node.state != .down else { return nil }
        let others: [Int32] = voters.filter { $0.canVote && $0.id != node.id }.map(\.id)
        let canElect: Bool = others.contains { candidate in
            others.count { !links.isBroken(from: $0, to: candidate) } >= majority
        }
        return RestartForecast(
            keepsMajority: leader != nil && canElect,
            offlinePartitions: node.solePartitions,
            refusingPartitions: writes.dependents[node.id, default: 0], isAlone: nodes.count == 1)
    }
}

/// A copy of the metadata log, as the leader knows it.
private struct MetadataCopy {
    let node: Int32
    let isVoter: Bool
    let isLeader: Bool
    let lag: Int64
    /// How long ago it last asked for records, and had all; nil if the leader does not know.
    let silenceMs: Int64?
    let lagMs: Int64?

    /// All copies, voters first; observers that have stopped fetching are left out.
    static func all(of quorum: ClusterOverview.Quorum) -> [MetadataCopy] {
        let leader = quorum.currentVoters.first { $0.replicaId == quorum.leaderId }
        let now = leader?.lastFetchTimestamp ?? -1
        let end = leader?.logEndOffset ?? quorum.highWatermark
        func copy(
            _ node: Int32, isVoter: Bool, _ offset: Int64, _ fetch: Int64, _ caughtUp: Int64
        ) -> MetadataCopy {
            // Brokers before Kafka 3.4 report no times, not even for the leader.
            MetadataCopy(
                node: node, isVoter: isVoter, isLeader: node == quorum.leaderId,
                lag: max(0, end - max(0, offset)),
                silenceMs: now < 0 ? 0 : fetch < 0 ? nil : now - fetch,
                lagMs: now < 0 ? 0 : caughtUp < 0 ? nil : now - caughtUp)
        }
        let voters = quorum.currentVoters.map {
            copy(
                $0.replicaId, isVoter: true, $0.logEndOffset, $0.lastFetchTimestamp,
                $0.lastCaughtUpTimestamp)
        }
        let observers = quorum.observers.map {
            copy(
                $0.replicaId, isVoter: false, $0.logEndOffset, $0.lastFetchTimestamp,
                $0.lastCaughtUpTimestamp)
        }
        return voters
            + observers.filter { observer in
                let voter = voters.first { $0.node == observer.node }
                return !observer.isSilent && observer.silenceMs ?? .max < voter?.silenceMs ?? .max
            }
    }

    private var isSilent: Bool {
        silenceMs.map { $0 > ClusterOverview.maxSilenceMs } ?? true
    }

    private var isBehind: Bool {
        lag > 0 && (lagMs.map { $0 > ClusterOverview.maxLagMs } ?? true)
    }

    /// Adds to a node what is known of its copy.
    func describe(_ node: inout ClusterNode, _ fenced: Set<Int32>) {
        guard node.isVoter == nil else {
            // The node appears twice: as a voter with its old directory, and as an observer with a new one.
            node.hasNewDirectory = true
            node.state = fenced.contains(node.id) ? .fenced : .up
            return
        }
        node.isVoter = isVoter
        node.isLeader = isLeader
        node.lag = lag
        node.state =
            isSilent ? .down : fenced.contains(node.id) ? .fenced : isBehind ? .behind : .up
    }
}

extension Collection {
    /// The element of a collection that has no other.
    fileprivate var only: Element? { count == 1 ? first : nil }
}

extension MetadataResponse.Topics.Partitions {
    /// Whether a node runs with a working replica that is not in sync.
    fileprivate func isBehind(_ node: ClusterNode) -> Bool {
        node.state == .up && !offlineReplicas.contains(node.id) && !isrNodes.contains(node.id)
    }
}
