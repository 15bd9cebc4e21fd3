import Bytes
package import KafkaClient
import KafkaProtocol
import SchemaFormats
import Syscalls

/// Writes the records of a ``KeyRepair`` in transactions, each of which it aborts if somebody else has written meanwhile.
package struct RepairWriter {
    /// A record to write.
    struct Move {
        var partition: Int32
        var key: SpelledKey
        var value: [UInt8]?
        var headers: [(name: String, value: [UInt8]?)] = []
        var timeMs: Int64
    }

    private let leaders: TopicLeaders
    /// Where the logs end if nobody else writes.
    private var ends: [Offset]

    private static let batchBytes: Int = 16 << 10

    init(_ leaders: TopicLeaders, ends: [Offset]) {
        self.leaders = leaders
        self.ends = ends
    }

    /// Aborts the transaction of an earlier repair that was interrupted, which hides the end of the log.
    package static func abortEarlier(of leaders: TopicLeaders) throws {
        for each in try leaders.client.transactions()
        where each.state == TransactionState.ongoing.name
            && each.id.hasPrefix(prefix(for: leaders))
        {
            try leaders.client.fence(transactionalID: each.id)
        }
    }

    private static func prefix(for leaders: TopicLeaders) -> String {
        "strom-repair-\(leaders.id)-"
    }

    static func changed(_ topic: String) -> Failure {
        Failure(
            "topic \(topic) has changed during the repair",
            advice: "Stop its producers, let their transactions end, and repeat the command.")
    }

    /// Writes one transaction, with the tombstones first.
    mutating func write(_ moves: [Move]) throws {
        var transaction: ProducerTransaction = try ProducerTransaction(
            prefix: Self.prefix(for: leaders), by: leaders.client)
        let partitions: Set<Int32> = Set(moves.map(\.partition))
        do {
            try transaction.add(partitions, of: leaders.name, by: leaders.client)
            try send(moves.filter { $0.value == nil }, in: &transaction)
            // A topic with LogAppendTime must also give the copies a later time than the tombstones.
            Thread.sleep(milliseconds: 2)
            try send(moves.filter { $0.value != nil }, in: &transaction)
            for move in moves {
                ends[Int(move.partition)] = ends[Int(move.partition)].advanced(by: 1)
            }
            let found = leaders.ranges(of: Array(leaders.partitions), .readUncommitted)
            guard try leaders.partitions.map({ try found[$0]?.get().upperBound }) == ends else {
                throw Self.changed(leaders.name)
            }
            try transaction.commit(by: leaders.client)
        } catch {
            try? leaders.client.fence(transactionalID: transaction.id)
            throw error
        }
        for partition in partitions { ends[Int(partition)] = ends[Int(partition)].advanced(by: 1) }
        try awaitMarkers()
    }

    private func send(_ moves: [Move], in transaction: inout ProducerTransaction) throws {
        for (partition, all) in Dictionary(grouping: moves, by: \.partition) {
            var rest: ArraySlice<Move> = all[...]
            while !rest.isEmpty {
                var builder: RecordBatchBuilder = RecordBatchBuilder()
                var count: Int = 0
                while let move = rest.first,
                    count == 0
                        || builder.byteCount + move.key.bytes.count + (move.value?.count ?? 0)
                            < Self.batchBytes
                {
                    let named = move.key.header.map {
                        [(name: RecordPart.key.header, value: Optional($0))]
                    }
                    builder.append(
                        timestamp: move.timeMs, key: move.key.bytes, value: move.value,
                        headers: move.headers + (named ?? []))
                    rest.removeFirst()
                    count += 1
                }
                transaction.stamp(&builder.header, for: partition)
                let batch: ByteBuffer = builder.finish()
                let results = try leaders.client.produce(
                    batch, topic: leaders.name, [(partition, batch.count)],
                    transactionalID: transaction.id)
                for result in results.values { _ = try result.get() }
                transaction.count(count, in: partition)
            }
        }
    }

    /// The next census must see the transaction.
    private func awaitMarkers() throws {
        for _ in 0..<1000 {
            if zip(try leaders.stableRanges(), ends).allSatisfy({ $0.upperBound >= $1 }) {
                return
            }
            Thread.sleep(milliseconds: 30)
        }
        throw Self.changed(leaders.name)
    }
}
