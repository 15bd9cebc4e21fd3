internal import ArgumentParser
import Commands
import LogEngine
import Server
import Syscalls

/// `strom storage format`, as `kafka-storage.sh` has it.
struct StorageFormat: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "format",
        abstract: "Prepare the first start of a broker.",
        discussion: """
            A broker creates its data directory at its first start, so this command is not
            necessary. It notes the id and the first users of the new cluster in the data
            directory. The nodes of a cluster need the same users.

            EXAMPLES
              strom storage format --config server.properties \\
                --add-scram 'SCRAM-SHA-512=[name=admin,password=...]'
            """)

    @OptionGroup var directories: DirectoryOptions

    @Option(
        name: [.customShort("t"), .long],
        help: ArgumentHelp("The id of the new cluster.", valueName: "id"))
    var clusterID: String?

    @Option(
        name: [.customShort("S"), .long],
        help: ArgumentHelp(
            "A user: SCRAM-SHA-512=[name=NAME,password=PASSWORD]. Can be repeated.",
            valueName: "user"))
    var addScram: [String] = []

    @Flag(
        name: [.customShort("g"), .long],
        help: "Succeed, and change nothing, if the data directory has data.")
    var ignoreFormatted = false

    // These options are accepted for compatibility with `kafka-storage.sh`, which needs them to form a quorum.
    @Option(name: [.customShort("r"), .long], help: .hidden) var releaseVersion: String?
    @Option(name: [.customShort("f"), .long], help: .hidden) var feature: [String] = []
    @Option(name: [.customShort("I"), .long], help: .hidden) var initialControllers: String?
    @Flag(name: [.customShort("N"), .long], help: .hidden) var noInitialControllers = false
    @Flag(name: [.customShort("s"), .long], help: .hidden) var standalone = false

    @OptionGroup var dryRun: DryRun

    func run() throws {
        let paths = try directories.paths()
        for path in paths where FileSystem.exists("\(path)/\(MetaProperties.fileName)") {
            guard !ignoreFormatted else { return }
            throw Failure(
                "the data directory \(path) is already formatted",
                advice: "--ignore-formatted leaves it as it is.")
        }
        let path = paths[0]
        let start: FirstStart = FirstStart(
            clusterID: clusterID, users: addScram.joined(separator: ";"))
        guard !dryRun.isOn else {
            return try Output.print(["\(path) \(dryRun.words("formatted"))."])
        }
        try start.write(to: path)
        try Output.print(["Formatted \(path). The broker creates its files when it starts."])
    }
}
