import Administration
internal import ArgumentParser
import Commands
internal import Encoding
import KafkaClient
import KafkaProtocol
import UserInput

/// `strom topic offsets`.
struct TopicOffsets: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "offsets",
        abstract: "Show the offset of a time in each partition.",
        discussion: """
            Partitions that have no record at or after the time are left out. If one has
            no leader, the exit code is 1.

            TIMES (--at)
              earliest, latest       the first record; after the last record
              max-timestamp          the record with the largest timestamp
              earliest-local         the first record on the leader's disk
              latest-tiered          the last record in remote storage
              2026-12-01T10:00       the first record at or after this time, in UTC
              -90m                   the same, 90 minutes ago

            EXAMPLES
              strom topic offsets orders
              strom topic offsets orders:0,3 --at 2026-12-01
              strom topic offsets 'orders-.*' --at -1h --json
            """)

    @Argument(
        help: ArgumentHelp(
            "Topics, or some of their partitions. (default: all topics)", valueName: "topic[:n,n]"))
    var topics: [TopicSelection] = []

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("The time. (default: latest)", valueName: "time"),
        transform: { try OffsetTime($0) })
    var at = OffsetTime.latest

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client()
        if let time = at.time { Notice.print(time, for: "--at") }
        let partitions = try TopicSelection.places(of: topics, by: client)
        let found = try client.offsets(at.query, of: partitions).sorted { $0.key < $1.key }
        try print(found)
        if !KafkaTool.isCalled { try client.requireLeaders(of: partitions) }
    }

    private func print(_ found: [(key: PartitionName, value: FoundOffset)]) throws {
        guard !options.json else { return try Output.print(.array(found.map(json(of:_:)))) }
        guard !KafkaOutput.isWanted else {
            return try Output.print(found.map { "\($0.topic):\($0.index):\($1.offset)" })
        }
        var table = Table("TOPIC", "PARTITION", "OFFSET")
        for (partition, found) in found {
            table.add(partition.topic, "\(partition.index)", "\(found.offset)")
        }
        try Output.print(table.lines)
    }

    private func json(of partition: PartitionName, _ found: FoundOffset) -> JSON {
        .object([
            ("topic", .string(partition.topic)), ("partition", JSON(partition.index)),
            ("offset", JSON(found.offset.rawValue)),
            (
                "timestamp",
                found.timestamp < 0 ? .null : JSON(found.timestamp)
            ),
        ])
    }
}

/// The time whose offset is looked up: a point in time, a name such as `latest`, or kafka-get-offsets' number for it.
struct OffsetTime {
    let query: OffsetQuery
    /// The point in time; nil for a named position such as `earliest`.
    let time: PointInTime?

    static let latest = OffsetTime(.end)

    private static let names: [(name: String, number: String?, query: OffsetQuery)] = [
        ("latest", "-1", .end), ("earliest", "-2", .beginning), ("max-timestamp", "-3", .newest),
        ("earliest-local", "-4", .firstLocal), ("latest-tiered", "-5", .lastTiered),
        ("earliest-pending-upload", "-6", .firstPendingUpload), ("end", nil, .end),
        ("beginning", nil, .beginning),
    ]

    private init(_ query: OffsetQuery) {
        self.query = query
        time = nil
    }

    init(_ text: String) throws(InputError) {
        if let known = Self.names.first(where: { $0.name == text || $0.number == text }) {
            query = known.query
            time = nil
        } else {
            let time = try PointInTime(text)
            query = .atOrAfter(time.milliseconds)
            self.time = time
        }
    }
}
