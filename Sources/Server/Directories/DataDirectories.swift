package import ClusterBroker
package import ClusterMetadata
import Configuration
package import LogEngine
package import Syscalls
package import Telemetry

/// Opens and locks all data directories of this node, and checks that they belong together.
///
/// The directory with the metadata log is opened first, because it determines the cluster id of the others.
package struct DataDirectories {
    /// The one with the metadata log.
    package let first: DataDirectory
    private let others: [DataDirectory]
    /// The paths of the directories that could not be opened because of a disk error.
    private let unusable: [String]
    /// Whether the directory with the metadata log can also hold partitions.
    private let firstHoldsPartitions: Bool
    /// Whether the node starts for the first time; false if only its metadata directory was replaced.
    let isNew: Bool

    /// Opens the directories.
    ///
    /// A directory with a disk error is logged and skipped, as long as another one can hold partitions. An error in the
    /// directory of the metadata log is fatal.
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
        var others: [DataDirectory] = []
        var unusable: [String] = []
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

    /// Fails if `first` is fresh from `kafka-storage format`, although the directory `name` already has partitions.
    private static func refuseFormatted(
        _ first: DataDirectory, beside name: String, _ host: any NodeHost
    ) throws(Failure) {
        guard first.log.isNew, first.log.properties.isOfKafka,
            DirectoryChecks.hasPartitions(host.disk(at: FileSystem.absolutePath(name)))
        else { return }
        throw MetadataLocation.failure(missingIn: first.name, for: name)
    }

    /// Whether a directory other than `first` has partitions, which a new cluster would set aside as strays.
    var othersHavePartitions: Bool { others.contains { DirectoryChecks.hasPartitions($0.disk) } }

    var all: [DataDirectory] { [first] + others }

    /// The `meta.properties` of the directory with the metadata log.
    package var properties: MetaProperties { first.log.properties }

    /// Fails if one of the node's data directories is missing.
    ///
    /// A broker can run without a lost directory, but an offline command treats a missing one as the operator's
    /// mistake.
    package func requireAll() throws(Failure) {
        // A directory of Kafka was checked when it was opened.
        guard !properties.isOfKafka else { return }
        try DirectoryChecks.refusePart(self, advice: DirectoryChecks.advice)
    }

    var disks: [PosixDisk] { all.compactMap { $0.disk as? PosixDisk } }

    /// Removes the markers of a clean shutdown, before the broker uses the logs.
    ///
    /// Until this call, a failed startup leaves the markers in place, so the next one needs no
    /// recovery.
    package func begin() throws(Failure) {
        for directory in all {
            do {
                try directory.log.begin()
            } catch {
                throw Failure(error, directory.path)
            }
        }
    }

    /// Writes the marker of a clean shutdown; the caller must have flushed everything else first.
    package func markClean(brokerEpoch: Int64) throws(DirectoryError) {
        for directory in all { try directory.log.markClean(brokerEpoch: brokerEpoch) }
    }

    /// Empties the directories after the cluster has rejected a new node, so that the next startup finds them new.
    func forget() throws(Failure) {
        for directory in all { try directory.clear() }
    }

    /// Describes these directories for the broker that will use them.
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
