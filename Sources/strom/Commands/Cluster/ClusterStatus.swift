internal import ArgumentParser
internal import Encoding
import KafkaClient
import Server

/// `strom cluster status`.
struct ClusterStatus: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show which nodes run, which can be restarted, and what to do about problems.",
        discussion: """
            The leader and the voters keep the metadata; observers only follow it. LAG is
            the number of metadata records that a node lacks. RESTART says what a restart
            of the node would interrupt; "safe" means that all partitions go on taking
            writes with acks=all. Restart one node at a time.

            EXAMPLES
              strom cluster status
              strom cluster status --json
              strom cluster status --check && echo "all is well"
            """)

    @Flag(help: "Exit with code 1 if there is a problem.")
    var check = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let overview = try ClusterSurvey(options).overview()
        let given =
            (options.bootstrap.map { " -b \($0)" } ?? "")
            + (options.propertiesFile.map { " --command-config \($0.text)" } ?? "")
        let problems = overview.problems(options: given)
        let suggestions = overview.suggestions(options: given)
        if options.json {
            try Output.print(json(of: overview, problems, suggestions))
        } else {
            try Output.print(lines(of: overview, problems + suggestions))
        }
        if check, !problems.isEmpty { throw Failure.reported }
    }

    private func lines(of overview: ClusterOverview, _ problems: [ClusterProblem]) -> [String] {
        let voters = overview.voters
        var table = Table("NODE", "ADDRESS", "ROLES", "STATE", "LAG", "PARTITIONS", "RESTART")
        for node in overview.nodes {
            table.add(
                "\(node.id)", node.address?.description ?? "-", node.roles.orDash,
                node.state.rawValue, node.lag.map(String.init) ?? "-", "\(node.partitions)",
                overview.restart(of: node)?.text ?? "-")
        }
        let leader = overview.leader.map { "\($0) in epoch \(overview.epoch ?? 0)" }
        let votes = "\(voters.count { $0.canVote }) up, \(overview.majority) needed"
        return [
            "cluster  \(overview.id)", "leader   \(leader ?? "none")",
            "voters   \(voters.isEmpty ? "unknown" : "\(voters.count): \(votes)")",
        ] + table.lines + problems.flatMap { [""] + $0.lines }
    }

    private func json(
        of overview: ClusterOverview, _ problems: [ClusterProblem], _ suggestions: [ClusterProblem]
    ) -> JSON {
        .object([
            ("cluster", .string(overview.id)),
            ("leader", overview.leader.map { JSON($0) } ?? .null),
            ("epoch", overview.epoch.map { JSON($0) } ?? .null),
            ("nodes", .array(overview.nodes.map { json(of: $0, in: overview) })),
            ("problems", .array(problems.map(\.json))),
            ("suggestions", .array(suggestions.map(\.json))),
        ])
    }

    private func json(of node: ClusterNode, in overview: ClusterOverview) -> JSON {
        let restart = overview.restart(of: node)
        return .object([
            ("node", JSON(node.id)), ("host", JSON(node.address?.host)),
            ("port", node.address.map { JSON($0.port) } ?? .null),
            ("leader", .bool(node.isLeader)),
            ("voter", node.isVoter.map { .bool($0) } ?? .null), ("broker", .bool(node.isBroker)),
            ("state", .string(node.state.rawValue)), ("lag", node.lag.map { JSON($0) } ?? .null),
            ("partitions", JSON(node.partitions)),
            ("restart", restart?.json ?? .null), ("safeToRestart", .bool(restart?.isSafe ?? false)),
            ("neededForWrites", JSON(restart?.refusingPartitions ?? 0)),
        ])
    }
}
