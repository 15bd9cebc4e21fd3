import Administration
internal import ArgumentParser
import Commands
import KafkaClient
import Syscalls

/// `strom top`.
struct Top: ParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        abstract: "Show the busiest partitions, topics, users and clients.",
        discussion: """
            In a terminal it shows each new sample until you press Ctrl-C. Otherwise it
            prints one, and the exit code is 1 if the clients of a broker are missing.
            IN/S and OUT/S are the bytes of records that clients write and read, without
            replication. It needs DESCRIBE on the cluster.

            EXAMPLES
              strom top
              strom top --topic orders --partition 3
              strom top --sample 10 --limit 20 --json
            """)

    @OptionGroup var sample: SampleOptions

    @Option(help: ArgumentHelp("The number of rows in each table.", valueName: "count"))
    var limit: Int = 5

    @Flag(help: "Print one sample, also in a terminal.")
    var once: Bool = false

    @OptionGroup var options: ClientOptions

    func validate() throws {
        guard limit > 0 else { throw ValidationError("--limit must be at least 1.") }
    }

    func run() throws {
        let client: KafkaClient = try options.client()
        var activity: ClientActivity = try ClientActivity(sample.scope, by: client)
        while Output.isTerminal, !once, !options.json {
            // The cursor goes home, and the screen is cleared.
            try StandardStream.output.write("\u{1b}[H\u{1b}[J")
            try Output.print(blocks: tables(of: activity) + [activity.gaps])
            // Without a broker that counts, nothing else would take time.
            if !activity.missing.isEmpty { Thread.sleep(milliseconds: 1000) }
            activity = try ClientActivity(sample.scope, by: client)
        }
        if options.json {
            try Output.print(activity.top(limit: limit))
        } else {
            try Output.print(blocks: tables(of: activity))
        }
        try activity.requireAllBrokers()
    }

    private func tables(of activity: ClientActivity) -> [[String]] {
        let partitions: [ClientActivity.Place] = activity.partitions
        guard let hottest = partitions.first else {
            return [["no client has written or read records during the sample"]]
        }
        let rates: [ClientColumn] = [.bytesIn, .bytesOut, .requests, .throttled]
        let step: String =
            "The clients of the busiest partition: strom clients --topic=\(hottest.topic) "
            + "--partition \(hottest.partition ?? 0)\(options.repeated)"
        return [
            lines(of: partitions, "PARTITION"), lines(of: activity.topics, "TOPIC"),
            ClientColumn.lines(
                of: activity.busiest(by: .user).prefix(limit), [.user, .connections] + rates),
            ClientColumn.lines(
                of: activity.busiest(by: .connection).prefix(limit),
                [.client, .user, .address, .broker] + rates),
        ] + (sample.partition == nil ? [[step]] : [])
    }

    private func lines(of places: [ClientActivity.Place], _ heading: String) -> [String] {
        var table: Table = Table(heading, "IN/S", "OUT/S", "RECORDS IN/S")
        for place in places.prefix(limit) {
            table.add(
                place.topic + (place.partition.map { ":\($0)" } ?? ""),
                ClientColumn.bytes(place.rates.bytesIn), ClientColumn.bytes(place.rates.bytesOut),
                ClientColumn.count(place.rates.recordsIn))
        }
        return table.lines
    }
}
