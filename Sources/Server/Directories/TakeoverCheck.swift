import ClusterMetadata
import ClusterRaft
import Configuration
import LogEngine
import Syscalls

/// Refuses the data directories of an Apache Kafka that has other nodes or a newer format, or whose retention is not known.
///
/// Kafka must find them as it left them, so the checks write nothing: no lock file, no mode, no index.
enum TakeoverCheck {
    /// The file in a directory that was taken over without Kafka's settings.
    private static let reminder: String = "needs-retention"

    /// To be called before the directories are opened.
    static func run(_ startup: Startup) throws(Failure) {
        let first = startup.metadataLocation.first
        guard let properties = first.properties, let kafka = startup.metadataLocation.usedByKafka
        else { return try checkRetention(startup.metadataLocation, startup.given) }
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
        try checkRetention(startup.metadataLocation, startup.given)
    }

    /// Refuses to apply the default retention to Kafka's records, whose own is in Kafka's settings and not in its directories.
    ///
    /// Kafka cannot start without `process.roles`, so settings that lack it are not Kafka's.
    static func checkRetention(_ location: MetadataLocation, _ given: GivenSettings) throws(Failure)
    {
        let signs: [String] = [
            "process.roles", "log.retention.ms", "log.retention.minutes", "log.retention.hours",
        ]
        guard !signs.contains(where: given.names) else { return }
        guard let kafka = location.usedByKafka else {
            let path: String = "\(location.first.path)/\(reminder)"
            guard location.first.entries.contains(reminder) else { return }
            throw Failure(
                "the data directory \(location.first.path) was taken over from Apache Kafka, and its retention is not known: "
                    + "the default would delete all records that are older than seven days",
                advice:
                    "Set log.retention.hours as at the first start. -1 keeps all records. To accept the default, delete \(path)."
            )
        }
        throw Failure(
            "the data directory \(kafka.path) belongs to Apache Kafka, and its retention is not known: "
                + "the default would delete all records that are older than seven days",
            advice:
                "Name Kafka's properties file with --config, or set log.retention.hours, for example by "
                + "STROM_LOG_RETENTION_HOURS. -1 keeps all records. Give every later start the same settings."
        )
    }

    /// Makes later starts ask for a retention too, if this takeover lacks Kafka's settings.
    static func remember(_ startup: Startup) throws(Failure) {
        guard !startup.given.names("process.roles") else { return }
        let path: String = "\(startup.metadataLocation.first.path)/\(reminder)"
        do {
            try FileSystem.replace(path, with: [])
        } catch {
            throw Failure("\(path) cannot be written: \(error)")
        }
    }
}
