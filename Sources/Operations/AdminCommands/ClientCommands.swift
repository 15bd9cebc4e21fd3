package import ArgumentParser
import Commands

/// The commands that need no code of the broker, in the groups from which `strom` composes its command tree.
///
/// These commands are clients of a cluster, or work on the user's own files. They are in a target below the broker, so
/// that a change to the broker does not recompile them. `strom` adds the commands that start a broker or open its
/// data. The order of each list is the order in `--help`.
package enum ClientCommands {
    /// The commands for topics, their records and their clients.
    package static let data: [any ParsableCommand.Type] =
        [Topic.self] + RecordCommands.data + [
            Group.self, Txn.self, Clients.self, Top.self, RecordCommands.profile,
        ]

    /// The commands for settings, and for a cluster in a file.
    package static let settings: [any ParsableCommand.Type] = [
        Config.self, Export.self, Diff.self, Apply.self,
    ]

    /// The commands that control access.
    package static let access: [any ParsableCommand.Type] = [
        AclCommand.self, Quota.self, Cert.self,
    ]

    /// `strom migrate`.
    package static let migrate: any ParsableCommand.Type = Migrate.self

    /// The commands for tables, measurements, tests and bug reports.
    package static let tools: [any ParsableCommand.Type] = [
        LakeCommand.self, RecordCommands.perf, FaultCommand.self, DebugCommand.self,
    ]

    /// The subcommands of `strom cluster` for its state and its voters.
    package static let clusterState: [any ParsableCommand.Type] = [
        ClusterStatus.self, ClusterInfo.self, ClusterQuorum.self, ClusterAddVoter.self,
        ClusterRemoveVoter.self,
    ]

    /// The subcommands of `strom cluster` for its brokers, their disks and their features.
    package static let clusterBrokers: [any ParsableCommand.Type] = [
        ClusterRebalance.self, ClusterDrain.self, ClusterDecommission.self, ClusterMaintenance.self,
        ClusterLogDirs.self, ClusterMoveDir.self, ClusterApiVersions.self, ClusterFeatures.self,
        ClusterUpgrade.self, ClusterDowngrade.self, ClusterUnregister.self,
    ]

    /// The subcommands of `strom user` that work only on a running cluster.
    package static let user: [any ParsableCommand.Type] = [
        UserList.self, UserPassword.self, UserDelete.self,
    ]

    /// The subcommands of `strom tier` that ask brokers instead of the object store.
    package static let tier: [any ParsableCommand.Type] = [TierStatus.self]
}
