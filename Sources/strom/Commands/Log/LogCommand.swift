internal import ArgumentParser

/// `strom log`.
struct LogCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "log",
        abstract: "Show, check or repair the files of a data directory.",
        subcommands: [LogDumpCommand.self, LogCheckCommand.self, LogTruncateCommand.self])
}
