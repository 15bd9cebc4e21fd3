import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Security
import Syscalls

/// `strom group evict`.
struct GroupEvict: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "evict",
        abstract: "Remove members from a group, as if their sessions had expired.",
        discussion: """
            Their partitions go to the other members, and their commits fail. A member
            that still runs notices that at its next heartbeat, and joins again.

            EXAMPLES
              strom group evict billing --yes
              strom group evict billing --member billing-host-1
            """)

    @Argument(help: "The group.")
    var group: String

    @Option(
        help: ArgumentHelp(
            "Only the member with this ID or group.instance.id. (default: all members)",
            valueName: "id"))
    var member: String?

    @Flag(help: "Do not ask first.")
    var yes: Bool = false

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func run() throws {
        try options.announceCluster()
        let client: KafkaClient = try options.client()
        let described: GroupDescription = try client.describeGroup(group)
        let members: [GroupDescription.Member] = described.members.filter {
            member == nil || $0.id == member || $0.instanceID == member
        }
        guard !members.isEmpty else {
            throw Failure(
                "group \(group) has no " + (member.map { "member \($0)" } ?? "members"),
                advice: "`\(commandLine("group describe", group))` shows its state.")
        }
        if dryRun.isOn {
            try client.require(.read, onGroup: group)
        } else {
            if !yes {
                Notice.print("type yes to evict \(Count.of(members.count, "member")) of \(group)")
                try Confirmation.read()
            }
            try client.evict(members, from: described)
        }
        guard !options.json else {
            return try Output.print(.object([("evicted", JSON(names: members.map(\.id)))]))
        }
        try Output.print(members.map { "\($0.id): \(dryRun.words("evicted"))" })
    }
}
