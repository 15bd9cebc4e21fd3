import Encoding
import KafkaProtocol
import SimulationCore
import TableReading
import Testing

/// Reads a topic page by page while it changes, and compares the result with the last value of each key.
@Suite struct TableReaderTests {
    /// A client, which asks either of two brokers.
    private final class Client {
        let topic: MemoryTopic
        let brokers: [MemorySource]
        /// The request for the next page of each partition, and the partition's end when the read was planned.
        var plan: [(request: PageRequest, end: Offset)] = []
        private var topicID: String?

        init(seed: UInt64) {
            let topic = MemoryTopic(seed: seed)
            for _ in 0..<topic.random.number(in: 5..<100) { topic.change() }
            self.topic = topic
            brokers = [MemorySource(of: topic), MemorySource(of: topic)]
        }

        /// Repeats a request that fails only until the lake table has caught up with a rescaling.
        private func ask<Answer>(_ request: (TableReader) throws -> Answer) throws -> Answer {
            let broker = topic.random.pick(brokers)
            do {
                return try request(broker.reader(topicID: topicID))
            } catch let error as TableReadError where error.kind == .unavailable {
                for _ in 0..<3 { topic.partitions.indices.forEach(topic.commit) }
                return try request(broker.reader(topicID: topicID))
            }
        }

        func describe() throws {
            let table = try ask { try $0.describe() }
            topicID = table["topicId"]?.string
            plan = try zip(Int32(0)..., table["partitions"]?.items ?? []).map { index, partition in
                var request = PageRequest(partition: index)
                request.from = Offset(rawValue: try #require(partition["startOffset"]?.integer))
                request.origin = partition["origin"]?.string.flatMap { ReadOrigin($0) }
                return (request, Offset(rawValue: try #require(partition["endOffset"]?.integer)))
            }
        }

        /// Returns the records that have become the rows of a partition up to `end`.
        func read(_ index: Int, upTo end: Offset, whileChanging: Bool) throws -> [MemoryTopic.Entry]
        {
            var entries: [MemoryTopic.Entry] = []
            var pageCount = 0
            while let from = plan[index].request.from, from < end {
                while whileChanging, topic.random.happens(0.4) { topic.change() }
                plan[index].request.end = min(end, from.advanced(by: 6))
                let page = try ask { try $0.read(plan[index].request) }
                plan[index].request.from = page.next
                entries += try Self.offsets(in: page.rows.bytes).map { offset in
                    try #require(topic.partitions[index].history.first { $0.offset == offset })
                }
                pageCount += 1
                try #require(pageCount < 200, "the reader makes no progress")
            }
            return entries
        }

        /// Reads an Arrow stream with one column of numbers: a schema, a batch's header, the numbers, and an end mark.
        private static func offsets(in stream: [UInt8]) -> [Int64] {
            var words = [Int64](repeating: 0, count: stream.count / 8)[...]
            for (index, byte) in stream.enumerated() {
                words[index / 8] |= Int64(byte) << (index % 8 * 8)
            }
            for _ in 0..<2 { words = words.dropFirst(1 + Int((words.first ?? 0) >> 32) / 8) }
            return words.dropLast()
        }
    }

    private static let seeds: Range<UInt64> = 0..<120

    /// Runs a read for each seed; it may fail only by saying that offsets are lost or that the topic has changed.
    private func check(_ read: (Client, _ seed: UInt64) throws -> Void) throws {
        var complete: [Client] = []
        var refusals: [TableReadError.Kind] = []
        for seed in Self.seeds {
            let client = Client(seed: seed)
            do {
                try client.describe()
                try read(client, seed)
                complete.append(client)
            } catch let error as TableReadError {
                #expect(
                    [.offsetsLost, .topicChanged].contains(error.kind), "seed \(seed): \(error)")
                refusals.append(error.kind)
            }
        }
        #expect(complete.count > Self.seeds.count / 2)
        #expect(complete.count { $0.topic.partitions.count > 1 } > Self.seeds.count / 6)
        #expect(
            complete.count { $0.brokers.contains { $0.lakeReadCount > 0 } } > Self.seeds.count / 6)
        #expect(refusals.contains(.offsetsLost))
        #expect(refusals.contains(.topicChanged))
    }

    @Test func `a snapshot has exactly the rows of the time when it was planned, or fails`() throws
    {
        try check { client, seed in
            let wanted = client.topic.rows
            var found: [MemoryTopic.Entry] = []
            for (index, (_, end)) in client.plan.enumerated() {
                client.plan[index].request.snapshot = end
                found += try client.read(index, upTo: end, whileChanging: true)
            }
            #expect(found.map(\.key).sorted() == wanted.keys.sorted(), "seed \(seed)")
            #expect(found.allSatisfy { wanted[$0.key] == $0.value }, "seed \(seed)")
        }
    }

    @Test(arguments: [false, true])
    func `a reader that applies all records ends with the current rows, or fails`(
        beginsWithSnapshot: Bool
    ) throws {
        try check { client, seed in
            var rows: [UInt8: Int] = [:]
            // Children come first, so that a stale row of a parent would win.
            for (index, (_, end)) in client.plan.enumerated().reversed() {
                if beginsWithSnapshot { client.plan[index].request.snapshot = end }
                for entry in try client.read(index, upTo: end, whileChanging: true) {
                    rows[entry.key] = entry.value
                }
            }
            for index in client.plan.indices {
                let end = Offset(rawValue: client.topic.partitions[index].range.upperBound)
                for entry in try client.read(index, upTo: end, whileChanging: false) {
                    rows[entry.key] = entry.value
                }
            }
            // A reader at the end learns of a rescaling by its next poll.
            try client.describe()
            #expect(rows == client.topic.rows, "seed \(seed)")
        }
    }
}
