import ClusterMetadata
import ClusterRaft
import LogEngine
import Syscalls

/// Refuses the data directories of an Apache Kafka that has other nodes, or a newer format.
///
/// Kafka must find them as it left them, so nothing is written: no lock file, no mode, no index.
enum TakeoverCheck {
    /// To be called before the directories are opened.
    static func run(_ startup: Startup) throws(Failure) {
        let first = startup.metadataLocation.first
        guard let properties = first.properties, let kafka = startup.metadataLocation.usedByKafka
        else { return }
        var lock: AnyObject?
        defer { withExtendedLifetime(lock) {} }
        do {
            if startup.host.exists("\(kafka.path)/.lock") {
                lock = try startup.host.lock(kafka.path)
            }
        } catch {
            throw Failure(error, kafka.path)
        }
        let image = try DirectoryChecks.image(on: first.disk, properties, first.path)
        let others = Set(image.brokers.keys).union(image.controllers.keys)
            .subtracting([properties.nodeID]).sorted().map(String.init)
        guard others.isEmpty else {
            throw Failure(
                "the data directory \(kafka.path) belongs to a cluster of Apache Kafka with other nodes "
                    + "(\(others.joined(separator: ", ")))",
                advice:
                    "To replace this node, give Strom its own directories with --data-dir, and in "
                    + "metadata.log.dir if that is set. `strom mirror` copies the topics instead.")
        }
        do {
            try image.refuseUnknownLevels()
        } catch {
            throw Failure("a broker cannot start on \(first.path): \(error.message)")
        }
    }
}
