internal import ArgumentParser
import Bytes
internal import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Text

/// `strom cluster remove-voter`.
struct ClusterRemoveVoter: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove-voter",
        abstract: "Let nodes vote no more in the quorum that keeps the metadata.",
        discussion: """
            This is for a node that is lost for good, and for a smaller quorum. The node
            keeps its partitions. After the removal of a running node, the quorum grows by
            itself no more until `strom cluster add-voter` has made it three voters again.
            A node of the cluster that does not vote is no error.

            EXAMPLES
              strom cluster remove-voter 3
              strom cluster remove-voter 4 5 --json
            """)

    @Argument(help: "The IDs of the nodes.")
    var nodes: [Int32]

    @Option(
        help: ArgumentHelp("Refuse if the node votes with another data directory.", valueName: "id")
    )
    var directory: String?

    @Flag(help: "Check the nodes, but change nothing.")
    var dryRun = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var removed: [JSON] = []
        try Each.of(nodes) { node in
            let hasVoted = try remove(node, by: client)
            if hasVoted { removed.append(JSON(node)) }
            if !options.json {
                let result =
                    !hasVoted ? "does not vote" : dryRun ? "can be removed" : "votes no more"
                try Output.print(["node \(node): \(result)"])
            }
        } end: {
            if options.json { try Output.print(.array(removed)) }
        }
    }

    /// Returns false if the node has no vote.
    private func remove(_ node: Int32, by client: KafkaClient) throws -> Bool {
        let (quorum, cluster) = (try client.quorum(), try client.cluster())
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
        guard !dryRun else { return true }
        try VoterFailure.explained(node) { () throws(ClientError) in
            try client.removeVoter(replica, cluster: cluster.clusterId)
        }
        return true
    }
}
