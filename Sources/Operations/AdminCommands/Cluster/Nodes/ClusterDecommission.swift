import Administration
internal import ArgumentParser
import Commands
internal import Encoding

/// `strom cluster decommission`.
struct ClusterDecommission: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "decommission",
        abstract: "Empty nodes, and remove them from the cluster for good.",
        discussion: """
            The nodes get no new partitions, and theirs move to other brokers. Other nodes
            get their votes. Then they are unregistered, and those that run stop by
            themselves. The command always waits; if it is interrupted, repeat it.

            EXAMPLES
              strom cluster decommission 4 5 --dry-run
              strom cluster decommission 4 5 --throttle 50MB
              strom cluster decommission 4 5 --cancel
            """)

    @Argument(help: "The IDs of the nodes.")
    var nodes: [Int32]

    @OptionGroup var dryRun: DryRun

    @Flag(help: "Keep the nodes, and cancel their moves. What has moved stays where it is.")
    var cancel: Bool = false

    @OptionGroup var moves: MoveOptions

    @OptionGroup var options: ClientOptions

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let all = Set(nodes).sorted()
        var moves = moves
        moves.wait = true
        let decommission = try Decommission(all, by: try options.client(), moves: moves) {
            if !options.json { try Output.print([$0]) }
        }
        if dryRun.isOn, cancel {
            return try options.json
                ? Output.print(JSON(ids: decommission.nodes))
                : Output.print(
                    decommission.nodes.map {
                        "node \($0): its decommissioning \(dryRun.words("cancelled"))"
                    })
        }
        if dryRun.isOn {
            let plan = try decommission.nodes.isEmpty ? nil : decommission.check()
            guard !options.json else { return try Output.print(plan?.json ?? .array([])) }
            guard let plan else { return }
            return try Output.print(
                (plan.steps.isEmpty ? ["no partition has to move"] : plan.lines) + ["can be done"])
        }
        try cancel ? decommission.cancel() : decommission.run()
        if options.json {
            try Output.print(.array((cancel ? decommission.nodes : all).map { JSON($0) }))
        }
    }
}
