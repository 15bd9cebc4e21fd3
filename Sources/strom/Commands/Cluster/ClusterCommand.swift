import AdminCommands
internal import ArgumentParser

/// `strom cluster`.
struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Show the nodes, their disks and their features; change voters and features.",
        subcommands: ClientCommands.clusterState + [ClusterRecover.self, ClusterRestore.self]
            + ClientCommands.clusterBrokers)
}
