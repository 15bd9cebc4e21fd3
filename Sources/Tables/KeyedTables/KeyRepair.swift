package import Configuration
import Encoding
import Fields
import KafkaClient
import KafkaProtocol
import LakeColumns
import SchemaFormats
import ServiceMessages
package import Spooling
import Syscalls

/// Rewrites a topic's keys so that each has one live record: in the newest encoding, in the partition that its producers use.
///
/// A key gets tombstones at its other locations, and then a copy of its newest record. The tombstones alone would delete
/// the row, so both are in one transaction. A key with more than two locations needs more than one repair.
///
/// Between partitions, the record with the later timestamp wins. The tombstones therefore get the oldest timestamp that the
/// topic allows, so that they cannot hide a later record from a producer that uses event times in the past.
package final class KeyRepair {
    /// The keys that were written, or would be.
    package private(set) var keyCount: Int = 0
    /// The number of keys left unrepaired, because copying their record would lose a column value in the lake table.
    package private(set) var skippedCount: Int = 0
    private let keyAudit: KeyAudit
    private let configuration: TopicConfiguration
    private let schemas: KeySchemas
    private let declared: KeyPartitioner?
    private var due: NumberSpillBuckets
    private let startMs: Int64 = Timestamp.now().rawValue
    /// The canonical encoding and partitioner of each key family; nil until the audit has seen all encodings.
    private var homes: [KeyFamily?: CanonicalKeyForm]?

    /// The oldest timestamp that the topic will still take when a transaction is written.
    private var earliestMs: Int64 {
        let limit: Int64 = configuration.messageTimestampBeforeMaxMs
        return max(0, startMs - (limit - min(limit / 2, 3_600_000)))
    }

    private let placeholders: [[UInt8]]

    private typealias Move = RepairWriter.Move

    private struct RecordID: Hashable {
        let partition: Int32
        let offset: Int64
    }

    /// The limits of one transaction, whose records are in memory together.
    private static let maxKeys: Int = 50_000
    private static let maxBytes: Int = 64 << 20

    /// Returns the byte patterns of Debezium's placeholders for unavailable values, also in Base64 and as lists of numbers.
    private static func placeholders(of configuration: TopicConfiguration) -> [[UInt8]] {
        let plain: [[UInt8]] = DebeziumPlaceholder(configuration.definition.lake?.placeholder)
            .inParquet.map { Array($0.dropFirst(4)) }
        let texts: [String] =
            [Base64.text(plain[0])]
            + [",", ".0,"].map { plain[0].map { "\($0)" }.joined(separator: $0) }
        return plain + texts.map { Array($0.utf8) } + [plain[0].flatMap { [$0 << 1 | 0x80, 1] }]
    }

    /// Runs a key audit, and notes the keys that may need a repair.
    package init(
        after keyAudit: KeyAudit, _ configuration: TopicConfiguration, _ schemas: KeySchemas,
        _ spool: Spool
    ) throws {
        placeholders = Self.placeholders(of: configuration)
        self.keyAudit = keyAudit
        self.schemas = schemas
        self.configuration = configuration
        declared = KeyPartitioner(rawValue: configuration.definition.partitioning.rawValue)
        due = NumberSpillBuckets(spool)
        var count: Int = 0
        try keyAudit.run { places in
            guard try places.stale != nil || isAwayFromHome(places.newest) else { return }
            let size: Int = min(Self.maxKeys, 1 + Self.maxBytes / max(1, keyAudit.recordBytes))
            try due.append(places.numbers, to: count / size)
            count += 1
        }
    }

    /// Whether some keys were left in their partitions, because the producers' partitioner is unknown.
    package var lacksPartitioner: Bool {
        mayMove && homes.map { $0.count < keyAudit.families.count } ?? false
    }

    private var mayMove: Bool { configuration.definition.partitioning != .custom }

    private func home(of place: KeyLocation) throws -> CanonicalKeyForm? {
        guard mayMove, place.isLive, !keyAudit.isRetired(place) else { return nil }
        if homes == nil {
            let stored: StoredKeyForm? = StoredKeyForm(configuration.definition.checkedKeyForm)
            homes = try keyAudit.families.compactMapValues {
                try CanonicalKeyForm(of: $0.requiring(stored), declared: declared, schemas)
            }
        }
        return homes?[keyAudit.family(of: place)]
    }

    private func isAwayFromHome(_ place: KeyLocation) throws -> Bool {
        guard let home = try home(of: place) else { return false }
        return keyAudit.form(of: place) != home.form
            || !place.traits.contains(KeyTraits(placedBy: home.partitioner))
    }

    /// Writes the records, or with `isDry` only counts the keys; it fails if somebody else writes to the topic.
    package func run(isDry: Bool) throws {
        var writer: RepairWriter = RepairWriter(
            keyAudit.leaders, ends: keyAudit.ranges.map(\.upperBound),
            hasAppendTimes: configuration.messageTimestampType == .logAppendTime)
        for bucket in 0..<due.count {
            let numbers: [Int64] = try due.numbers(in: bucket)
            let keys: [IdentityLocations] = stride(
                from: 0, to: numbers.count, by: IdentityLocations.width
            ).map {
                IdentityLocations(numbers[$0..<$0 + IdentityLocations.width])
            }
            let records: [RecordID: Move] = try read(keys)
            let moves: [[Move]] = try keys.map { try self.moves(of: $0, records) }
            keyCount += moves.count { !$0.isEmpty }
            let all: [Move] = Array(moves.joined())
            if !isDry, !all.isEmpty { try writer.write(all) }
        }
    }

    private func read(_ keys: [IdentityLocations]) throws -> [RecordID: Move] {
        let newest: Set<RecordID> = Set(keys.map { Self.id(of: $0.newest) })
        let wanted: Set<RecordID> = newest.union(keys.compactMap(\.stale).map(Self.id))
        var records: [RecordID: Move] = [:]
        for id in wanted.sorted(by: { ($0.partition, $0.offset) < ($1.partition, $1.offset) })
        where records[id] == nil {
            guard id.offset >= keyAudit.ranges[Int(id.partition)].lowerBound.rawValue else {
                _ = try keyAudit.readTable(id.partition, from: Offset(rawValue: id.offset)) { row in
                    let found: RecordID = RecordID(partition: id.partition, offset: row.offset)
                    guard wanted.contains(found), let key = row.key else { return }
                    records[found] = Move(
                        partition: id.partition, key: SerializedKey(key, header: row.header),
                        timeMs: row.timeMs)
                }
                continue
            }
            _ = try keyAudit.read(id.partition, from: Offset(rawValue: id.offset)) {
                place, record in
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
                    key: SerializedKey(key, header: headers.last { $0.name == name }?.value),
                    value: newest.contains(found) ? record.value?.array : nil,
                    headers: headers.filter { $0.name != name }, timeMs: place.timestamp)
            }
        }
        return records
    }

    private static func id(of place: KeyLocation) -> RecordID {
        RecordID(partition: place.partition, offset: place.offset)
    }

    /// Returns the records that repair a key: its tombstones, and then a copy of its newest record; empty if none is needed.
    private func moves(of places: IdentityLocations, _ records: [RecordID: Move])
        throws
        -> [Move]
    {
        guard let newest = records[Self.id(of: places.newest)] else {
            throw RepairWriter.changed(keyAudit.leaders.name)
        }
        // A lake-only row cannot be copied, so no tombstone may be written to its partition.
        guard !keyAudit.isRetired(places.newest) else {
            guard let stale = places.stale, stale.partition != newest.partition else { return [] }
            // A tombstone with a later time would win against that row, and the next round would delete it.
            guard configuration.messageTimestampType != .logAppendTime, earliestMs < newest.timeMs
            else { return [] }
            guard let record = records[Self.id(of: stale)] else {
                throw RepairWriter.changed(keyAudit.leaders.name)
            }
            return [tombstone(for: record)]
        }
        var copy: Move = newest
        if let home = try home(of: places.newest) {
            let reencoded: SerializedKey? =
                keyAudit.form(of: places.newest) == home.form
                ? newest.key : try home.encoding(of: newest.key, by: keyAudit.keys)
            copy.key = reencoded ?? newest.key
            // Keys of another type may have a producer with another hash.
            if reencoded != nil || declared != nil {
                copy.partition = home.partitioner.partition(
                    of: copy.key.bytes, count: keyAudit.ranges.count)
            }
        }
        let old: [Move] = try [places.stale, places.newest.isLive ? places.newest : nil].compactMap
        { place in
            guard let place else { return nil }
            guard let record = records[Self.id(of: place)] else {
                throw RepairWriter.changed(keyAudit.leaders.name)
            }
            let isKept: Bool =
                record.partition == copy.partition && record.key.bytes == copy.key.bytes
            return isKept && copy.value != nil ? nil : record
        }
        guard !old.isEmpty else { return [] }
        if configuration.definition.lake?.unwraps == true, hasPlaceholder(newest.value ?? []) {
            skippedCount += 1
            return []
        }
        // A copy in another partition needs a later timestamp, or it could lose against a tombstone with the same one.
        let isMoved: Bool = copy.partition != newest.partition
        let time: Timestamp = Timestamp(rawValue: newest.timeMs)
        copy.timeMs = max(time.advanced(byMilliseconds: isMoved ? 1 : 0).rawValue, earliestMs + 1)
        guard copy.value == nil else { return old.map(tombstone) + [copy] }
        // The key is deleted, and the tombstone in the delete's partition must stay newer than the records in other partitions.
        return old.map { record in
            var move: Move = tombstone(for: record)
            if record.partition == newest.partition { move.timeMs = copy.timeMs }
            return move
        }
    }

    private func tombstone(for record: Move) -> Move {
        Move(partition: record.partition, key: record.key, timeMs: earliestMs)
    }

    /// Whether a value may have one of Debezium's placeholders, in Avro or JSON.
    private func hasPlaceholder(_ value: [UInt8]) -> Bool {
        placeholders.contains { pattern in
            value.indices.contains { value[$0] == pattern[0] && value[$0...].starts(with: pattern) }
        }
    }
}
