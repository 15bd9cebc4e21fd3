import Administration
internal import ArgumentParser
import Commands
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
        let report = QuorumReport(quorum, nodes)
        guard !options.json else { return try Output.print(report.json) }
        var table = Table("NODE", "ROLE", "END", "LAG", "ADDRESS")
        for member in report.members {
            table.add(
                "\(member.node)", member.node == quorum.leaderId ? "leader" : member.role,
                "\(member.end)", "\(member.lag)",
                member.endpoints.joined(separator: ",").orDash)
        }
        try Output.print(
            [
                "leader          \(quorum.leaderId)",
                "epoch           \(quorum.leaderEpoch)",
                "high watermark  \(quorum.highWatermark)",
            ] + table.lines)
    }

}
