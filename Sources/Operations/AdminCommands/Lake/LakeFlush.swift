import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaMessages
import ServiceMessages
import Syscalls

/// `strom lake flush`.
struct LakeFlush: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "flush",
        abstract: "Commit the newest records of topics to their lake tables now.",
        discussion: """
            The command ends when the table has every record that a read_committed consumer
            could read at its start. After --timeout the broker goes on without it.

            EXAMPLES
              strom lake flush orders
              strom lake flush orders payments --timeout 10m
            """)

    @Argument(help: "The topics.")
    var topics: [String]

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try LakeClient(options)
        var flushed: [JSON] = []
        try Each.of(topics) { name in
            guard let report = try client.ask(.flush, about: name)?.tables.first else {
                throw Failure.noFilledTable(name)
            }
            flushed.append(report.json)
            if !options.json { try Output.print(["\(name): up to date"]) }
        } end: {
            if options.json { try Output.print(.array(flushed)) }
        }
    }
}
