internal import ArgumentParser
internal import Encoding
import KafkaProtocol
import LogTier
import ObjectStorage
import Syscalls
import Telemetry
import Tiering

/// The options of commands that read what an object store knows of a cluster.
struct MetadataBackupOptions: ParsableArguments {
    @OptionGroup var store: StoreOptions

    @Option(
        name: .customLong("cluster"), parsing: .unconditional,
        help: ArgumentHelp(
            "The name or the id of the cluster to read, if the store has several.",
            valueName: "name"))
    var name: String?

    @Flag(help: "Print JSON.")
    var json = false

    func cluster(in store: any ObjectStore, internalTopics: Bool = false) throws -> StoredCluster {
        do {
            return try StoredCluster(
                choose(from: MetadataBackup.clusters(in: store)), in: store,
                internalTopics: internalTopics)
        } catch let error as ObjectStoreError {
            throw Failure(to: "read the catalog", error)
        }
    }

    private func choose(from clusters: [(name: String, modified: Timestamp)]) throws -> String {
        guard !clusters.isEmpty else {
            throw Failure(
                "the object store has no catalog of a cluster",
                advice: "Use the same bucket and prefix as in strom.tier. "
                    + "A cluster writes its first catalog after strom.tier.catalog.interval.ms.")
        }
        let chosen = clusters.filter { cluster in
            name.map { cluster.name == $0 || cluster.name.hasPrefix($0 + ".") } ?? true
        }
        guard chosen.count == 1 else {
            let known = clusters.map { "\($0.name) (last change \($0.modified.iso8601))" }
            throw Failure(
                "the object store has " + (chosen.isEmpty ? "no such cluster" : "several clusters"),
                advice: "Choose one with --cluster: \(known.joined(separator: ", ")).")
        }
        return chosen[0].name
    }
}

extension Range<Offset> {
    /// The first offset, and the one after the last.
    var json: JSON {
        .object([
            ("startOffset", JSON(lowerBound.rawValue)), ("endOffset", JSON(upperBound.rawValue)),
        ])
    }
}
