import Administration
internal import ArgumentParser
import ClusterBroker
import ClusterMetadata
import Commands
import Configuration
import Encoding
import KafkaProtocol
import LogEngine
import Server
import Syscalls
import Telemetry

/// `strom log truncate`.
struct LogTruncateCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "truncate",
        abstract: "Cut a damaged partition off before the damage, on a stopped broker.",
        discussion: """
            The partition goes on with the records before the damage, and counts a loss.
            What is cut off stays in its folder, in files *.log.torn. A partition that is
            not damaged is refused. If another replica has the records, you do not need
            this command: the broker copies them from there.

            EXAMPLES
              strom log truncate orders:3 --data-dir /var/lib/strom --dry-run
              strom log truncate orders:3 --config server.properties
            """)

    @Argument(help: "The damaged partition, as TOPIC:PARTITION.")
    var partition: TopicSelection

    @OptionGroup var options: DirectoryOptions

    @OptionGroup var dryRun: DryRun

    @Flag(help: "Print JSON.")
    var json: Bool = false

    func validate() throws {
        guard partition.partitions?.count != 1 else { return }
        throw ValidationError("Name one partition, such as orders:3.")
    }

    func run() throws {
        guard let index = partition.partitions?.first else { return }
        let name: TopicPartition = TopicPartition(
            topic: partition.topic, partition: PartitionIndex(rawValue: index))
        // The scratch disks keep the identities as they are, and the lock keeps a broker away.
        let paths: [String] = try options.paths()
        for path in paths where try DirectoryOptions.properties(of: path).isOfKafka {
            throw Failure(
                "\(path) was written by Apache Kafka",
                advice: "Let Kafka recover its logs, and stop it in order.")
        }
        let startup: Startup = try Startup(
            options.serveOptions.sources, on: ScratchHost(over: paths))
        let directories: DataDirectories = try DataDirectories(startup, Logs.silent)
        try directories.requireAll()
        var environment: BrokerEnvironment = directories.environment(endpoints: [])
        let log: DamagedLog = try find(name, in: environment, startup.configuration)
        if !dryRun.isOn { Self.useRealDisks(in: &environment) }
        let end: Offset
        do throws(ClusterError) {
            end = try log.truncate(in: environment, startup.configuration, now: .now())
        } catch {
            throw Failure(error.message, advice: "Repair the disk, and run the command again.")
        }
        withExtendedLifetime(directories) {}
        try report(log, of: name, endingAt: end)
    }

    private static func useRealDisks(in environment: inout BrokerEnvironment) {
        environment.disk = PosixDisk(root: environment.path)
        for (index, other) in environment.otherDirectories.enumerated() {
            environment.otherDirectories[index].disk = PosixDisk(root: other.path)
        }
    }

    private func find(
        _ name: TopicPartition, in environment: BrokerEnvironment, _ settings: BrokerConfiguration
    ) throws(Failure) -> DamagedLog {
        let check: String = "`strom log check` names the partitions that cannot be used."
        do throws(DamagedLog.Refusal) {
            return try DamagedLog(name, in: environment, settings, now: .now())
        } catch {
            switch error {
            case .unreadable(let reason):
                throw Failure("the data directories cannot be read: \(reason.message)")
            case .unknown: throw Failure("this node has no log of \(name)", advice: check)
            case .sound: throw Failure("\(name) is not damaged", advice: check)
            case .offline(let reason):
                throw Failure(
                    "\(name) is not damaged, but cannot be opened: \(reason)",
                    advice: "The log of the broker's next start says why.")
            }
        }
    }

    private func report(_ log: DamagedLog, of name: TopicPartition, endingAt end: Offset) throws {
        let file: String = "\(log.directory)/\(log.damage.file)"
        guard !json else {
            return try Output.print(
                .object([
                    ("topic", .string(name.topic)), ("partition", JSON(name.partition.rawValue)),
                    ("file", .string(file)), ("position", JSON(log.damage.position)),
                    ("endOffset", JSON(end.rawValue)), ("truncated", .bool(!dryRun.isOn)),
                ]))
        }
        var lines: [String] = ["\(file) is damaged at byte \(log.damage.position)."]
        if dryRun.isOn {
            lines.append(
                "\(name) would lose its records from offset \(end) on. Nothing was changed.")
        } else {
            lines.append("Truncated \(name): it has lost its records from offset \(end) on.")
        }
        if !dryRun.isOn, log.isReplicated {
            lines.append(
                "Start the broker. If the partition gets no leader, run "
                    + "`strom topic elect \(name.topic):\(name.partition) --unclean`.")
        }
        try Output.print(lines)
    }
}
