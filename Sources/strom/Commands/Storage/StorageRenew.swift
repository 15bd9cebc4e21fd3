internal import ArgumentParser
import Bytes
import ClusterBroker
import LogEngine
import Server
import Syscalls
import Text

/// `strom storage renew`.
struct StorageRenew: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "renew",
        abstract: "Give a data directory that was restored from a backup a new id.",
        discussion: """
            Run it on the stopped node, and then start the node. Its replicas lead only
            after they have caught up with the others. Partitions without another replica
            lead as they are. A voter loses its vote, as with a new disk, so a majority of
            the voters must remain without it. Do not renew the nodes if you restore all
            of them. Only the directories that you name are renewed: --config names all.

            EXAMPLES
              strom storage renew --data-dir /var/lib/strom
              strom storage renew --config server.properties
            """)

    @OptionGroup var options: DirectoryOptions

    func run() throws {
        let paths = try options.paths().sorted()
        // Nothing is changed unless all can be.
        let directories = try paths.map(Self.open)
        var random = SystemRandomNumberGenerator()
        for (path, (properties, _)) in zip(paths, directories) {
            let isRenamed: Bool
            do throws(Errno) {
                isRenamed = try DirectoryRenewal.renew(
                    properties, on: PosixDisk(root: path), as: .random(using: &random))
            } catch {
                throw Failure(.disk(error), path)
            }
            try Output.print([
                isRenamed
                    ? "Renewed \(path): it has a new id."
                    : "Renewed \(path). It keeps its id, because its node is the only voter."
            ])
        }
        withExtendedLifetime(directories) {}
    }

    private static func open(_ path: String) throws -> (MetaProperties, DirectoryLock) {
        let properties = try DirectoryOptions.properties(of: path)
        do throws(DirectoryError) {
            return (properties, try DirectoryLock.take(path))
        } catch {
            throw Failure(error, path)
        }
    }
}
