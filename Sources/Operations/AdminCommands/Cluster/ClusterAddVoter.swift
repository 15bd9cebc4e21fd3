internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls
import UserInput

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

    @OptionGroup var dryRun: DryRun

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
        let voters = VoterChanges(client: try options.client(), isDryRun: dryRun.isOn)
        var added: [JSON] = []
        try Each.of(nodes) { node in
            let isNew = try voters.add(node, at: endpoint)
            added.append(JSON(node))
            if !options.json {
                let result = !isNew ? "votes already" : dryRun.isOn ? "can be added" : "votes now"
                try Output.print(["node \(node): \(result)"])
            }
        } end: {
            if options.json { try Output.print(.array(added)) }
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
