import Cluster
import Configuration
import KafkaProtocol
import LogEngine
import Server
import Syscalls
import Telemetry

/// The start of a broker whose changes of the disk stay in memory.
struct TrialStart {
    private let path: String
    private let properties: MetaProperties
    private let topics: [Topic]
    /// The partitions whose logs are out of service.
    let problems: [String]

    private struct Topic {
        let name: String
        var partitions = 0
        var records: Int64 = 0
        var bytes: Int64 = 0
    }

    /// Starts and stops the broker.
    ///
    /// - Throws: ``Failure`` that says what prevents the start.
    init(of directory: String, configFile: String?) throws {
        path = FileSystem.absolutePath(directory)
        guard FileSystem.exists("\(path)/\(MetaProperties.fileName)") else {
            throw Failure("\(path) is no data directory: it has no \(MetaProperties.fileName)")
        }
        let lock = try Self.lock(path)
        var options = ServeOptions()
        options.dataDirectory = directory
        options.configFile = configFile
        let startup = try Startup(options.sources)
        let broker: LocalBroker
        do {
            let disk = try ScratchDisk(over: PosixDisk(root: path))
            (broker, properties) = try Self.started(on: disk, startup.configuration)
        } catch let error as DirectoryError {
            throw Failure(error, path)
        } catch let error as ClusterError {
            throw Failure("a broker cannot start on \(path): \(error.message)")
        }
        topics = broker.image.topics.all.sorted { $0.name < $1.name }.map { topic in
            var found = Topic(name: topic.name)
            for replica in broker.replicas.all where replica.topicID == topic.id {
                let status = replica.status
                found.partitions += 1
                found.records += status.endOffset.rawValue - status.startOffset.rawValue
                found.bytes += status.byteCount
            }
            return found
        }
        problems = broker.replicas.all.filter { !$0.status.isOnline }.map { "\($0.partition)" }
        _ = broker.stop()
        withExtendedLifetime(lock) {}
    }

    /// Keeps a broker from starting meanwhile; one that runs is an error.
    private static func lock(_ path: String) throws -> DirectoryLock? {
        guard FileSystem.exists("\(path)/.lock") else { return nil }
        do {
            return try DirectoryLock.take(path)
        } catch {
            throw Failure(error, path)
        }
    }

    private static func started(
        on disk: ScratchDisk, _ configuration: BrokerConfiguration
    ) throws -> (LocalBroker, MetaProperties) {
        var (files, random) = (Replacements(on: disk), SystemRandomNumberGenerator())
        let directory = try LogDirectory(
            on: disk, nodeID: configuration.nodeID, clusterID: configuration.clusterID,
            random: &random, adding: &files)
        var premises = Premises(
            disk: disk, clusterID: directory.properties.clusterID,
            directoryID: directory.properties.directoryID,
            wasStoppedClean: directory.wasStoppedClean, endpoints: [], isNew: directory.isNew,
            replacements: files)
        premises.isOfKafka = directory.properties.isOfKafka
        let broker = try LocalBroker.start(
            premises, configuration: configuration, random: random, now: .now(), threads: false)
        return (broker, directory.properties)
    }

    private var writer: String { properties.isOfKafka ? "Apache Kafka" : "Strom" }

    /// For people.
    var lines: [String] {
        var table = Table("TOPIC", "PARTITIONS", "RECORDS", "SIZE")
        for topic in topics {
            table.add(
                topic.name, "\(topic.partitions)", "\(topic.records)", ByteCount.text(topic.bytes))
        }
        return [
            "node \(properties.nodeID) of cluster \(properties.clusterID), written by \(writer)"
        ]
            + (topics.isEmpty ? ["no topics"] : table.lines)
            + problems.map { "cannot be used: \($0)" }
            + (problems.isEmpty ? ["`strom serve --data-dir \(path)` can start on it"] : [])
    }

    var json: JSON {
        .object([
            ("node", JSON(properties.nodeID)), ("cluster", .string(properties.clusterID)),
            ("writtenBy", .string(writer)),
            (
                "topics",
                .array(
                    topics.map { topic in
                        .object([
                            ("topic", .string(topic.name)), ("partitions", JSON(topic.partitions)),
                            ("records", JSON(topic.records)), ("bytes", JSON(topic.bytes)),
                        ])
                    })
            ), ("unusable", .array(problems.map(JSON.string))),
        ])
    }
}
