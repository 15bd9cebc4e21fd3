import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import Syscalls

/// `strom group describe`.
struct GroupDescribe: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "describe",
        abstract: "Show the state, the members, the lag and the rebalances of groups.",
        discussion: """
            LAG is the number of offsets after the committed offset. SECONDS is the age
            of the first of them. A share group has a START in the place of that offset,
            and its lag leaves out the records that are acknowledged. The line "progress"
            counts records without transaction markers, and tells of records that were
            deleted unread, offsets beyond the end, and partitions never committed.
            A line "throttled" names a member that a quota holds back, if you may
            describe the cluster.
            The last table tells who caused the latest rebalances, and how.

            EXAMPLES
              strom group describe billing
              strom group describe billing audit --json
              strom group describe --all-groups
            """)

    @OptionGroup var groups: GroupNames

    /// These choose among the tables of kafka-consumer-groups; the command's own report has them all.
    @Flag(help: .hidden) var members = false
    @Flag(help: .hidden) var state = false
    @Flag(help: .hidden) var verbose = false

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        var reports: [GroupReport] = []
        try Each.of(try groups.resolved(by: client)) { name in
            reports.append(try GroupReport(of: name, by: client))
        } end: {
            guard !options.json else { return try Output.print(.array(reports.map(\.json))) }
            guard KafkaOutput.isWanted, !verbose else {
                return try Output.print(blocks: reports.map(\.lines))
            }
            for report in reports { try printAsKafka(report, by: client) }
        }
    }

    private func printAsKafka(_ report: GroupReport, by client: KafkaClient) throws {
        let group = report.group
        if group.state != "Stable" {
            let remark =
                group.isEmpty
                ? "Consumer group '\(group.id)' has no active members."
                : "Warning: Consumer group '\(group.id)' is rebalancing."
            try StandardStream.error.write("\n\(remark.printableLine)\n")
        }
        guard state else {
            return try Output.print(
                members ? KafkaOutput.members(of: group) : KafkaOutput.offsets(of: report))
        }
        let broker = try client.metadata(of: []).brokers.first { $0.nodeId == group.coordinator }
        try Output.print(
            KafkaOutput.state(of: group, at: broker.map { "\($0.host):\($0.port)" } ?? "-"))
    }
}
