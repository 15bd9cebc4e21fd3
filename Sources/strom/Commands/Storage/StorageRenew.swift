internal import ArgumentParser
import Bytes
import ClusterBroker
import Commands
import LogEngine
import Server
import Syscalls

/// `strom storage renew`.
struct StorageRenew: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "renew",
        abstract: "Give a data directory that was restored from a backup a new id.",
        discussion: """
            Run it on the stopped node, and then start the node. Its replicas lead only
            after they have caught up with the others. Partitions without another replica
            lead as they are, and count a loss. A voter loses its vote, as with a new disk,
            so a majority of the voters must remain without it. If you restore all nodes,
            use `restored` instead. Only the directories that you name are renewed:
            --config names all.

            EXAMPLES
              strom storage renew --data-dir /var/lib/strom
              strom storage renew --config server.properties
            """)

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: DirectoryOptions

    func run() throws {
        var random = SystemRandomNumberGenerator()
        try options.changeStopped(dryRun, "renewed") { path, properties throws(Errno) in
            let isRenamed = try DirectoryRenewal.renew(
                properties, on: PosixDisk(root: path), as: .random(using: &random))
            return isRenamed
                ? "Renewed \(path): it has a new id."
                : "Renewed \(path). It keeps its id, because its node is the only voter."
        }
    }
}

extension DirectoryOptions {
    /// Changes each directory of a node that does not run, and prints the line that `change` returns.
    func changeStopped(
        _ dryRun: DryRun, _ participle: String,
        _ change: (String, MetaProperties) throws(Errno) -> String
    ) throws {
        let paths = try paths().sorted()
        // All directories are locked before any is changed.
        let directories = try paths.map(Self.lock)
        for (path, (properties, _)) in zip(paths, directories) {
            let line: String
            do throws(Errno) {
                line =
                    try dryRun.isOn
                    ? "\(path) \(dryRun.words(participle))." : change(path, properties)
            } catch {
                throw Failure(.disk(error), path)
            }
            try Output.print([line])
        }
        withExtendedLifetime(directories) {}
    }

    private static func lock(_ path: String) throws -> (MetaProperties, DirectoryLock) {
        let properties = try properties(of: path)
        do throws(DirectoryError) {
            return (properties, try DirectoryLock.take(path))
        } catch {
            throw Failure(error, path)
        }
    }
}
