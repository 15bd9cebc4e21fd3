internal import ArgumentParser
import ClusterMetadata
import Configuration
import Encoding
import KafkaClient
import RecordText
import Syscalls
import UserInput

/// `strom consume`.
struct Consume: ParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Print the records of a topic.",
        discussion: """
            Prints the values of all committed records that the topic has now, one per
            line and partition by partition. With --follow it then waits for new records.
            If an open transaction holds committed records back, it waits for them.

            --decode prints Avro, Protobuf and JSON Schema as JSON, by the schemas in a
            registry (see `strom help schema`). A record that cannot be decoded is printed
            as it is and named on standard error, and the exit code is then 1.

            PLACES (--from, --to)
              beginning, end         of each partition
              1234                   an offset
              -10                    10 records before the end
              2026-12-01T10:00       the first record at or after this time, in UTC;
                                     a zone can follow: +01:00 or Europe/Berlin
              1796119200             the same in seconds or milliseconds since 1970,
                                     after @ because it is not an offset: @1796119200
              -90m                   the same, 90 minutes ago

            FILTERS (--where, --fields)
              amount, items[*].sku   fields of a value that is JSON, or is decoded
              key, value, headers.NAME, partition, offset, timestamp
              = != < <= > >=  in (1, 2)  contains 'a'  like 'a%'  matches '^a'
              is null  and  or  not

            TOKENS (--format)
              %t topic  %p partition  %o offset  %T timestamp  %h headers
              %k key    %K its size   %s value   %S its size   %% a percent sign
              \\n line feed   \\t tab

            EXAMPLES
              strom consume greetings
              strom consume orders --from -10 --follow
              strom consume orders --partition 0 --from 100 --count 5 --json
              strom consume orders --format '%k: %s\\n' --from 2026-12-01
              strom consume orders --where "amount > 100 and country = 'DE'"
              strom consume orders --fields 'offset, key, customer.name'
              strom consume orders --key-format long --where 'key = 42' --json
              strom consume orders --group billing --follow
              strom consume jobs --share workers --count 1
              strom consume orders --decode --registry http://localhost:8081
              strom consume --matching 'orders-.*' --isolation-level read_uncommitted
            """)

    @Argument(help: "The topic.")
    var topic: String?

    @Option(
        help: ArgumentHelp(
            "Read all topics whose names match this regular expression (RE2).",
            valueName: "regex"))
    var matching: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Start at this place. (default: beginning)", valueName: "place"),
        transform: { try OffsetSpecifier($0) })
    var from: OffsetSpecifier?

    @Option(
        name: [.long, .customLong("until")], parsing: .unconditional,
        help: ArgumentHelp("Stop before this place.", valueName: "place"),
        transform: { try OffsetSpecifier($0) })
    var to: OffsetSpecifier?

    @Option(name: [.customShort("c"), .long], help: "Stop after this many records.")
    var count: Int?

    @Flag(name: [.customShort("f"), .long], help: "Wait for new records.")
    var follow = false

    @Option(
        help: ArgumentHelp(
            "With --follow, stop when no record has come for this long.", valueName: "duration"),
        transform: LengthOfTime.inSeconds)
    var idleTimeout: LengthOfTime?

    @Option(name: [.short, .long], help: "Read only this partition; can be repeated.")
    var partition: [Int32] = []

    @Option(
        name: [.short, .long],
        help: ArgumentHelp(
            "Join this group: continue where it is, share the partitions with its other members, and commit what was printed. --from applies where the group has no offset.",
            valueName: "group"))
    var group: String?

    @Option(
        help: ArgumentHelp(
            "Read a queue as a member of this share group, and accept what was printed. --from applies to partitions that are new to the group.",
            valueName: "group"))
    var share: String?

    @Option(
        help: ArgumentHelp(
            "read_uncommitted also prints the records of open and aborted transactions; read_committed ends before the first open one.",
            valueName: "level"))
    var isolationLevel: IsolationLevel?

    @Option(help: ArgumentHelp("Print each record in this format.", valueName: "text"))
    var format: String?

    @Option(
        name: .customLong("property"),
        help: ArgumentHelp(
            "A formatter property of Kafka's console consumer, such as print.key=true.",
            valueName: "key=value", visibility: .hidden))
    var properties: [KeyValue] = []

    @Option(
        help: ArgumentHelp(
            "Show and filter keys in this format. (default: the topic's strom.key.format)",
            valueName: "format"))
    var keyFormat: KeyFormat?

    @OptionGroup var filtering: FilterOptions
    @OptionGroup var decoding: DecodingOptions
    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard (topic == nil) != (matching == nil) else {
            throw ValidationError("Name a topic, or use --matching.")
        }
        if follow, to != nil {
            throw ValidationError("--follow and --to cannot be used together.")
        }
        if let count, count < 0 { throw ValidationError("--count cannot be negative.") }
        guard group == nil || (partition.isEmpty && to == nil) else {
            throw ValidationError("--group cannot be used together with --partition or --to.")
        }
        if share != nil { try validateShare(isolationLevel) }
        if let word = format?.lowercased(), ["csv", "tsv", "json", "table"].contains(word) {
            let hint: String =
                word == "json"
                ? "--json prints JSON"
                : "`\(commandLine("table read", topic ?? "TOPIC")) --csv` prints CSV"
            throw ValidationError("--format takes tokens such as %k and %s; \(hint).")
        }
        _ = try printer()
    }

    private func validateShare(_ isolation: IsolationLevel?) throws {
        guard share != "" else { throw ValidationError("--share needs the name of a group.") }
        guard group == nil, partition.isEmpty, to == nil, filtering.condition == nil else {
            throw ValidationError(
                "--share cannot be used together with --group, --partition, --to or --where: the group chooses the records."
            )
        }
        guard isolation != .readCommitted else {
            throw ValidationError(
                "With --share, the group has the isolation level: `strom config set --group NAME share.isolation.level=read_committed`."
            )
        }
    }

    /// How the records are printed.
    func printer() throws -> RecordPrinter {
        if try filtering.fieldList() != nil {
            guard format == nil, properties.isEmpty else {
                throw ValidationError(
                    "--fields cannot be used together with --format or --property.")
            }
            return .fields
        }
        if options.json { return .json }
        if !properties.isEmpty {
            do { return .kafka(try KafkaFormat(properties)) } catch {
                throw ValidationError("--property: \(error).")
            }
        }
        return try RecordPrinter(format: format ?? "%s\\n")
    }

    /// Whether all values are printed as they are, so that the topic's settings do not matter.
    private var printsOnlyValues: Bool {
        [format, filtering.condition, filtering.fields].allSatisfy { $0 == nil }
            && properties.isEmpty
            && !options.json && decoding.parts.isEmpty
    }

    func run() throws {
        let client = try options.client(movesRecords: true)
        let properties = try options.properties()
        for (place, option) in [(from, "--from"), (to, "--to")] {
            if case .time(let time)? = place { Notice.print(time, for: option) }
        }
        let decoder =
            try printsOnlyValues
            ? nil
            : decoding.decoder(
                options, client, keyFormat: keyFormat, filtering,
                needsRegistry: topic != TopicName.consumerOffsets)
        let isolation: IsolationLevel? =
            try properties.value(of: "isolation.level") ?? isolationLevel
        var run = ConsumeRun(
            client: client, printer: try printer(), decoder: decoder,
            isolation: isolation,
            left: count ?? .max, follows: follow, idleMs: idleTimeout?.milliseconds)
        run.filter = decoder?.options.filter
        let source = PartitionSource(topic: topic, pattern: matching, only: partition)
        if let matching, !follow, try source.topics(by: client).isEmpty {
            throw Failure.noMatch(matching)
        }
        if let share {
            try validateShare(isolation)
            // Each run that fails with records in hand uses up one of their delivery attempts.
            try decoder?.checkRegistry()
            let member = QueueMember(client, group: share)
            try member.begin(source.partitions(by: client), at: from)
            try QueueRun(self, as: member, decoder: decoder).read(source)
        } else if let group = group ?? properties["group.id"] {
            try run.read(source, as: group, from: from ?? .beginning)
        } else {
            try run.plan(source, from: from ?? .beginning, to: to)
            follow ? try run.follow(source) : try run.read()
        }
        try decoder?.finish()
        try run.finish()
    }
}

extension IsolationLevel: ExpressibleByArgument {
    /// The names of Kafka's own setting `isolation.level`.
    package init?(argument: String) {
        switch argument {
        case "read_uncommitted": self = .readUncommitted
        case "read_committed": self = .readCommitted
        default: return nil
        }
    }

    package static var allValueStrings: [String] { ["read_uncommitted", "read_committed"] }
}
