import Configuration
package import LogEngine
import Syscalls

/// An open data directory, locked so that no other broker can use it.
///
/// Opening checks the node id and cluster id in `meta.properties`, or prepares that file for a new directory.
package struct DataDirectory {
    /// The path as the settings have it.
    let name: String
    /// The path from the root of the file system.
    package let path: String
    let disk: any Disk
    let log: LogDirectory
    /// Files that startup has written under temporary names and not yet renamed into place.
    var files: Replacements
    private let lock: AnyObject

    /// Creates the directory if it does not exist, unless the settings require that it has data.
    ///
    /// If `cluster` is given, a new directory gets that cluster id, and an existing directory must already have it.
    init(
        _ name: String, _ startup: Startup, of cluster: String? = nil
    ) throws(DirectoryFailure) {
        let configuration = startup.configuration
        self.name = name
        path = FileSystem.absolutePath(name)
        if !startup.host.exists("\(path)/\(MetaProperties.fileName)") {
            do throws(Failure) {
                try Self.checkNew(name, path, startup)
            } catch {
                throw .refused(error)
            }
        }
        disk = startup.host.disk(at: path)
        var files = Replacements(on: disk)
        var random = startup.host.random()
        do throws(DirectoryError) {
            lock = try startup.host.lock(path)
            log = try LogDirectory(
                on: disk, nodeID: configuration.nodeID,
                clusterID: cluster == nil ? configuration.clusterID : nil,
                newClusterID: cluster ?? startup.newClusterID, isForTesting: startup.isTesting,
                random: &random, adding: &files)
            if let cluster, log.properties.clusterID != cluster {
                throw DirectoryError.otherCluster(
                    found: log.properties.clusterID, expected: cluster)
            }
        } catch {
            guard case .withoutIdentity = error, cluster != nil else {
                throw .unusable(error, path)
            }
            throw .refused(
                Failure(
                    "\(path) has data, but its file \(MetaProperties.fileName) is missing",
                    advice:
                        "Restore the file. If the disk is new, move the folders back, start once with the "
                        + "directory empty, and then move them with `strom cluster move-dir`."))
        }
        self.files = files
    }

    /// Refuses to initialize a directory after a likely mistake in the setup.
    ///
    /// The signs are `strom.require.data`, a cluster id in quotes, or an unexpanded `~`, `$` or `#` comment in the
    /// path.
    private static func checkNew(
        _ name: String, _ path: String, _ startup: Startup
    ) throws(Failure) {
        guard !startup.requiresData || startup.configuration.diskless.isMetadataInTier else {
            throw Failure(
                "the data directory \(path) has no data, and strom.require.data is true",
                advice: "Mount the disk. For the first start, set strom.require.data=false.")
        }
        if let id = startup.configuration.clusterID, isQuoted(id) {
            throw Failure(
                startup.explained("the cluster id \(id) has quotes", about: "cluster.id"),
                advice: "Remove the quotes. They are part of the value.")
        }
        let marks = [
            ("~", name.hasPrefix("~")), ("$", name.contains("$")), ("#", name.contains(" #")),
        ]
        let mark = marks.first { $0.1 }?.0
        if let mark, !startup.host.exists(path) {
            throw Failure(
                "the data directory \(name) does not exist, and \(mark) has no meaning in its name",
                advice: "Write the whole path. If this is its name, create the directory.")
        }
    }

    /// Advice for a failed startup if the disk is full or a file is not writable; otherwise nil.
    var adviceAfterFailure: String? {
        guard !Reserve(on: disk).isNeeded else {
            return
                "The disk is full. In the data directory you may delete only *-stray and *.log.torn."
        }
        return foreignFile.map {
            "This user cannot write to \($0). Make it the owner of all files: chown -R USER \(path)"
        }
    }

    /// A file that this process cannot write, typically left by a run as another user; nil if there is none.
    private var foreignFile: String? {
        for folder in [path, "\(path)/\(Self.metadataFolder)"] {
            for entry in (try? FileSystem.list(folder)) ?? [] {
                let file = "\(folder)/\(entry.name)"
                if !FileSystem.isWritable(file) { return file }
            }
        }
        return nil
    }

    /// The folder of the metadata log.
    package static let metadataFolder = "__cluster_metadata-0"

    /// Removes everything in the directory except the lock file.
    func clear() throws(Failure) {
        do {
            for entry in try disk.list("") where entry.name != ".lock" {
                if entry.isDirectory {
                    try disk.removeTree(entry.name)
                } else {
                    try disk.remove(entry.name)
                }
            }
        } catch {
            throw Failure("the data directory \(path) cannot be written: \(error)")
        }
    }
}

/// Why a data directory is not open.
enum DirectoryFailure: Error {
    case refused(Failure)
    case unusable(DirectoryError, String)

    var failure: Failure {
        switch self {
        case .refused(let failure): failure
        case .unusable(let error, let path): Failure(error, path)
        }
    }
}

extension Failure {
    /// Why the data directory cannot be used.
    package init(_ error: DirectoryError, _ path: String) {
        let directory = "the data directory \(path)"
        switch error {
        case .inUse:
            self.init(
                "\(directory) is in use by another broker",
                advice: "Stop the other broker, or choose another directory with --data-dir.")
        case .disk(let errno):
            self.init(
                "\(directory) cannot be used: \(errno)",
                advice: "This user must be able to write to it. --data-dir chooses another one.")
        case .newerFormat(let format):
            self.init(
                "\(directory) was written by a newer version (format \(format))",
                advice: "This is strom \(Version.number). Run a newer version.")
        case .otherCluster(let found, let expected):
            self.init(
                "\(directory) belongs to the cluster \(found), not to \(expected)",
                advice: "Correct CLUSTER_ID, or choose another directory with --data-dir.")
        case .otherNode(let found, let expected):
            self.init(
                "\(directory) belongs to node \(found), not to node \(expected)",
                advice: "Correct node.id, or choose another directory with --data-dir.")
        case .withoutIdentity:
            self.init(
                "\(directory) has data, but its file \(MetaProperties.fileName) is missing",
                advice: "Restore the file. Without it, CLUSTER_ID=ID takes the data over as the "
                    + "cluster ID.")
        case .writtenWithZooKeeper:
            self.init(
                "\(directory) belongs to an Apache Kafka that uses ZooKeeper",
                advice: "Migrate it to KRaft first, or copy its topics with `strom mirror`.")
        case .damaged(let file):
            self.init("the file \(file) in \(directory) cannot be read")
        }
    }
}
