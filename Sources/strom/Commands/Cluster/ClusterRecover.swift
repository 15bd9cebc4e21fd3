import Administration
internal import ArgumentParser
import ClusterBroker
import ClusterMetadata
import Commands
import Configuration
import KafkaClient
import LogEngine
import Server
import Syscalls
import Telemetry

/// `strom cluster recover`.
struct ClusterRecover: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "recover",
        abstract: "Start a cluster again from one node after most voters are lost for good.",
        discussion: """
            Without a majority of the voters, a cluster cannot change its metadata. If their
            disks are lost, stop the remaining node that has the newest metadata and run
            this command on its data directory. It says what may be missing, and asks
            before it makes the node the only voter.

            EXAMPLES
              strom cluster recover --data-dir /var/lib/strom
              strom cluster recover --config server.properties --yes
            """)

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: DirectoryOptions

    @Flag(help: "Do not ask.")
    var yes = false

    func validate() throws {
        guard options.dataDir == nil, options.config == nil else { return }
        throw ValidationError("Name the stopped node with --data-dir or --config.")
    }

    func run() throws {
        let path = try options.pathOfMetadata()
        let nodeID = try DirectoryOptions.properties(of: path).nodeID
        let disk = PosixDisk(root: path)
        var random = SystemRandomNumberGenerator()
        var files = Replacements(on: disk)
        let (lock, directory) = try using(path) { () throws(DirectoryError) in
            (
                try DirectoryLock.take(path),
                try LogDirectory(
                    on: disk, nodeID: nodeID, clusterID: nil, random: &random, adding: &files)
            )
        }
        let properties = directory.properties
        var configuration = BrokerConfiguration()
        configuration.nodeID = properties.nodeID
        let recovery = try recovering { () throws(ClusterError) in
            try QuorumRecovery(
                BrokerEnvironment(
                    disk: disk, clusterID: properties.clusterID,
                    directoryID: properties.directoryID, wasStoppedClean: false, endpoints: []),
                configuration, now: .now())
        }
        try checkLeaders(recovery)
        try Output.print(lines(recovery, properties))
        guard !dryRun.isOn else { return }
        try confirm()
        // Removing the marker of a clean stop makes the next start check all logs.
        try using(path) { () throws(DirectoryError) in try directory.begin() }
        do throws(Errno) {
            try LostVoters.store(recovery.lostVoters, in: path)
        } catch {
            throw Failure("cannot write to \(path): \(error)")
        }
        try recovering { () throws(ClusterError) in try recovery.run(now: .now()) }
        try Output.print(["", "node \(properties.nodeID) is the only voter now: start it"])
        withExtendedLifetime(lock) {}
    }

    /// Throws if another node knows a quorum leader, because the cluster then needs no recovery.
    private func checkLeaders(_ recovery: QuorumRecovery) throws {
        for address in recovery.otherNodes() {
            guard let leader = QuorumDiscovery.leader(at: address) else { continue }
            throw Failure(
                "the cluster has a majority: node \(leader) leads, says \(address)",
                advice: "Start this node. `strom cluster status` shows what to do about others.")
        }
    }

    private func lines(_ recovery: QuorumRecovery, _ properties: MetaProperties) -> [String] {
        let voters = recovery.voters.map { "\($0)" }.joined(separator: ", ")
        var lines = [
            "cluster   \(properties.clusterID)",
            "node      \(properties.nodeID), which becomes the only voter",
            "voters    \(voters.isEmpty ? "the first node, or those of controller.quorum.voters," : voters) until now",
            "metadata  \(Count.of(recovery.topicCount, "topic")); the last change was at "
                + "\(recovery.lastChange?.iso8601 ?? "an unknown time")",
            "", "What may be missing:",
            "  changes of topics and settings that only other nodes have",
        ]
        lines += Self.loss(recovery.partitionsElsewhere, "without a replica on this node")
        lines += Self.loss(recovery.partitionsBehind, "whose newest records only other nodes have")
        lines += ["", "Never start the lost voters with their old data again."]
        if recovery.isOnlyBroker {
            lines += [
                "Node \(properties.nodeID) is only a broker, and would take the place of the controllers.",
                "To keep them, copy its __cluster_metadata-0 over that of one controller, and recover that one.",
            ]
        }
        if voters.isEmpty {
            lines.append(
                "If controller.quorum.voters is set, replace it by controller.quorum.bootstrap.servers on all nodes."
            )
        }
        if !recovery.partitionsBehind.isEmpty {
            lines.append(
                "Partitions that lack records get a leader only by `strom topic elect TOPIC --unclean`."
            )
        }
        return lines
    }

    private static func loss(_ partitions: [String], _ kind: String) -> [String] {
        guard !partitions.isEmpty else { return [] }
        let names = partitions.prefix(5).joined(separator: " ")
        return [
            "  \(Count.of(partitions.count, "partition")) \(kind): \(names)"
                + (partitions.count > 5 ? " ..." : "")
        ]
    }

    private func confirm() throws {
        guard !yes else { return }
        try Output.print(["", "Type yes to continue:"])
        try Confirmation.read()
    }

    private func recovering<Result>(
        _ body: () throws(ClusterError) -> Result
    ) throws(Failure) -> Result {
        do {
            return try body()
        } catch {
            throw Failure("the metadata cannot be recovered: \(error.message)")
        }
    }

    private func using<Result>(
        _ path: String, _ body: () throws(DirectoryError) -> Result
    ) throws(Failure) -> Result {
        do {
            return try body()
        } catch {
            throw Failure(error, path)
        }
    }
}
