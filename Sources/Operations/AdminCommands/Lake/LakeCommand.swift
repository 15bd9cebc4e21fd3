internal import ArgumentParser

/// `strom lake`.
struct LakeCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "lake", abstract: "Look after the lake tables of topics with strom.lake.",
        subcommands: [
            LakeStatus.self, LakeFlush.self, LakeVerify.self, LakeSettle.self, LakeDelete.self,
            LakeDrop.self,
        ])
}
