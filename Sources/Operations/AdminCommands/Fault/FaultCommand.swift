internal import ArgumentParser

/// `strom fault`.
struct FaultCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "fault",
        abstract: "Make requests fail on brokers that run with --testing.",
        subcommands: [FaultAdd.self, FaultList.self, FaultWait.self, FaultClear.self])
}
