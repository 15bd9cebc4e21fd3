import Bytes
package import ClusterBroker
package import ClusterMetadata
import Configuration
package import LogEngine
import Syscalls
package import Telemetry
package import Text

/// All data directories of this process.
package struct DataDirectories {
    /// The one with the metadata log.
    package let first: DataDirectory
    private let others: [DataDirectory]
    /// The paths of those that cannot be used.
    private let unusable: [String]
    /// Whether the first one can have partitions too.
    private let firstHoldsPartitions: Bool
    /// Whether the node has never taken part; a new first directory beside one that was used makes no new node.
    let isNew: Bool

    /// Opens the directories.
    ///
    /// One that the disk refuses is left out with a warning, if there is another one; not so that with the metadata
    /// log, without which nothing else can be used.
    package init(_ startup: Startup, _ log: Log) throws(Failure) {
        let configuration = startup.configuration
        try startup.metadataLocation.check(configuration)
        try TakeoverCheck.run(startup)
        let metadata = configuration.metadataDirectory
        do throws(DirectoryFailure) {
            first = try DataDirectory(metadata, startup)
        } catch {
            throw error.failure
        }
        isNew = first.log.isNew && !startup.metadataLocation.isReplaced
        try OnlyVoterCheck.refuseCopy(first, startup)
        let path = first.path
        if first.disk is PosixDisk, let (file, reason) = PrivateFiles.close(in: path) {
            log.warning(
                "other users of this machine may be able to read the secrets in the metadata",
                ["file": file, "reason": "its mode cannot be changed: \(reason)"])
        }
        let names = configuration.dataDirectories
        firstHoldsPartitions = names.contains { FileSystem.absolutePath($0) == path }
        var (others, unusable): ([DataDirectory], [String]) = ([], [])
        for name in names where FileSystem.absolutePath(name) != path {
            try Self.refuseFormatted(first, beside: name, startup.host)
            do throws(DirectoryFailure) {
                others.append(
                    try DataDirectory(name, startup, of: first.log.properties.clusterID))
            } catch {
                guard case .unusable(.disk(let reason), _) = error else { throw error.failure }
                log.error(
                    "a data directory cannot be used; its partitions are offline",
                    ["directory": name, "reason": "\(reason)"])
                unusable.append(name)
            }
        }
        guard firstHoldsPartitions || !others.isEmpty else {
            throw Failure("no data directory for partitions can be used")
        }
        self.others = others
        self.unusable = unusable
        try DirectoryChecks.refuseLostIdentity(first, startup)
        if first.log.properties.isOfKafka {
            try DirectoryChecks.refusePart(self, advice: DirectoryChecks.adviceForKafka)
        }
    }

    /// Refuses the first metadata of `kafka-storage format` if another directory has partitions.
    private static func refuseFormatted(
        _ first: DataDirectory, beside name: String, _ host: any NodeHost
    ) throws(Failure) {
        guard first.log.isNew, first.log.properties.isOfKafka,
            DirectoryChecks.hasPartitions(host.disk(at: FileSystem.absolutePath(name)))
        else { return }
        throw MetadataLocation.failure(missingIn: first.name, for: name)
    }

    /// Whether partitions lie beside the directory of the metadata log: a new cluster would set them aside.
    var othersHavePartitions: Bool { others.contains { DirectoryChecks.hasPartitions($0.disk) } }

    private var all: [DataDirectory] { [first] + others }

    /// What the directory with the metadata log says of itself.
    package var properties: MetaProperties { first.log.properties }

    /// Refuses if the node has more directories than these.
    ///
    /// A broker serves without a directory that is lost. A command takes a missing one for a mistake.
    package func requireAll() throws(Failure) {
        // A directory of Kafka was checked when it was opened.
        guard !properties.isOfKafka else { return }
        try DirectoryChecks.refusePart(self, advice: DirectoryChecks.advice)
    }

    var disks: [PosixDisk] { all.compactMap { $0.disk as? PosixDisk } }

    /// Notes on the disks that a broker uses the logs.
    ///
    /// A start that fails before leaves the next one as quick as it was.
    package func begin() throws(Failure) {
        for directory in all {
            do {
                try directory.log.begin()
            } catch {
                throw Failure(error, directory.path)
            }
        }
    }

    /// Leaves the marker for the next start; everything else is on the disks before.
    package func markClean(brokerEpoch: Int64) throws(DirectoryError) {
        for directory in all { try directory.log.markClean(brokerEpoch: brokerEpoch) }
    }

    /// Removes what a start has written that was not accepted by the cluster, so that the directories are new again.
    func forget() throws(Failure) {
        for directory in all { try directory.clear() }
    }

    /// What a broker finds here.
    package func environment(endpoints: [Endpoint]) -> BrokerEnvironment {
        var environment = BrokerEnvironment(
            disk: first.disk, clusterID: properties.clusterID, directoryID: properties.directoryID,
            wasStoppedClean: first.log.wasStoppedClean, endpoints: endpoints,
            isNew: isNew, memory: Machine.memory, replacements: first.files)
        environment.path = first.name
        environment.formerIDs = properties.formerIDs
        environment.isOfKafka = properties.isOfKafka
        environment.holdsPartitions = firstHoldsPartitions
        environment.otherDirectories = others.map { directory in
            LogDirectoryInfo(
                path: directory.name, disk: directory.disk,
                id: directory.log.properties.directoryID,
                formerIDs: directory.log.properties.formerIDs,
                wasStoppedClean: directory.log.wasStoppedClean, replacements: directory.files)
        }
        environment.unusableDirectories = unusable
        return environment
    }
}
