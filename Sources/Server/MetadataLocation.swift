import Bytes
import ClusterMetadata
import ClusterRaft
import Configuration
import LogEngine
import Text

/// Where among the data directories of a node the metadata log is, and what the others know if it is gone.
struct MetadataLocation {
    /// The directory that should have the log.
    let first: FoundDirectory
    private let others: [FoundDirectory]
    /// Another directory with the ids of the node, if the first one has none.
    let witness: FoundDirectory?
    /// Whether the first directory has no identity, though the node has served from another one.
    let isReplaced: Bool

    /// Looks at the directories; the first should have the log, and may be named again.
    init(_ names: [String], on host: any NodeHost) {
        let first = FoundDirectory(names[0], on: host)
        self.first = first
        others = names.dropFirst().filter { $0 != first.name }
            .map { FoundDirectory($0, on: host) }.filter { $0.path != first.path }
        let known = first.properties == nil ? others.filter { $0.properties != nil } : []
        let used = known.first { $0.isUsed || $0.properties?.isOfKafka == true }
        witness = used ?? known.first
        isReplaced = used != nil
    }

    /// The ids of the node, from any directory; nil if the node is new.
    var properties: MetaProperties? { first.properties ?? witness?.properties }

    /// A directory in which Apache Kafka has logs; nil also if there is no metadata log that tells of its cluster.
    var usedByKafka: FoundDirectory? {
        let found = ([first] + others).first {
            $0.properties?.isOfKafka == true
                && ($0.hasMetadataLog || DirectoryChecks.hasPartitions($0.disk))
        }
        return found != nil && first.hasMetadataLog ? found : nil
    }

    /// The cluster id that a first directory without identity takes from another one.
    ///
    /// A metadata log that has lost its `meta.properties` gets none: it may be that of another cluster.
    var inheritedClusterID: String? {
        guard let id = witness?.properties?.clusterID, !id.isEmpty else { return nil }
        return isReplaced && first.hasQuorumState ? nil : id
    }

    /// Refuses to begin a metadata log beside another one, or in the place of one that no other node can send again.
    func check(_ configuration: BrokerConfiguration) throws(Failure) {
        if let other = others.first(where: \.hasMetadata) { throw failure(foundIn: other) }
        let voters = configuration.quorum.voters.keys
        let isAlone =
            voters.isEmpty
            ? configuration.quorum.bootstrapServers.isEmpty
            : Array(voters) == [configuration.nodeID]
        if isReplaced, let witness, !first.hasQuorumState,
            isAlone || witness.properties?.isOfKafka == true
        {
            throw Self.failure(missingIn: first.name, for: witness.name)
        }
        // The directories of Kafka are compared with their metadata once they are open.
        guard isAlone, first.properties?.isOfKafka == false, first.isUsedWithoutMetadata,
            !voters.isEmpty || !ClusterNodes.areKnown(on: first.disk)
        else { return }
        throw Failure(
            "a data directory is missing: \(first.path) has no metadata log",
            advice:
                "\(DirectoryChecks.advice) If \(DataDirectory.metadataFolder) is lost, restore it from a "
                + "backup. A node of a cluster fetches it again with --join HOST:PORT.")
    }

    /// Why a new directory cannot take the place of that with the metadata log.
    static func failure(missingIn first: String, for other: String) -> Failure {
        Failure(
            "\(first) has no metadata log, but \(other) has partitions that need it",
            advice:
                "Mount the disk with the metadata log, or set metadata.log.dir to its directory. If that "
                + "disk is lost, a node of a cluster starts with an empty directory and --join HOST:PORT."
        )
    }

    private func failure(foundIn other: FoundDirectory) -> Failure {
        guard first.hasMetadata else {
            return Failure(
                "the metadata log is in \(other.name), but \(first.name) should have it",
                advice: "Set metadata.log.dir=\(other.name).")
        }
        if let id = first.properties?.directoryID, !id.isZero, id == other.properties?.directoryID {
            return Failure(
                "\(first.name) and \(other.name) are the same data directory, or one is a copy",
                advice: "Name only one of them, in the same way in log.dirs and metadata.log.dir.")
        }
        return Failure(
            "two data directories have a metadata log: \(Self.summary(first)) and \(Self.summary(other))",
            advice:
                "Move \(DataDirectory.metadataFolder) out of the one that lacks your topics, and name the "
                + "other in metadata.log.dir. Rename folders TOPIC-N.*-stray that a start with the "
                + "wrong log has set aside to TOPIC-N. On a node of a cluster move both logs away: it "
                + "fetches the metadata again.")
    }

    /// The name of a directory, with the number of topics in its metadata log if that can be read.
    private static func summary(_ directory: FoundDirectory) -> String {
        guard let properties = directory.properties,
            let count = try? DirectoryChecks.image(
                on: directory.disk, properties, directory.path
            ).topics.count
        else { return directory.name }
        return "\(directory.name) (\(count) \(count == 1 ? "topic" : "topics"))"
    }
}
