import Bytes
package import KafkaClient
import KafkaProtocol
import RecordText
import SchemaFormats
import Syscalls

/// Writes the records of a ``KeyRepair`` in transactions, each of which it aborts if somebody else has written meanwhile.
package struct RepairWriter {
    /// A record to write.
    struct Move {
        var partition: Int32
        var key: SerializedKey
        var value: [UInt8]?
        var headers: [(name: String, value: [UInt8]?)] = []
        var timeMs: Int64
    }

    private let leaders: TopicLeaders
    /// Where the logs end if nobody else writes.
    private var ends: [Offset]
    /// Whether each leader gives the records the time of its own clock.
    private let hasAppendTimes: Bool

    private static let batchBytes: Int = 16 << 10
    /// The longest wait for a leader whose clock is behind; it is well within the transaction timeout.
    private static let maxSkewMs: Int64 = 60_000
    /// The longest wait for a leader's search, which is also within that timeout, and goes on afterwards.
    private static let maxSearchMs: Int64 = 120_000

    init(_ leaders: TopicLeaders, ends: [Offset], hasAppendTimes: Bool) {
        self.hasAppendTimes = hasAppendTimes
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
        let tombstones: [Move] = moves.filter { $0.value == nil }
        do {
            try transaction.add(partitions, of: leaders.name, by: leaders.client)
            try send(tombstones, in: &transaction)
            let newest: Int64 =
                try times(of: tombstones, at: ends.map { $0.advanced(by: -1) }).values.max() ?? .min
            // Between partitions the later record wins, so a copy is sent again until it is later than the tombstones.
            var copies: [Move] = moves.filter { $0.value != nil }
            while !copies.isEmpty {
                let firsts: [Offset] = ends
                try send(copies, in: &transaction)
                let early: [Int32: Int64] = try times(of: copies, at: firsts).filter {
                    $1 <= newest
                }
                copies.removeAll { early[$0.partition] == nil }
                guard let oldest = early.values.min() else { break }
                guard newest - oldest < Self.maxSkewMs else {
                    throw Failure(
                        "the clocks of the leaders of topic \(leaders.name) differ by over a minute",
                        advice: "Set them right, and repeat the command.")
                }
                Thread.sleep(milliseconds: Int(newest - oldest) + 1)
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

    /// Returns the log append time at the given offset in each partition of `moves`; empty if the topic uses create times.
    private func times(of moves: [Move], at offsets: [Offset]) throws -> [Int32: Int64] {
        var found: [Int32: Int64] = [:]
        for partition in Set(moves.map(\.partition)) where hasAppendTimes {
            let offset: Offset = offsets[Int(partition)]
            try leaders.client.fetch(
                topic: leaders.name, partition: partition, from: offset, maxWaitMs: 5000,
                maxBytes: 1, isolation: .readUncommitted
            ).read(offset..<offset.advanced(by: 1), reserving: ReservedMemory { _ in }) {
                place, _ in
                found[partition] = place.timestamp
                return false
            }
            guard found[partition] != nil else { throw Self.changed(leaders.name) }
        }
        return found
    }

    private mutating func send(_ moves: [Move], in transaction: inout ProducerTransaction) throws {
        for (partition, all) in Dictionary(grouping: moves, by: \.partition) {
            var rest: ArraySlice<Move> = all[...]
            while !rest.isEmpty {
                // The topic may have taken a large record only because it was compressed.
                let isLarge: Bool = rest.first?.value?.count ?? 0 > Self.batchBytes
                var builder: RecordBatchBuilder = RecordBatchBuilder(
                    compression: Compression(isLarge ? .zstd : .none))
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
                if case .failure(let error)? = try send(batch, to: partition, in: transaction.id) {
                    throw Failure(
                        "partition \(partition) of \(leaders.name) refuses the repair: \(error.message)",
                        advice:
                            "No row is lost. Repeat the command when its replicas are in sync, or when the topic's settings allow its old records again."
                    )
                }
                ends[Int(partition)] = ends[Int(partition)].advanced(by: count)
                transaction.count(count, in: partition)
            }
        }
    }

    /// Sends a batch again while its leader looks for the rows of misplaced tombstones, for which it reads its log.
    private func send(_ batch: borrowing ByteBuffer, to partition: Int32, in transaction: String)
        throws -> Result<Offset?, ClientError>?
    {
        let begun: Instant = .now()
        while true {
            let result: Result<Offset?, ClientError>? = try leaders.client.produce(
                batch, topic: leaders.name, [(partition, batch.count)], transactionalID: transaction
            )[partition]
            guard case .failure(.refused(.notLeaderOrFollower, _, _))? = result,
                Instant.now().milliseconds(since: begun) < Self.maxSearchMs
            else { return result }
            Thread.sleep(milliseconds: 30)
        }
    }

    /// Waits until the last stable offsets have passed the commit markers, so that the next audit sees the transaction.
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
