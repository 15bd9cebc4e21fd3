import Administration
import Bytes
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Security
import Syscalls

/// Adds and removes the voters of the metadata quorum.
struct VoterChanges {
    let client: KafkaClient
    /// Whether it only checks the nodes.
    var isDryRun: Bool = false

    /// Makes a node a voter; returns false if it is one already.
    func add(_ node: Int32, at endpoint: VoterAddress? = nil) throws -> Bool {
        let (quorum, nodes) = try client.quorumWithNodes()
        let voter = quorum.currentVoters.first { $0.replicaId == node }
        // Only an observer that has fetched in the last 5 seconds counts. Apache Kafka would also give the vote to a
        // directory whose process ended up to an hour ago.
        let oldest = (quorum.currentVoters.map(\.lastFetchTimestamp).max() ?? 0) - 5_000
        let copy = quorum.observers.filter {
            $0.replicaId == node && $0.lastFetchTimestamp >= oldest
        }
        .max { $0.lastFetchTimestamp < $1.lastFetchTimestamp }
        let isObserved = copy.map { copy in
            copy.lastFetchTimestamp > voter?.lastFetchTimestamp ?? -1
        }
        if voter != nil, isObserved != true { return false }
        guard let copy else {
            throw Failure(
                "node \(node) does not run, or is no node of this cluster",
                advice:
                    "Start it with `strom serve --join HOST:PORT`; `strom cluster status` shows "
                    + "all nodes.")
        }
        // A broker may name the address at which this client came as its own, so the leader is asked.
        let leader = KafkaClient.Destination.broker(quorum.leaderId)
        let cluster = try (try? client.cluster(from: leader)) ?? client.cluster()
        guard let place = endpoint ?? Self.address(of: node, beside: nodes, in: cluster, by: client)
        else {
            throw Failure(
                "the address of node \(node) is not known",
                advice: "Name it with --endpoint LISTENER://HOST:PORT.")
        }
        guard !isDryRun else {
            try client.require(onCluster: .alter)
            return true
        }
        var isNew = true
        try VoterFailure.explained(node) { () throws(ClientError) in
            do throws(ClientError) {
                try client.addVoter(
                    MetadataReplica(node: node, directory: copy.replicaDirectoryId),
                    listener: place.listener, at: place.address, cluster: cluster.clusterId)
            } catch {
                // The quorum may have grown by itself since it was described.
                guard case .refused(.duplicateVoter, _, _) = error,
                    try client.quorumWithNodes().0.currentVoters.contains(where: {
                        $0.replicaId == node && $0.replicaDirectoryId == copy.replicaDirectoryId
                    })
                else { throw error }
                isNew = false
            }
        }
        return isNew
    }

    /// Where a node has the listener of the voters; that is another than this client's if controllers have their own.
    private static func address(
        of node: Int32, beside voters: [DescribeQuorumResponse.Nodes],
        in cluster: DescribeClusterResponse, by client: KafkaClient
    ) -> VoterAddress? {
        let isShared = voters.allSatisfy { voter in
            let port = cluster.brokers.first { $0.brokerId == voter.nodeId }?.address.port
            return voter.listeners.contains { $0.port == port }
        }
        let listeners = voters.compactMap(\.listeners.first)
        let listed =
            isShared
            ? cluster : listeners.lazy.compactMap { client.probe($0.address)?.cluster() }.first
        return listed?.brokers.first { $0.brokerId == node }.map {
            VoterAddress(listener: listeners.first?.name ?? "PLAINTEXT", address: $0.address)
        }
    }

    /// Takes a node's vote away; returns false if it has none.
    func remove(_ node: Int32, directory: String? = nil) throws -> Bool {
        let quorum = try client.quorum()
        let cluster = try client.cluster()
        let voters = quorum.currentVoters
        guard let voter = voters.first(where: { $0.replicaId == node }) else {
            let others = cluster.brokers.map(\.brokerId) + quorum.observers.map(\.replicaId)
            guard !others.contains(node) else { return false }
            throw Failure(
                "node \(node) does not vote, and is no node of this cluster",
                advice: "`strom cluster status` shows the voters.")
        }
        guard voters.count > 1 else {
            throw Failure(
                "node \(node) is the only voter, and a cluster needs one",
                advice: "`strom cluster add-voter ID` lets another node vote.")
        }
        let replica = MetadataReplica(node: node, directory: voter.replicaDirectoryId)
        guard replica.hasDirectory else {
            throw Failure(
                "the data directory of voter \(node) is not known",
                advice: VoterFailure.advice(for: .unsupportedVersion, node))
        }
        if let directory, Uuid(directory) != replica.directory {
            throw Failure(
                "node \(node) votes with the data directory \(replica.directory), not \(directory)")
        }
        let remaining = voters.map(\.replicaId).filter { $0 != node }
        let down = cluster.brokers.filter {
            remaining.contains($0.brokerId) && $0.isFenced && client.probe($0.address) == nil
        }
        if let first = down.first?.brokerId, remaining.count - down.count <= remaining.count / 2 {
            throw Failure(
                "without node \(node) too few voters would run, because node \(first) is down",
                advice:
                    "Start node \(first), or remove it first: `strom cluster remove-voter \(first)`."
            )
        }
        guard !isDryRun else {
            try client.require(onCluster: .alter)
            return true
        }
        try VoterFailure.explained(node) { () throws(ClientError) in
            try client.removeVoter(replica, cluster: cluster.clusterId)
        }
        return true
    }
}

/// Errors of the quorum with what to do next.
enum VoterFailure {
    static func explained(_ node: Int32, _ body: () throws(ClientError) -> Void) throws {
        do {
            try body()
        } catch {
            guard case .refused(let code, _, _) = error, let advice = advice(for: code, node)
            else { throw error }
            throw Failure(error.message, advice: advice)
        }
    }

    static func advice(for code: ErrorCode, _ node: Int32) -> String? {
        switch code {
        case .duplicateVoter:
            "It votes with another data directory. Remove that first: `strom cluster remove-voter \(node)`."
        case .voterNotFound:
            "`strom cluster status` shows the voters."
        case .unsupportedVersion:
            "If controller.quorum.voters is set, it names the voters: to replace one, start a node with its "
                + "node.id and address. If it is not set, voters can be changed once there are three nodes."
        case .invalidRequest:
            "If the voters have a listener of their own, name it: `strom cluster add-voter \(node) "
                + "--endpoint LISTENER://HOST:PORT`."
        case .requestTimedOut:
            "`strom cluster status` shows whether nodes are down or behind. Then try again."
        case .notController, .notLeaderOrFollower:
            "Another node is about to lead. Try again."
        default: nil
        }
    }
}
