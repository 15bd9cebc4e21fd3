import Bytes
import ClusterMetadata
import ClusterRaft
import Configuration
import LogEngine
import Syscalls

/// Checks at startup that the metadata log is in the data directory where the settings expect it.
///
/// An unmounted disk or a changed `metadata.log.dir` makes that directory look new. The node would then begin an empty
/// metadata log and set its existing partitions aside as strays. The other data directories reveal this mistake, and
/// they supply the node's ids if a disk was really replaced. Nothing is written here.
struct MetadataLocation {
    /// The directory that should have the log.
    let first: FoundDirectory
    private let others: [FoundDirectory]
    /// Another directory with the node's `meta.properties`; nil if `first` has its own, or no directory has one.
    let witness: FoundDirectory?
    /// Whether `first` lacks `meta.properties`, although another directory shows that the node has run before.
    let isReplaced: Bool

    /// Inspects the directories; `names[0]` should have the metadata log, and repetitions of it are ignored.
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

    var all: [FoundDirectory] { [first] + others }

    /// The ids of the node, from any directory; nil if the node is new.
    var properties: MetaProperties? { first.properties ?? witness?.properties }

    /// A directory in which Apache Kafka has written logs; nil if there is none, or `first` has no metadata log.
    var usedByKafka: FoundDirectory? {
        let found = all.first {
            $0.properties?.isOfKafka == true
                && ($0.hasMetadataLog || DirectoryChecks.hasPartitions($0.disk))
        }
        return found != nil && first.hasMetadataLog ? found : nil
    }

    /// The cluster id that `first` takes from ``witness`` when it has no `meta.properties`.
    ///
    /// Nil if `first` replaces a directory but already has a used metadata log, which may belong to another cluster.
    var inheritedClusterID: String? {
        guard let id = witness?.properties?.clusterID, !id.isEmpty else { return nil }
        return isReplaced && first.hasQuorumState ? nil : id
    }

    /// Fails if another directory has a metadata log, or if the log is missing and no other node can supply it.
    func check(_ configuration: BrokerConfiguration) throws(Failure) {
        if let other = others.first(where: \.hasMetadata) { throw failure(foundIn: other) }
        guard !configuration.archivesMetadata else { return }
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
        // The remaining case: `first` was used, but its metadata folder is gone. That is fatal for a node without
        // peers. Directories that Kafka wrote are checked later, once they are open.
        guard isAlone, first.properties?.isOfKafka == false, first.isUsedWithoutMetadata,
            !voters.isEmpty || !ClusterNodes.areKnown(on: first.disk)
        else { return }
        throw Failure(
            "a data directory is missing: \(first.path) has no metadata log",
            advice:
                "\(DirectoryChecks.advice) If \(DataDirectory.metadataFolder) is lost, restore it from a "
                + "backup. A node of a cluster fetches it again with --join HOST:PORT.")
    }

    /// The failure for a directory `first` that lacks the metadata log which the partitions in `other` need.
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
