internal import ArgumentParser
import KafkaClient
import KafkaProtocol
import Syscalls

/// `strom perf produce`.
struct PerfProduce: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "produce",
        abstract: "Write records of random bytes, and print rate and latency.",
        discussion: """
            One connection sends one batch after the other, so this is not the limit of
            the cluster. The latency is that of a batch.

            EXAMPLES
              strom perf produce test
              strom perf produce test --count 1000000 --size 1000 --codec zstd --json
              strom perf produce test --rate 10000 --acks 1
            """)

    @Argument(help: "The topic. The records stay in it.")
    var topic: String

    @Option(name: [.customShort("c"), .long], help: "The number of records.")
    var count = 100_000

    @Option(help: ArgumentHelp("The size of a value.", valueName: "bytes"))
    var size = 100

    @Option(
        help: ArgumentHelp(
            "Send no more records per second; -1 for no limit.", valueName: "records"))
    var rate: Int?

    @Option(name: [.customShort("z"), .long], help: "Compress batches with this codec.")
    var codec = CodecName.none

    @Option(help: "Wait until all replicas in sync have a record, the leader (1), or nobody (0).")
    var acks = Acknowledgement.all

    @Option(help: ArgumentHelp("The size of a batch.", valueName: "bytes"))
    var batchBytes = 16_384

    @OptionGroup var options: ClientOptions

    /// The number of different values; a prime stride of 7,919 visits all of them before one repeats.
    private static let variety = 65_536

    func validate() throws {
        guard count > 0, 0...100_000_000 ~= size, batchBytes > 0, rate != 0 else {
            throw ValidationError(
                "--count and --batch-bytes must be positive, and --rate cannot be 0.")
        }
    }

    func run() throws {
        let properties = try options.properties()
        let codec = try properties.value(of: "compression.type") ?? codec
        let producer = try RecordProducer(
            try options.producingClient(), topic: topic, compression: Compression(codec.codec),
            acknowledged: try properties.value(of: "acks") ?? acks,
            batchBytes: try properties.value(of: "batch.size") ?? batchBytes)
        // Letters compress a little, as most data does. Each value is a different slice of this buffer.
        let letters = RandomBytes.bytes(size + Self.variety).map { UInt8(ascii: "a") + $0 % 26 }
        var latencies: [Int] = []
        let begin = Instant.now()
        for number in 0..<count {
            if let rate, rate > 0 { Self.wait(until: begin, number, rate) }
            let sent = Instant.now()
            let before = producer.batchCount
            let start = number * 7919 % Self.variety
            let value = unsafe letters.span.bytes.extracting(start..<start + size)
            try producer.send(key: nil, value: value, timestamp: .now(), number: number)
            if producer.batchCount > before { latencies.append(sent.microsecondsToNow) }
        }
        let last = Instant.now()
        try producer.flush()
        latencies.append(last.microsecondsToNow)
        let report = PerfReport(
            records: count, byteCount: count * size,
            milliseconds: Instant.now().milliseconds(since: begin), latencies: latencies)
        try options.json ? Output.print(report.json) : Output.print(report.lines)
    }

    /// Waits until a record may be sent.
    private static func wait(until begin: Instant, _ number: Int, _ rate: Int) {
        let due = Int64(number) * 1000 / Int64(rate)
        let early = due - Instant.now().milliseconds(since: begin)
        if early > 0 { Thread.sleep(milliseconds: Int(early)) }
    }
}

extension Instant {
    /// How long ago it was.
    var microsecondsToNow: Int { Int((Instant.now().nanoseconds - nanoseconds) / 1000) }
}
