import ClusterBroker
import ClusterMetadata
import Configuration
import LogEngine
import Syscalls

/// Compares data directories with their metadata, before a start writes to them.
///
/// The checks replay the metadata log an extra time, so they do not run at an ordinary startup.
enum DirectoryChecks {
    static let advice =
        "Name all directories of log.dirs and metadata.log.dir, or the properties file with --config."
    static let adviceForKafka =
        advice + " If one is lost for good, start Kafka once without it."

    /// Fails if a directory would start a new cluster, but its metadata has topics, users, ACLs, quotas or node
    /// settings.
    ///
    /// These are recorded only in the metadata log. A first startup that was killed also leaves a metadata log, but it
    /// has only the initial users, and is accepted.
    static func refuseLostIdentity(_ directory: DataDirectory, _ startup: Startup) throws(Failure) {
        guard directory.log.isNew, !directory.log.properties.isOfKafka,
            startup.configuration.clusterID == nil,
            startup.host.exists("\(directory.path)/\(DataDirectory.metadataFolder)")
        else { return }
        let image = try Self.image(on: directory.disk, directory.log.properties, directory.path)
        let firstUsers = directory.log.wasStoppedClean ? 0 : startup.configuration.firstUsers.count
        guard
            image.topics.count > 0 || image.kept.count > firstUsers || image.acls.count > 0
                || !image.quotas.isEmpty
                || !image.overrides(of: .broker(startup.configuration.nodeID)).isEmpty
        else { return }
        throw Failure(.withoutIdentity, directory.path)
    }

    /// Replays the metadata log of a data directory, and returns the resulting image.
    static func image(
        on disk: any Disk, _ properties: MetaProperties, _ path: String
    ) throws(Failure) -> MetadataImage {
        let environment = BrokerEnvironment(
            disk: disk, clusterID: properties.clusterID, directoryID: properties.directoryID,
            wasStoppedClean: false, endpoints: [])
        return try stored(environment, of: properties.nodeID, at: path).image
    }

    /// Fails if the metadata log is missing, or if the node has partitions in a directory that was not given.
    static func refusePart(_ directories: DataDirectories, advice: String) throws(Failure) {
        let first = directories.first
        let metadata = try? first.disk.list(DataDirectory.metadataFolder)
        // `kafka-storage format` may have made the folder, but no log in it.
        let lacksMetadata =
            first.log.isNew
            ? first.log.properties.isOfKafka && hasPartitions(first.disk)
                && metadata?.contains { $0.name.hasSuffix(".log") } != true
            : metadata == nil
        guard !lacksMetadata else {
            throw Failure(
                "a data directory is missing: \(first.path) has no metadata log",
                advice: Self.advice)
        }
        guard !first.log.isNew else { return }
        let missing = try stored(
            directories.environment(endpoints: []), of: first.log.properties.nodeID, at: first.path
        ).partitionsInOtherDirectories
        guard let example = missing.first else { return }
        let more = missing.count > 1 ? " and \(missing.count - 1) more" : ""
        throw Failure(
            "a data directory is missing: the node also has the partition \(example)\(more)",
            advice: advice)
    }

    /// Whether a data directory has folders of partitions.
    static func hasPartitions(_ disk: any Disk) -> Bool {
        ((try? disk.list("")) ?? []).contains { entry in
            entry.name != DataDirectory.metadataFolder
                && TopicPartition(directoryName: entry.name) != nil
        }
    }

    private static func stored(
        _ environment: BrokerEnvironment, of node: Int32, at path: String
    ) throws(Failure) -> StoredNode {
        var configuration = BrokerConfiguration()
        configuration.nodeID = node
        do {
            return try StoredNode(environment.onScratchDisks(), configuration, now: .now())
        } catch {
            throw Failure("a broker cannot start on \(path): \(error.message)")
        }
    }
}
