internal import ArgumentParser

/// `strom debug`.
struct DebugCommand: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "debug", abstract: "Collect what a bug report needs.",
        subcommands: [DebugBundle.self])
}
