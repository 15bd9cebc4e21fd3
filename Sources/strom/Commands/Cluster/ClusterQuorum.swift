internal import ArgumentParser
internal import Encoding
import KafkaClient
import KafkaMessages
import Syscalls

/// `strom cluster quorum`.
struct ClusterQuorum: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "quorum",
        abstract: "Show the nodes that keep the cluster's metadata.",
        discussion: """
            END is the offset after the node's last record, LAG the number of records
            that it is behind the leader, ADDRESS where a voter is reached.

            EXAMPLES
              strom cluster quorum
              strom cluster quorum --json
              strom cluster quorum --bootstrap-controller node1:9093
            """)

    /// The options of `kafka-metadata-quorum describe`.
    @Flag(help: .hidden) var replication = false
    @Flag(help: .hidden) var humanReadable = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        let (quorum, nodes) = try client.quorumWithNodes()
        if KafkaOutput.isWanted, !options.json {
            let output = QuorumOutput(quorum, nodes)
            guard replication else {
                return try Output.print(output.status(cluster: client.cluster().clusterId))
            }
            let now = humanReadable ? Timestamp.now().rawValue : nil
            return try KafkaOutput.print(rows: output.replication(now: now))
        }
        func endpoints(of member: Member) -> [String] {
            nodes.filter { $0.nodeId == member.node && member.role == "voter" }
                .flatMap(\.listeners).map { "\($0.name)://\($0.address)" }
        }
        // Brokers remember observers for minutes, and the leader's own time is the present one.
        let now = quorum.currentVoters.first { $0.replicaId == quorum.leaderId }?.lastFetchTimestamp
        let observers = quorum.observers.filter { observer in
            (now ?? -1) - observer.lastFetchTimestamp <= ClusterOverview.longestSilenceMs
        }
        let members =
            quorum.currentVoters.map { Member($0.replicaId, "voter", end: $0.logEndOffset) }
            + observers.map { Member($0.replicaId, "observer", end: $0.logEndOffset) }
        let end = members.first { $0.node == quorum.leaderId }?.end ?? quorum.highWatermark
        guard !options.json else {
            return try Output.print(
                .object([
                    ("leader", JSON(quorum.leaderId)), ("epoch", JSON(quorum.leaderEpoch)),
                    ("highWatermark", JSON(quorum.highWatermark)),
                    (
                        "members",
                        .array(members.map { $0.json(behind: end, at: endpoints(of: $0)) })
                    ),
                ]))
        }
        var table = Table("NODE", "ROLE", "END", "LAG", "ADDRESS")
        for member in members {
            table.add(
                "\(member.node)", member.node == quorum.leaderId ? "leader" : member.role,
                "\(member.end)", "\(max(0, end - member.end))",
                endpoints(of: member).joined(separator: ",").orDash)
        }
        try Output.print(
            [
                "leader          \(quorum.leaderId)",
                "epoch           \(quorum.leaderEpoch)",
                "high watermark  \(quorum.highWatermark)",
            ] + table.lines)
    }

    /// A node that has a copy of the metadata.
    private struct Member {
        let node: Int32
        let role: String
        let end: Int64

        init(_ node: Int32, _ role: String, end: Int64) {
            self.node = node
            self.role = role
            self.end = end
        }

        func json(behind last: Int64, at endpoints: [String]) -> JSON {
            .object([
                ("node", JSON(node)), ("role", .string(role)), ("end", JSON(end)),
                ("lag", JSON(max(0, last - end))),
                ("endpoints", .array(endpoints.map(JSON.string))),
            ])
        }
    }
}
