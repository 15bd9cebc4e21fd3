import AdminCommands
internal import ArgumentParser

/// `strom tier`.
struct TierCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tier", abstract: "Examine tiered storage.",
        subcommands: ClientCommands.tier + [TierTest.self, TierVerify.self])
}
