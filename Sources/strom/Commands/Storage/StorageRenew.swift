internal import ArgumentParser
import Bytes
import Cluster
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
            lead as they are. A voter loses its vote, as with a new disk, so a majority of
            the voters must remain without it. Do not renew the nodes if you restore all
            of them.

            EXAMPLES
              strom storage renew --data-dir /var/lib/strom
              strom storage renew --config server.properties
            """)

    @Option(
        name: [.short, .long],
        help: ArgumentHelp(
            "The properties file of the broker; all its data directories are renewed.",
            valueName: "file"),
        completion: .file())
    var config: String?

    @Option(
        help: ArgumentHelp("The data directory of the broker.", valueName: "path"),
        completion: .directory)
    var dataDir: String?

    @Option(
        name: .customLong("default"),
        help: ArgumentHelp("A default of the broker.", valueName: "key=value", visibility: .hidden))
    var defaults: [KeyValue] = []

    func run() throws {
        var options = ServeOptions()
        options.configFile = config
        options.dataDirectory = dataDir
        options.defaults = defaults
        let names = try Startup.dataDirectories(options.sources)
        let paths = Set(names.map { FileSystem.absolutePath($0) }).sorted()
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
        guard let properties = NodeIdentity.properties(in: path) else {
            throw Failure(
                "\(path) is not the data directory of a node",
                advice: "Name the directory of log.dirs, which has the file meta.properties.")
        }
        do throws(DirectoryError) {
            return (properties, try DirectoryLock.take(path))
        } catch {
            throw Failure(error, path)
        }
    }
}
