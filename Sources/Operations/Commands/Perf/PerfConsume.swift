import Administration
internal import ArgumentParser
import KafkaClient
import KafkaProtocol
import Syscalls

/// `strom perf consume`.
struct PerfConsume: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "consume",
        abstract: "Read the records of a topic, and print rate and latency.",
        discussion: """
            Reads all records that the topic has now, one partition after the other. The
            latency is that of a fetch.

            EXAMPLES
              strom perf consume test
              strom perf consume test --count 1000000 --json
            """)

    @Argument(help: "The topic.")
    var topic: String

    @Option(name: [.customShort("c"), .long], help: "Stop after this many records.")
    var count: Int?

    @OptionGroup var options: ClientOptions

    func run() throws {
        let client = try options.client(movesRecords: true)
        let source = PartitionSource(topic: topic, pattern: nil, only: [])
        let partitions = try source.partitions(by: client)
        let first = try client.offsets(.beginning, of: partitions)
        let end = try client.offsets(.end, of: partitions)
        try client.requireLeaders(of: partitions)
        var records = 0
        var byteCount = 0
        var latencies: [Int] = []
        let begin = Instant.now()
        for partition in partitions {
            var next = first[partition]?.offset ?? .zero
            var wait = client.wait()
            while next < end[partition]?.offset ?? .zero, records < count ?? .max {
                let asked = Instant.now()
                let before = next
                let fetched = try client.fetch(
                    topic: partition.topic, partition: partition.index, from: next, maxWaitMs: 500)
                latencies.append(asked.microsecondsToNow)
                next = try fetched.forEachRecord { _, record in
                    records += 1
                    byteCount += (record.key?.byteCount ?? 0) + (record.value?.byteCount ?? 0)
                    return records < count ?? .max
                }
                if next > before { wait = client.wait() }
                try wait.check(forRecordAt: next.rawValue, of: partition)
            }
        }
        let report = PerfReport(
            records: records, byteCount: byteCount,
            milliseconds: Instant.now().milliseconds(since: begin), latencies: latencies)
        try options.json ? Output.print(report.json) : Output.print(report.lines)
    }
}
