import Administration
import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Commands
import Configuration
import Encoding
import KafkaProtocol
import LogEngine
import Server
import Syscalls
import Telemetry

/// The dry run of `strom log check`: a broker's start whose writes stay in memory.
///
/// It runs the real recovery, so it finds what a real start would find, and leaves the data directories unchanged.
struct TrialStart {
    /// The command line that starts a broker on the same directories.
    private let command: String
    private let properties: MetaProperties
    private let topics: [Topic]
    /// The partitions whose logs are out of service.
    let problems: [String]
    /// The partitions that are in service, and may lack committed records.
    private let incomplete: [TopicPartition]

    private struct Topic {
        let name: String
        var partitions = 0
        var records: Int64 = 0
        var bytes: Int64 = 0
    }

    /// Runs the trial; for a node that cannot start without other nodes, it only opens the logs.
    ///
    /// - Throws: ``Failure`` that says what prevents the start.
    init(of names: [String], configFile: String?) throws {
        let options = try Self.options(for: names, configFile: configFile)
        let paths = try DirectoryOptions.paths(options)
        try Self.requireIdentity(paths[0])
        let place = options.dataDirectory.map { ["--data-dir", $0] } ?? []
        command = (["strom", "serve"] + (configFile.map { ["--config", $0] } ?? []) + place)
            .map(\.shellWord).joined(separator: " ")
        let startup = try Startup(options.sources, on: ScratchHost(over: paths))
        let directories = try DataDirectories(startup, Logs.silent)
        try directories.requireAll()
        properties = directories.properties
        do throws(ClusterError) {
            ((topics, problems), incomplete) = try Self.examine(directories, startup.configuration)
        } catch {
            throw Failure("a broker cannot start on \(paths[0]): \(error.message)")
        }
        withExtendedLifetime(directories) {}
    }

    /// Returns the options for a start on the named directories.
    ///
    /// If the settings list all of them, every configured directory is used. Otherwise they replace the configured
    /// ones.
    private static func options(for names: [String], configFile: String?) throws -> ServeOptions {
        var options = ServeOptions()
        options.configFile = configFile
        let known = try DirectoryOptions.paths(options)
        var paths: [String] = []
        for path in names.map({ FileSystem.absolutePath($0) }) where !paths.contains(path) {
            try requireIdentity(path)
            paths.append(path)
        }
        if paths.allSatisfy(known.contains), known.count > 1 || paths.isEmpty { return options }
        let first = paths.first(where: DirectoryOptions.hasMetadata) ?? paths[0]
        options.dataDirectory = ([first] + paths.filter { $0 != first }).joined(separator: ",")
        options.overrides = [KeyValue(argument: "metadata.log.dir=\(first)")].compactMap { $0 }
        return options
    }

    private static func requireIdentity(_ path: String) throws(Failure) {
        guard !FileSystem.exists("\(path)/\(MetaProperties.fileName)") else { return }
        throw Failure("\(path) is no data directory: it has no \(MetaProperties.fileName)")
    }

    private static func examine(
        _ directories: DataDirectories, _ configuration: BrokerConfiguration
    ) throws(ClusterError) -> (([Topic], problems: [String]), incomplete: [TopicPartition]) {
        let environment = directories.environment(endpoints: [])
        if !environment.isOfKafka {
            let stored = try StoredNode(environment.onScratchDisks(), configuration, now: .now())
            if stored.hasOthers || configuration.quorum.hasOthers(than: configuration.nodeID) {
                let replicas: [Replica] = try stored.openReplicas()
                return (summary(of: replicas, in: stored.image), stored.incompleteLogs)
            }
        }
        let broker = try LocalBroker.start(
            environment, configuration: configuration, random: SystemRandomNumberGenerator(),
            now: .now(), threads: false)
        defer { _ = broker.stop() }
        return (
            summary(of: broker.replicas.all, in: broker.image), broker.directories.incompleteLogs
        )
    }

    private static func summary(
        of replicas: [Replica], in image: MetadataImage
    ) -> ([Topic], problems: [String]) {
        let topics = image.topics.all.sorted { $0.name < $1.name }.map { topic in
            var found = Topic(name: topic.name)
            for replica in replicas where replica.topicID == topic.id {
                let status = replica.status
                found.partitions += 1
                found.records += status.endOffset.rawValue - status.startOffset.rawValue
                found.bytes += status.byteCount
            }
            return found
        }
        return (topics, replicas.filter { !$0.status.isOnline }.map { "\($0.partition)" })
    }

    private var writer: String { properties.isOfKafka ? "Apache Kafka" : "Strom" }

    /// The report as lines of text.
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
            + incomplete.map { "may lack its newest records: \($0)" }
            + problems.map { "cannot be used: \($0)" }
            + (problems.isEmpty ? ["`\(command)` can start on it"] : [])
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
            ("incomplete", .array(incomplete.map { .string($0.description) })),
        ])
    }
}
