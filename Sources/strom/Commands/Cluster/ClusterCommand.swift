internal import ArgumentParser

/// `strom cluster`.
struct ClusterCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "cluster",
        abstract: "Show the nodes, their disks and their features; change voters and features.",
        subcommands: [
            ClusterStatus.self, ClusterInfo.self, ClusterQuorum.self, ClusterAddVoter.self,
            ClusterRemoveVoter.self, ClusterRecover.self, ClusterRestore.self,
            ClusterRebalance.self, ClusterDrain.self, ClusterDecommission.self,
            ClusterMaintenance.self,
            ClusterLogDirs.self, ClusterMoveDir.self,
            ClusterApiVersions.self,
            ClusterFeatures.self, ClusterUpgrade.self, ClusterDowngrade.self,
            ClusterUnregister.self,
        ])
}
