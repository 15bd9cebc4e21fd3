import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Syscalls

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

    @Flag(help: "Exit with code 1 if there is a problem, or if topics are hidden from the user.")
    var check = false

    @Flag(help: "Show the versions of the nodes even if they are the same.")
    var versions: Bool = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let inspector: ClusterInspector = try ClusterInspector(options)
        let overview = try inspector.overview()
        let mayMissTopics: Bool = inspector.mayMissTopics
        if mayMissTopics {
            Notice.print(
                "warning: this leaves out the topics that you may not describe; a restart may not be safe for them"
            )
        }
        let given = options.repeated
        let problems = overview.problems(options: given)
        let suggestions = overview.suggestions(options: given)
        if options.json {
            try Output.print(
                overview.json(problems: problems.map(\.json), suggestions: suggestions.map(\.json)))
        } else {
            try Output.print(
                Self.lines(of: overview, problems + suggestions, showsVersions: versions))
        }
        if check, mayMissTopics || !problems.isEmpty { throw Failure.reported }
    }

    static func lines(
        of overview: ClusterOverview, _ problems: [ClusterProblem], showsVersions: Bool
    ) -> [String] {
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
        let balance: [String] = overview.balance.map { ["balance  \($0.sentence)"] } ?? []
        let isMixed = Set(overview.nodes.compactMap { $0.version }).count > 1
        var notes: [String] = showsVersions || isMixed ? ["", "version  \(overview.versions)"] : []
        notes += SuggestedCommands.completed(problems.flatMap { [""] + $0.lines })
        return [
            "cluster  \(overview.id)", "leader   \(leader ?? "none")",
            "voters   \(voters.isEmpty ? "unknown" : "\(voters.count): \(votes)")",
        ] + balance + table.lines + notes
    }
}

extension ClusterInspector {
    /// Creates an inspector that prints a notice while it waits for a quorum leader.
    init(_ options: ClientOptions) throws {
        let client = try options.client()
        let leader = try options.client(maxTimeoutMs: Self.maxElectionWaitMs)
        leader.whileWaiting = { _ in Notice.print("waiting for a node to lead") }
        self.init(by: client, leader: leader) { Notice.print($0) }
    }
}
