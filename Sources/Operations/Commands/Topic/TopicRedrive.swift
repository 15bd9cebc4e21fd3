import Administration
internal import ArgumentParser
import Encoding
import KafkaClient
import RecordScanning
import RecordText
import SchemaFormats
import Syscalls

/// `strom topic redrive`.
struct TopicRedrive: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "redrive",
        abstract: "Send dead letters back to their own topics.",
        discussion: """
            Each record is written to the partition that it came from, without the __dlq
            headers. Every group that reads that topic gets it again. The records that
            ordinary consumers write lack those headers: --source names their topic, and
            their keys choose the partitions.

            The records stay where they are. The group strom.redrive.TOPIC remembers those
            that were sent, and a second run leaves them out.

            EXAMPLES
              strom topic redrive dlq.jobs --dry-run
              strom topic redrive dlq.jobs --group workers --where "kind = 'mail'"
              strom topic redrive orders.failed --source orders
            """)

    @Argument(help: "The dead-letter topic.")
    var topic: String

    @Option(
        name: .customLong("where"),
        help: ArgumentHelp("Only the records that meet this condition.", valueName: "filter"))
    var condition: String?

    @Option(help: "Only the records of this share group.")
    var group: String?

    @Option(
        help: ArgumentHelp(
            "Send the records without __dlq headers to this topic.", valueName: "topic"))
    var source: String?

    @Option(help: "Continue a run that has failed.")
    var cursor: String?

    @Flag(help: "Also send the records that an earlier run has sent.")
    var again = false

    @OptionGroup var dryRun: DryRun

    @Flag(help: "Let --where see the fields of keys and values that have a schema.")
    var decode = false

    @OptionGroup var registry: RegistryOption
    @OptionGroup var options: ClientOptions

    func validate() throws { _ = try condition.map(FilterOptions.filter) }

    func run() throws {
        let client = try options.client()
        var asked = MaskingDecoder.Options()
        asked.filter = try condition.map(FilterOptions.filter)
        let decoder = RecordDecoder(
            decode ? RecordPart.allCases : [], asked, client,
            decode ? try registry.client(options) : nil)
        let letters = RecordSource(
            try TopicLeaders(of: topic, by: client), .readCommitted, ReservedMemory { _ in })
        let redrive = try Redrive(from: letters, cursor: cursor, sends: !dryRun.isOn)
        redrive.group = group
        redrive.origin = source
        redrive.repeats = again
        let signals: Signals = try Signals()
        var signal: Int32?
        do {
            try redrive.run { record, place, partition in
                let passes = try decoder.passes(
                    record, at: place, in: PartitionName(topic, partition))
                if let failure = decoder.failure { throw failure }
                return passes
            } pauses: {
                signal = signals.next()
                if signal != nil { Signals.endAtNext() }
                return signal != nil
            }
        } catch {
            let message =
                (error as? ClientError)?.message ?? (error as? Failure)?.sentence ?? "\(error)"
            try report(redrive, error: message)
            throw Failure(
                message,
                advice: dryRun.isOn
                    ? nil
                    : "Continue with --cursor \(redrive.cursor ?? ""), which may repeat one record."
            )
        }
        try report(redrive, error: signal == nil ? nil : "interrupted")
        if let signal { Process.end(128 + signal) }
        guard dryRun.isOn || redrive.outcomes.allSatisfy({ $0.reason == nil }) else {
            let lacksSource: Bool = source == nil && redrive.outcomes.contains { $0.topic == nil }
            throw Failure(
                "some records were skipped",
                advice: lacksSource
                    ? "--source TOPIC takes those whose headers name no topic." : nil)
        }
    }

    private func report(_ redrive: Redrive, error: String?) throws {
        guard !options.json else { return try Output.print(redrive.json(error: error)) }
        for warning in redrive.warnings { Notice.print("warning: \(warning)") }
        let earlier: [String] =
            redrive.sentBefore == 0
            ? []
            : [
                "Left out: \(Count.of(redrive.sentBefore, "record")) that an earlier run has sent; --again sends those too."
            ]
        guard !redrive.outcomes.isEmpty else {
            return error == nil
                ? try Output.print(earlier.isEmpty ? ["No dead letter matches."] : earlier) : ()
        }
        var table = Table("TOPIC", "RECORDS", "FIRST", "OUTCOME")
        for outcome in redrive.outcomes {
            table.add(
                outcome.topic ?? "-", "\(outcome.records)", outcome.first,
                outcome.reason.map { "skipped: \($0)" } ?? (dryRun.isOn ? "would be sent" : "sent"))
        }
        try Output.print(table.lines + earlier)
    }
}
