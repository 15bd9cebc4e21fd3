internal import ArgumentParser
import Cluster
import Configuration
import LogEngine
import Server
import Syscalls

/// `strom log check`.
struct LogCheckCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check",
        abstract: "Try to start a broker on a data directory, without changing it.",
        discussion: """
            The directory can be that of a stopped broker of Apache Kafka (KRaft, a single
            node). It shows what `strom serve` would take over, or what prevents it.

            EXAMPLES
              strom log check /var/lib/kafka/data
              strom log check strom-data --json
            """)

    @Argument(help: "The data directory.", completion: .directory)
    var directory: FilePath

    @Option(
        help: ArgumentHelp("The properties file of the broker.", valueName: "file"),
        completion: .file())
    var config: FilePath?

    @Flag(help: "Print JSON.")
    var json = false

    func run() throws {
        let trial = try TrialStart(
            of: String(decoding: directory.bytes, as: UTF8.self),
            configFile: config.map { String(decoding: $0.bytes, as: UTF8.self) })
        try json ? Output.print(trial.json) : Output.print(trial.lines)
        guard trial.problems.isEmpty else {
            throw Failure(
                "\(Count.of(trial.problems.count, "partition")) cannot be used",
                advice: "docs/operations.md, Damaged logs, says what to do.")
        }
    }
}
