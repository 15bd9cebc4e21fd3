import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import Security
import Syscalls

/// `strom group offsets`.
struct GroupOffsets: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "offsets",
        abstract: "Show the offsets that a group has committed, or delete some.",
        discussion: """
            Where a group has no offset, its consumers start at the place that their
            setting auto.offset.reset gives. The offsets of topics that its members
            subscribe to cannot be deleted. A share group has start offsets, which are
            deleted for whole topics while it has no members.

            EXAMPLES
              strom group offsets billing
              strom group offsets billing --topic orders:0,1 --json
              strom group offsets billing --topic orders --delete
            """)

    @Argument(help: "The name of the group.")
    var name: String

    @OptionGroup var topics: GroupTopicOptions

    @Flag(help: "Delete the offsets given by --topic or --all-topics.")
    var delete = false

    @Flag(help: "If the group has no offset for a partition, succeed.")
    var ifExists: Bool = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard !delete || topics.isGiven else {
            throw ValidationError("Use --topic or --all-topics to say which offsets to delete.")
        }
    }

    func run() throws {
        if delete { try options.announceCluster() }
        let client = try options.client()
        let group = try client.describeGroup(name)
        let committed = try client.committedOffsets(of: group.id, isShare: group.isShare)
        if !ifExists, let missing = topics.missing(in: committed) {
            throw Failure(
                "group \(name) has no committed offset for \(missing)",
                advice: "`\(commandLine("group offsets", name))` shows all its offsets.")
        }
        let offsets = topics.of(committed)
        delete
            ? try delete(offsets, of: group, by: client) : try show(offsets, of: group, by: client)
    }

    private func show(
        _ offsets: [CommittedOffset], of group: GroupDescription, by client: KafkaClient
    ) throws {
        var lags: [PartitionLag] = []
        for offset in offsets {
            lags.append(
                try client.lag(of: offset, topic: offset.topic, partition: offset.partition))
        }
        lags = try BrokerPoll(client, topics: Set(lags.map(\.topic)).sorted()).counting([lags])[0]
        guard !options.json else {
            return try Output.print(
                .array(lags.map { .object($0.members + [("metadata", .string($0.metadata))]) }))
        }
        guard !lags.isEmpty else { return }
        var table = Table(
            "TOPIC", "PARTITION", group.offsetHeading, "END", "LAG", "SECONDS", "METADATA")
        for lag in lags {
            let cells = lag.cells
            table.add(
                lag.topic, "\(lag.partition)", cells[0], cells[1], cells[2], cells[3],
                lag.metadata.orDash)
        }
        try Output.print(table.lines)
        for warning in GroupProgress(lags).warnings {
            try StandardStream.error.write("\(warning)\n")
        }
    }

    private func delete(
        _ offsets: [CommittedOffset], of group: GroupDescription, by client: KafkaClient
    ) throws {
        try consent.obtain(for: [.deleteOffsets(group: name, offsets)], by: client, dryRun)
        if !offsets.isEmpty, dryRun.isOn {
            try client.require(.delete, onGroup: name)
        } else if !offsets.isEmpty {
            try client.deleteOffsets(offsets, of: name, isShare: group.isShare)
        }
        guard !options.json else {
            return try Output.print(
                .array(
                    offsets.map { offset in
                        .object([
                            ("topic", .string(offset.topic)),
                            ("partition", JSON(offset.partition)),
                        ])
                    }))
        }
        try Output.print(offsets.map { "\($0.topic):\($0.partition): \(dryRun.words("deleted"))" })
    }
}
