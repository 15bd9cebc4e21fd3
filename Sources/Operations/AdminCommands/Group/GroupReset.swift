import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaMessages
import Security
import Syscalls
import UserInput

/// `strom group reset`.
struct GroupReset: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset",
        abstract: "Reset the offsets of groups that have no members.",
        discussion: """
            Without --execute it only shows the new offsets. An offset before the first
            record or after the last one becomes the first or the last one. A share group
            delivers all records from the new offset on, also those it had acknowledged.

            EXAMPLES
              strom group reset billing --topic orders --to-earliest
              strom group reset billing --topic orders:0,1 --to-offset 1200 --execute
              strom group reset billing --all-topics --to-time 2026-12-01T10:00
              strom group reset billing --all-topics --by-duration 90m --execute
              strom group reset billing --topic orders --shift-by -100 --execute
              strom group reset billing --all-topics --to-current --export > offsets.csv
              strom group reset billing --from-file offsets.csv --execute
            """)

    @OptionGroup var groups: GroupNames

    @OptionGroup var topics: GroupTopicOptions

    @Flag(help: "To the first record.")
    var toEarliest = false

    @Flag(help: "After the last record.")
    var toLatest = false

    @Flag(help: "To the committed offset, or after the last record if there is none.")
    var toCurrent = false

    @Option(help: ArgumentHelp("To this offset.", valueName: "offset"))
    var toOffset: Int64?

    @Option(
        help: ArgumentHelp(
            "To the first record at or after this time: 2026-12-01T10:00 (UTC), 2026-12-01T10:00+01:00, or seconds or milliseconds since 1970.",
            valueName: "time"),
        transform: { try PointInTime($0) })
    var toTime: PointInTime?

    @Option(
        help: ArgumentHelp(
            "To the first record of the last 90m, 1h, 2d or PT90M.", valueName: "duration"),
        transform: { try LengthOfTime($0) })
    var byDuration: LengthOfTime?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Forward by this many records, or back if negative.", valueName: "count")
    )
    var shiftBy: Int64?

    @Option(
        help: ArgumentHelp(
            "To the offsets in this file, with lines TOPIC,PARTITION,OFFSET.", valueName: "file"))
    var fromFile: FilePath?

    @Flag(help: "Print the new offsets as lines TOPIC,PARTITION,OFFSET, for --from-file.")
    var export = false

    @Flag(help: "If the group does not exist, create it.")
    var create: Bool = false

    @Flag(help: "If the group does not exist, create it as a share group.")
    var share = false

    @Flag(help: "Commit the new offsets.")
    var execute = false

    @OptionGroup var consent: LossConsent

    @OptionGroup var dryRun: DryRun

    @OptionGroup var options: ClientOptions

    /// The target that each option gives.
    private var targets: [ResetTarget] {
        let now = Timestamp.now().rawValue
        return [
            toEarliest ? .earliest : nil, toLatest ? .latest : nil, toCurrent ? .current : nil,
            toOffset.map { .offset($0) }, toTime.map { .time($0.milliseconds) },
            byDuration.map { .time(max(0, now - $0.milliseconds)) }, shiftBy.map { .shift($0) },
        ].compactMap { $0 }
    }

    func validate() throws {
        guard topics.isGiven || fromFile != nil else {
            throw ValidationError("Use --topic or --all-topics to say which offsets to reset.")
        }
        guard targets.count + (fromFile == nil ? 0 : 1) == 1 else {
            throw ValidationError(
                "Use one of --to-earliest, --to-latest, --to-current, --to-offset, --to-time, --by-duration, --shift-by and --from-file."
            )
        }
        if let toOffset, toOffset < 0 {
            throw ValidationError("--to-offset cannot be negative; --shift-by can.")
        }
        guard !execute || !dryRun.isOn else {
            throw ValidationError("--execute and --dry-run cannot be used together.")
        }
    }

    func run() throws {
        if execute { try options.announceCluster() }
        let client = try options.client()
        let target = targets.first
        if case .time(let time)? = target {
            Notice.print(
                PointInTime(milliseconds: time), for: toTime == nil ? "--by-duration" : "--to-time")
        }
        let names = try groups.resolved(by: client)
        let file = try fromFile.map(OffsetsFile.csv)
        let report = ResetReport(
            isExecuted: execute, isSingle: names.count == 1 && !groups.allGroups)
        var json: [JSON] = []
        func prepare(_ name: String) throws -> (reset: OffsetReset, steps: [ResetStep]) {
            // The present offsets can be saved while the group works.
            let onlySaves = export && !execute
            let reset: OffsetReset
            do {
                reset = try OffsetReset(
                    of: name,
                    mayBeNew: create || share
                        || KafkaTool.isCalled && (onlySaves || !topics.allTopics), asShare: share,
                    by: client)
            } catch ClientError.noSuchGroup {
                throw Failure(
                    "group \(name) does not exist",
                    advice:
                        "`strom group list` shows all groups. --create creates it with these offsets."
                )
            }
            if reset.hasMembers, !onlySaves { throw Failure.hasMembers(name) }
            let steps = try plan(reset, target, file, client)
            if dryRun.isOn, !KafkaTool.isCalled {
                try client.require(.read, onGroup: name)
                try client.require(.read, onTopics: Set(steps.map(\.partition.topic)).sorted())
            }
            return (reset, steps)
        }
        // One question covers all groups, so that a refusal changes none. A group that it leaves out keeps its failure.
        var shown: [String: Result<(reset: OffsetReset, steps: [ResetStep]), any Error>] = [:]
        if execute || dryRun.isOn {
            try consent.obtain(dryRun) {
                for name in names { shown[name] = Result { try prepare(name) } }
                let changes: [LossSurvey.Change] = names.compactMap { name in
                    (try? shown[name]?.get()).map { .resetOffsets(group: name, $0.steps) }
                }
                return Array(try LossSurvey(by: client).losses(of: changes).joined())
            }
        }
        try Each.of(names) { name in
            let (reset, steps): (OffsetReset, [ResetStep]) = try shown[name]?.get() ?? prepare(name)
            if execute { try reset.commit(steps) }
            if options.json {
                json.append(report.json(steps, of: name))
            } else if export {
                try Output.print(verbatim: report.csv(steps, of: name))
            } else {
                try Output.print(report.lines(steps, of: name))
            }
        } end: {
            guard options.json else { return }
            // Scripts expect an object, not an array, when a single group is named.
            if !report.isSingle { return try Output.print(.array(json)) }
            if let group = json.first { try Output.print(group) }
        }
    }

    private func plan(
        _ reset: OffsetReset, _ target: ResetTarget?, _ file: [FileOffset]?, _ client: KafkaClient
    ) throws -> [ResetStep] {
        let name = reset.group
        let rows = file?.filter { $0.group == nil || $0.group == name }.filter { row in
            topics.topic.isEmpty
                || topics.topic.contains { $0.contains(row.partition.topic, row.partition.index) }
        }
        let partitions =
            if let rows {
                rows.map { ($0.partition, ResetTarget.offset($0.offset)) }
            } else if topics.allTopics {
                reset.partitions.map { ($0, target ?? .current) }
            } else {
                try topics.topic.flatMap { try $0.places(by: client) }.map {
                    ($0, target ?? .current)
                }
            }
        for (topic, named) in Dictionary(grouping: partitions.map(\.0), by: \.topic) where !export {
            guard let found = try? client.topic(topic), found.isRescaled,
                named.count < found.partitions.count
            else { continue }
            Notice.print(
                "warning: topic \(topic) was rescaled, and only \(named.count) of its \(found.partitions.count) partitions are reset; "
                    + "the older records of keys that have moved come only from their new partitions, which have them at the same offsets"
            )
        }
        let steps = try partitions.compactMap { try reset.step(of: $0, to: $1) }
        guard !steps.isEmpty else {
            if let fromFile { throw Failure("\(fromFile.text) has no offsets for group \(name)") }
            throw Failure(
                "group \(name) has no committed offset to reset",
                advice: "Name the topics with --topic, and use --to-earliest or --to-latest.")
        }
        return steps
    }
}
