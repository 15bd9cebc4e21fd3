import Administration
internal import ArgumentParser
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Text

/// `strom cluster add-voter`.
struct ClusterAddVoter: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "add-voter",
        abstract: "Let nodes vote in the quorum that keeps the metadata.",
        discussion: """
            A node must run and have all metadata before it can vote. Use an odd number of
            voters: 3 allow one to fail, 5 allow two. Up to three voters are added by
            themselves if controller.quorum.voters is not set.

            EXAMPLES
              strom cluster add-voter 4 5
              strom cluster add-voter 4 --endpoint CONTROLLER://node4:9093
            """)

    @Argument(help: "The IDs of the nodes. (default: node.id in the file of --command-config)")
    var nodes: [Int32] = []

    @Option(
        help: ArgumentHelp(
            "Where the other voters reach the node, if it is not the address of `strom cluster status`.",
            valueName: "listener://host:port"),
        transform: { try VoterAddress($0) })
    var endpoint: VoterAddress?

    @Flag(help: "Check the nodes, but change nothing.")
    var dryRun = false

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard nodes.count <= 1 || endpoint == nil else {
            throw ValidationError("--endpoint is the address of one node; name only that one.")
        }
    }

    func run() throws {
        let own: Int32? = nodes.isEmpty ? try options.properties().value(of: "node.id") : nil
        let nodes = own.map { [$0] } ?? nodes
        guard !nodes.isEmpty else {
            throw Failure(
                "no node is named",
                advice: "Name its ID, or its properties file with --command-config.",
                exitCode: ExitStatus.usage)
        }
        let client = try options.client()
        var added: [JSON] = []
        try Each.of(nodes) { node in
            let isNew = try add(node, by: client)
            added.append(JSON(node))
            if !options.json {
                let result = !isNew ? "votes already" : dryRun ? "can be added" : "votes now"
                try Output.print(["node \(node): \(result)"])
            }
        } end: {
            if options.json { try Output.print(.array(added)) }
        }
    }

    /// Returns false if the node votes already.
    private func add(_ node: Int32, by client: KafkaClient) throws -> Bool {
        let (quorum, nodes) = try client.quorumWithNodes()
        let voter = quorum.currentVoters.first { $0.replicaId == node }
        // Apache Kafka would give the vote to a directory whose process has ended up to an hour ago.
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
        guard !dryRun else { return true }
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
}

/// Where a voter is reached, as `LISTENER://HOST:PORT`.
struct VoterAddress: Equatable {
    let listener: String
    let address: BootstrapAddress

    init(listener: String, address: BootstrapAddress) {
        self.listener = listener
        self.address = address
    }

    init(_ text: String) throws(InputError) {
        let name = text.prefix { $0 != ":" }
        let rest = text.dropFirst(name.count)
        guard !name.isEmpty, rest.hasPrefix("://"),
            let address = BootstrapAddress(String(rest.dropFirst(3)))
        else {
            throw InputError("write it as LISTENER://HOST:PORT, such as CONTROLLER://node4:9093")
        }
        self.init(listener: String(name), address: address)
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
