import ArgumentParser

@testable import AdminCommands
@testable import Commands

/// The command tree of `strom` without the commands that need a broker's code.
struct Root: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "strom",
        subcommands: ClientCommands.data + [Cluster.self] + ClientCommands.settings
            + ClientCommands.access + [ClientCommands.migrate] + ClientCommands.tools)

    struct Cluster: ParsableCommand {
        static let configuration = CommandConfiguration(
            subcommands: ClientCommands.clusterState + ClientCommands.clusterBrokers)
    }
}
