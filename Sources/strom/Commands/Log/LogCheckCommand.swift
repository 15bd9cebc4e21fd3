import Administration
internal import ArgumentParser
import Commands
import Syscalls

/// `strom log check`.
struct LogCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Try to start a broker on its data directories, without changing them.",
        discussion: """
            The directories can be those of a stopped broker of Apache Kafka (KRaft, a
            single node). It shows what `strom serve` would take over, or what prevents it.
            Name all directories of the broker, or its properties file. Kafka's directories
            need its file, or a retention in STROM_LOG_RETENTION_HOURS.

            EXAMPLES
              strom log check /var/lib/strom
              strom log check /mnt/a /mnt/b --json
              strom log check --config server.properties
            """)

    @Argument(help: "The data directories. (default: log.dirs)", completion: .directory)
    var directories: [FilePath] = []

    @Option(
        help: ArgumentHelp("The properties file of the broker.", valueName: "file"),
        completion: .file())
    var config: FilePath?

    @Flag(help: "Print JSON.")
    var json = false

    func validate() throws {
        guard directories.isEmpty, config == nil else { return }
        throw ValidationError("Name the data directories, or the properties file with --config.")
    }

    func run() throws {
        let trial = try TrialStart(
            of: directories.map { String(decoding: $0.bytes, as: UTF8.self) },
            configFile: config.map { String(decoding: $0.bytes, as: UTF8.self) })
        try json ? Output.print(trial.json) : Output.print(trial.lines)
        guard trial.problems.isEmpty else {
            throw Failure(
                "\(Count.of(trial.problems.count, "partition")) cannot be used",
                advice:
                    "`strom log truncate TOPIC:PARTITION` cuts a damaged one off before the damage."
            )
        }
    }
}
