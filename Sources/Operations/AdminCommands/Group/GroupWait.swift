internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Syscalls
import UserInput

/// `strom group wait`.
struct GroupWait: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "wait",
        abstract: "Wait until a group has its members, or has committed everything.",
        discussion: """
            Without options, it waits until the group has a member, its rebalance is over,
            and all partitions of its topics are assigned. On a broker with --testing, it
            also waits for the first fetch of each partition. So a record that is written
            afterwards is read, also with auto.offset.reset=latest.

            A group's topics are those that its members subscribe to, and those of which
            it has offsets. By default, librdkafka does not subscribe to a topic until it
            has seen that the topic exists, so name such a topic with --topic.

            After --timeout, which is 30 seconds by default, it fails with what it saw.

            EXAMPLES
              strom group wait billing
              strom group wait billing --members 3 --timeout 5m
              strom group wait billing --committed --topic orders
            """)

    @Argument(help: "The group; it need not exist yet.")
    var group: String

    @Option(help: ArgumentHelp("Wait for exactly so many members.", valueName: "count"))
    var members: Int?

    @Flag(help: "Wait until the group has committed all records of its topics.")
    var committed: Bool = false

    @Option(help: "Wait for this topic; can be repeated. (default: all topics of the group)")
    var topic: [String] = []

    @OptionGroup var options: ClientOptions

    private static let maxPauseMs: Int64 = 500

    func validate() throws {
        guard members ?? 0 >= 0 else { throw ValidationError("--members cannot be negative.") }
    }

    func run() throws {
        let goal: GroupGoal = GroupGoal(group: group, topics: topic, client: try options.client())
        let wait: Wait = Wait(limitMs: options.timeout.milliseconds) { Notice.print($0) }
        var pauseMs: Int64 = 10
        while let lack = try lack(of: goal) {
            try wait.pause(
                for: "group \(group), which \(lack)",
                advice: "`\(commandLine("group describe", group))` shows its state.",
                atMostMs: pauseMs)
            pauseMs = min(pauseMs + 1, Self.maxPauseMs)
        }
        guard !options.json else { return try Output.print(.object([("group", .string(group))])) }
        try Output.print(["\(group): \(committed ? "has committed everything" : "is ready")"])
    }

    private func lack(of goal: GroupGoal) throws -> String? {
        do {
            if members != nil || !committed, let lack = try goal.lack(ofMembers: members) {
                return lack
            }
            return committed ? try goal.lackOfCommits() : nil
        } catch ClientError.noSuchGroup {
            return members == 0 && !committed
                ? nil : "does not exist; a consumer may join only when one of its topics exists"
        } catch ClientError.noSuchTopic(let name) {
            return
                "lacks the topic \(name), because that does not exist; --topic names the topics to wait for"
        }
    }
}
