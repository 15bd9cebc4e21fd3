internal import ArgumentParser
internal import Encoding
import KafkaClient

/// `strom group describe`.
struct GroupDescribe: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show the state, the members and the lag of groups.",
        discussion: """
            LAG is the number of records after the committed offset. SECONDS is the age
            of the first of them.

            EXAMPLES
              strom group describe billing
              strom group describe billing audit --json
              strom group describe --all-groups
            """)

    @OptionGroup var groups: GroupNames

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var reports: [GroupReport] = []
        try Each.of(try groups.resolved(by: client)) { name in
            reports.append(try GroupReport(of: name, by: client))
        } end: {
            guard !options.json else { return try Output.print(.array(reports.map(\.json))) }
            try Output.print(blocks: reports.map(\.lines))
        }
    }
}
