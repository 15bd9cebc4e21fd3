internal import ArgumentParser
import Commands
internal import Encoding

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

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let voters = VoterChanges(client: try options.client(), isDryRun: dryRun.isOn)
        var removed: [JSON] = []
        try Each.of(nodes) { node in
            let hasVoted = try voters.remove(node, directory: directory)
            if hasVoted { removed.append(JSON(node)) }
            if !options.json {
                let result =
                    !hasVoted ? "does not vote" : dryRun.isOn ? "can be removed" : "votes no more"
                try Output.print(["node \(node): \(result)"])
            }
        } end: {
            if options.json { try Output.print(.array(removed)) }
        }
    }
}
