internal import ArgumentParser

/// `strom group`.
struct Group: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "List and describe groups, and reset their offsets.",
        subcommands: [
            GroupList.self, GroupDescribe.self, GroupOffsets.self, GroupReset.self,
            GroupWait.self, GroupEvict.self, GroupDelete.self,
        ])
}
