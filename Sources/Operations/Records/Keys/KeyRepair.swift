import Bytes
import Configuration
import Encoding
import Fields
import KafkaClient
import KafkaProtocol
import SchemaCore
import SchemaFormats
package import Spooling
import Syscalls

/// Leaves each key of a topic one place: in the newest form, and in the partition to which its producers send that.
///
/// A key gets tombstones for its other places, and then a copy of its newest record. The tombstones alone would delete
/// the row, so both are in one transaction. A key with more than two places needs more than one repair.
package final class KeyRepair {
    /// The keys that were written, or would be.
    package private(set) var keyCount: Int = 0
    private let census: KeyCensus
    private let schemas: KeySchemas
    private let declared: KeyPartitioner?
    private let mayMove: Bool
    private var due: NumberPiles
    /// The form of the newest key, with the hash that is known to place it.
    private lazy var home: (use: KeyForms.Use, partitioner: KeyPartitioner)? = {
        guard mayMove, let use = census.forms.newest else { return nil }
        return (declared ?? census.forms.certainPartitioner(of: use)).map { (use, $0) }
    }()

    /// A record to write.
    private struct Move {
        var partition: Int32
        var key: SpelledKey
        var value: [UInt8]?
        var headers: [(name: String, value: [UInt8]?)] = []
        var timeMs: Int64
    }

    private struct RecordID: Hashable {
        let partition: Int32
        let offset: Int64
    }

    /// The limits of one transaction, whose records are in memory together.
    private static let maxKeys: Int = 50_000
    private static let maxBytes: Int = 64 << 20
    private static let batchBytes: Int = 16 << 10

    /// Runs a census, and notes the keys that may need a repair.
    package init(
        after census: KeyCensus, _ partitioning: String, _ schemas: KeySchemas, _ spool: Spool
    ) throws {
        self.census = census
        self.schemas = schemas
        declared = KeyPartitioner(rawValue: partitioning)
        mayMove = partitioning != TopicConfiguration.KeyPartitioning.custom.rawValue
        due = NumberPiles(spool)
        var count: Int = 0
        try census.run { places in
            guard places.stale != nil || isAwayFromHome(places.newest) else { return }
            let size: Int = min(Self.maxKeys, 1 + Self.maxBytes / max(1, census.recordBytes))
            try due.append(places.numbers, to: count / size)
            count += 1
        }
    }

    /// Whether the partitions of the keys were left as they are, because no hash is known to be that of the producers.
    package var lacksPartitioner: Bool { mayMove && home == nil && !census.forms.isEmpty }

    private func isAwayFromHome(_ place: KeyPlace) -> Bool {
        guard let home, place.isLive else { return false }
        return census.form(of: place) != home.use.form
            || !place.traits.contains(KeyTraits(placedBy: home.partitioner))
    }

    /// Writes the records, or with `isDry` only counts the keys; it fails if somebody else writes to the topic.
    package func run(isDry: Bool) throws {
        var ends: [Offset] = census.ranges.map(\.upperBound)
        let writer: KeyWriter? = try home.flatMap { home in
            try home.use.form.flatMap {
                try schemas.writer(of: $0, escapesText: home.use.escapesText)
            }
        }
        for pile in 0..<due.count {
            let numbers: [Int64] = try due.numbers(in: pile)
            let keys: [IdentityPlaces] = stride(
                from: 0, to: numbers.count, by: IdentityPlaces.width
            ).map {
                IdentityPlaces(numbers[$0..<$0 + IdentityPlaces.width])
            }
            let records: [RecordID: Move] = try read(keys)
            let moves: [[Move]] = try keys.map { try self.moves(of: $0, records, writer) }
            keyCount += moves.count { !$0.isEmpty }
            let all: [Move] = Array(moves.joined())
            if !isDry, !all.isEmpty { try write(all, behind: &ends) }
        }
    }

    private func read(_ keys: [IdentityPlaces]) throws -> [RecordID: Move] {
        let newest: Set<RecordID> = Set(keys.map { Self.id(of: $0.newest) })
        let wanted: Set<RecordID> = newest.union(keys.compactMap(\.stale).map(Self.id))
        var records: [RecordID: Move] = [:]
        for id in wanted.sorted(by: { ($0.partition, $0.offset) < ($1.partition, $1.offset) })
        where records[id] == nil {
            _ = try census.read(id.partition, from: Offset(rawValue: id.offset)) { place, record in
                let found: RecordID = RecordID(
                    partition: id.partition, offset: place.offset.rawValue)
                guard wanted.contains(found), let key = record.key?.array else { return }
                var headers: [(name: String, value: [UInt8]?)] = []
                record.forEachHeader {
                    headers.append(
                        (String(decoding: $0.name.array, as: UTF8.self), $0.value?.array))
                }
                let name: String = RecordPart.key.header
                records[found] = Move(
                    partition: id.partition,
                    key: SpelledKey(key, header: headers.last { $0.name == name }?.value),
                    value: newest.contains(found) ? record.value?.array : nil,
                    headers: headers.filter { $0.name != name }, timeMs: place.timestamp)
            }
        }
        return records
    }

    private static func id(of place: KeyPlace) -> RecordID {
        RecordID(partition: place.partition, offset: place.offset)
    }

    /// The tombstones of a key, and then its record; empty if it is where it belongs.
    private func moves(of places: IdentityPlaces, _ records: [RecordID: Move], _ writer: KeyWriter?)
        throws
        -> [Move]
    {
        guard let newest = records[Self.id(of: places.newest)] else { throw changed }
        var copy: Move = newest
        if let home, newest.value != nil {
            let isAtHome: Bool = census.form(of: places.newest) == home.use.form
            let respelled: SpelledKey? = isAtHome ? newest.key : try respell(newest.key, by: writer)
            copy.key = respelled ?? newest.key
            // Keys of another type may have a producer with another hash.
            if respelled != nil || declared != nil {
                copy.partition = home.partitioner.partition(
                    of: copy.key.bytes, count: census.ranges.count)
            }
        }
        let old: [Move] = try [places.stale, places.newest.isLive ? places.newest : nil].compactMap
        { place in
            guard let place else { return nil }
            guard let record = records[Self.id(of: place)] else { throw changed }
            let isKept: Bool =
                record.partition == copy.partition && record.key.bytes == copy.key.bytes
            return isKept && copy.value != nil ? nil : record
        }
        guard !old.isEmpty else { return [] }
        // Between partitions, the timestamp decides which record a look-up finds.
        let now: Int64 = max(Timestamp.now().rawValue, newest.timeMs)
        copy.timeMs = now + 1
        let tombstones: [Move] = old.map { Move(partition: $0.partition, key: $0.key, timeMs: now) }
        return copy.value == nil ? tombstones : tombstones + [copy]
    }

    /// Nil if the home's form cannot have this key.
    private func respell(_ key: SpelledKey, by writer: KeyWriter?) throws -> SpelledKey? {
        let keys: TopicKeys = census.keys
        let identity: [UInt8] = try keys.identity(of: key.bytes, header: key.header) ?? key.bytes
        let text: [UInt8] = Array(identity[(identity.firstIndex(of: 0).map { $0 + 1 } ?? 0)...])
        let plain: JSON = .string(String(decoding: identity, as: UTF8.self))
        let row: [UInt8] = try keys.rowKey(of: key.bytes, header: key.header)
        for case let value? in [try? JSON.read(text, numbers: .exact), plain] {
            guard let new = writer == nil ? SpelledKey(identity) : try? writer?.spell(value) else {
                continue
            }
            if try keys.rowKey(of: new.bytes, header: new.header) == row { return new }
        }
        return nil
    }

    private var changed: Failure {
        Failure(
            "topic \(census.leaders.name) has changed during the repair",
            advice: "Stop its producers, let their transactions end, and repeat the command.")
    }

    /// Writes one transaction to logs that must end at `ends`, and updates those.
    private func write(_ moves: [Move], behind ends: inout [Offset]) throws {
        let leaders: TopicLeaders = census.leaders
        var transaction: ProducerTransaction = try ProducerTransaction(
            prefix: "strom-repair-", by: leaders.client)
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
                throw changed
            }
            try transaction.commit(by: leaders.client)
        } catch {
            try? leaders.client.fence(transactionalID: transaction.id)
            throw error
        }
        for partition in partitions { ends[Int(partition)] = ends[Int(partition)].advanced(by: 1) }
        try awaitMarkers(before: ends)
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
                let results = try census.leaders.client.produce(
                    batch, topic: census.leaders.name, [(partition, batch.count)],
                    transactionalID: transaction.id)
                for result in results.values { _ = try result.get() }
                transaction.count(count, in: partition)
            }
        }
    }

    /// The next census must see the transaction.
    private func awaitMarkers(before ends: [Offset]) throws {
        for _ in 0..<1000 {
            if zip(try census.leaders.stableRanges(), ends).allSatisfy({ $0.upperBound >= $1 }) {
                return
            }
            Thread.sleep(milliseconds: 30)
        }
        throw changed
    }
}
