import Administration
internal import ArgumentParser
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import ServiceMessages
import Syscalls

/// `strom topic rescale`.
struct TopicRescale: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "rescale",
        abstract: "Give a compacted topic more partitions, and move the rows of its keys there.",
        discussion: """
            The new number must be a multiple of the present one, and the topic needs
            strom.keys.partitioner. The command reads all keys to check their places. The
            brokers then copy the rows while producers go on, and pause writes briefly to
            switch. They finish even if you end the command; run it again to watch them.

            EXAMPLES
              strom topic rescale customers --partitions 24 --dry-run
              strom topic rescale customers --partitions 24
              strom topic rescale customers --partitions 24 --wait-for-group billing
              strom topic rescale customers --cancel
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Option(name: [.short, .long], help: "The new number of partitions.")
    var partitions: Int32?

    @OptionGroup var dryRun: DryRun

    @Flag(help: "Give up a rescaling that has not switched yet.")
    var cancel: Bool = false

    @Flag(help: "End when the brokers have begun.")
    var noWait: Bool = false

    @Flag(help: "Go on although a running group has no committed offset in a partition.")
    var force: Bool = false

    @Option(
        help: ArgumentHelp(
            "Begin only when this group has caught up; can be repeated.", valueName: "group"))
    var waitForGroup: [String] = []

    @Flag(
        help:
            "Let consumers read moved records in their old partitions too, until compaction removes them."
    )
    var keepMovedRecords: Bool = false

    @OptionGroup var registry: RegistryOption

    @OptionGroup var options: ClientOptions

    /// Progress is printed at most so often.
    private static let noticeMs: Int64 = 2000

    func validate() throws {
        guard (partitions == nil) == cancel else {
            throw ValidationError("Use either --partitions or --cancel.")
        }
        guard partitions ?? 1 > 0 else { throw ValidationError("--partitions must be at least 1.") }
    }

    func run() throws {
        if !dryRun.isOn { try options.announceCluster() }
        let client: KafkaClient = try options.client()
        guard let count = partitions else {
            return try report(
                dryRun.words("cancelled"),
                try client.control(dryRun.isOn ? .describe : .cancel, topic: topic))
        }
        var state: ControlTableResponse = try client.control(.describe, topic: topic)
        guard state.partitionCount != count || state.targetCount > 0 else {
            return try report("unchanged", state)
        }
        if state.targetCount != count || dryRun.isOn {
            _ = try client.control(
                .rescale, topic: topic, partitionCount: count, onlyValidating: true)
            let keyAudit: KeyAudit = try RescalingCheck(of: topic, by: client, registry, options)
                .run(isForced: force)
            let groups: RescaledGroups = RescaledGroups(topic: topic, client: client)
            for group in waitForGroup where !dryRun.isOn { try groups.wait(for: group) }
            for warning in try groups.warnings() where !keepMovedRecords { Notice.print(warning) }
            guard !dryRun.isOn else {
                return try reportPlan(from: state.partitionCount, to: count, keyAudit)
            }
        }
        if state.targetCount != count || keepMovedRecords {
            state = try client.control(
                .rescale, topic: topic, partitionCount: count, keepingMovedKeys: keepMovedRecords)
        }
        guard !noWait else { return try report("rescaling", state) }
        let begun: Timestamp = .now()
        state = try watch(from: state, by: client)
        // A group may have begun while the brokers copied.
        for warning
            in (try? RescaledGroups(topic: topic, client: client).warnings(ofSwitchAfter: begun))
            ?? []
        { Notice.print(warning) }
        guard state.partitionCount >= count else {
            throw Failure("the rescaling of \(topic) was cancelled")
        }
        try report("rescaled", state)
    }

    /// Returns the state when the rescaling has ended.
    private func watch(from first: ControlTableResponse, by client: KafkaClient) throws
        -> ControlTableResponse
    {
        var state: ControlTableResponse = first
        var told: (text: String, time: Instant) = ("", .now())
        while var text = state.rescalingProgress {
            if Instant.now().milliseconds(since: told.time) >= Self.noticeMs {
                if state.awaitsTransactions { text += openTransactions(by: client) }
                if text != told.text { Notice.print("rescaling \(topic) \(text)") }
                told = (text, .now())
            }
            Thread.sleep(milliseconds: 100)
            state = try client.control(.describe, topic: topic)
        }
        return state
    }

    /// Names those that the client may see.
    private func openTransactions(by client: KafkaClient) -> String {
        var filter: TransactionFilter = TransactionFilter()
        filter.states = [.ongoing]
        let ids: [String] = ((try? client.transactions(filter)) ?? []).map(\.id).filter { id in
            (try? client.describeTransaction(id))?.partitions.contains { $0.topic == topic } == true
        }
        return ids.isEmpty ? "" : ": " + ids.sorted().prefix(10).joined(separator: ", ")
    }

    private func reportPlan(from present: Int32, to count: Int32, _ keyAudit: KeyAudit) throws {
        let share: Double = 1 - Double(present) / Double(count)
        let records: Int = Int(Double(keyAudit.totals.records) * share)
        let bytes: Int64 = Int64(Double(keyAudit.totals.bytes) * share)
        guard !options.json else {
            return try Output.print(
                JSON.object([
                    ("topic", .string(topic)), ("state", "planned"), ("partitions", JSON(present)),
                    ("targetPartitions", JSON(count)), ("copiedRecords", JSON(records)),
                    ("copiedBytes", JSON(bytes)),
                ]))
        }
        try Output.print([
            "\(topic) would go from \(present) to \(count) partitions",
            "The brokers would copy about \(Count.of(records, "record")) (\(ByteCount.text(bytes))).",
            "Producers would wait for a moment. Records that they have already batched for the old partitions would fail, and must be sent again.",
            "Groups would skip nothing, but could get a copied record twice. A consumer that assigns its partitions itself must add the new ones.",
        ])
    }

    private func report(_ word: String, _ state: ControlTableResponse) throws {
        guard !options.json else {
            return try Output.print(
                JSON.object([
                    ("topic", .string(topic)), ("state", .string(word)),
                    ("partitions", JSON(state.partitionCount)),
                ]))
        }
        try Output.print([
            "\(topic): \(word); it has \(Count.of(Int(state.partitionCount), "partition"))"
        ])
    }
}
