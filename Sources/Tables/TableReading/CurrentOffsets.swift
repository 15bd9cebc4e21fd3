import Encoding
import Fields
import KafkaClient
import KafkaProtocol
import KeyedTables
import LakeColumns
import RecordText
import SchemaFormats
import ServiceMessages
import Spooling
import Syscalls

/// Finds the offsets of the records that were the current rows of a partition at the end of a range.
///
/// **Which row of a key is current?** At an offset of a partition of a keyed topic, it is the key's last committed record below that offset:
///
/// - If that record is a tombstone, or a change event that deletes, the key has no row.
/// - Two keys are the same if they mean the same, even if their bytes differ. `TopicKeys` decides that.
/// - A record without a key is always a row, because nothing can replace it.
/// - After a rescaling, a key counts only in the partition that it hashes to now. Its records in the old one are ignored.
/// - Below the log's start, the rows of the topic's upsert table stand for the records that retention has deleted. Any
///   record in the log replaces them. `OpenTable.olderRows` says when the table can be used.
/// - If producers have put a key into several partitions, a scan gives a row in each, with a warning. A lookup gives the
///   one with the latest timestamp.
///
/// This class finds each key's last record. Before it, `OpenTable.read` leaves out moved keys, and after it,
/// `RowPage.addCurrent` leaves out a last record that is a deleting event.
///
/// The key index applies the same rule as records arrive. It answers lookups, filters that list keys or values of an indexed field, and unfiltered
/// scans of a topic with `strom.changes`. This class serves every other scan.
///
/// One pass brings the last offset of each key into a `KeyComparison`, first from the upsert table and then from the log.
/// These offsets, the *winners*, are then grouped by *stretches* of the log, so that a page needs only one group in memory.
/// Both go to the disk when they are large. Each request of the reader does a slice of the work, under its own quotas.
///
/// While all keys of the log have one frame with one encoding for each value, their bytes stand for their identities, and they are
/// not decoded. At the first key with another identity, the pass begins again.
final class CurrentOffsets: CachedScan {
    /// The last record of a key.
    private struct Last: SpooledFacts {
        static let width: Int = 1

        let offset: Int64
        let isTombstone: Bool

        var numbers: [Int64] { [isTombstone ? ~offset : offset] }

        mutating func add(later: Last) { if later.offset >= offset { self = later } }

        init(offset: Int64, isTombstone: Bool) {
            self.offset = offset
            self.isTombstone = isTombstone
        }

        init(in bytes: [UInt8], from start: Int) {
            let number: Int64 = bytes.number(start)
            self.init(offset: number < 0 ? ~number : number, isTombstone: number < 0)
        }
    }

    let range: Range<Offset>
    /// Whether its reader has made sure that compaction removed no row before the pass came to it.
    var isChecked: Bool = false
    private let partition: Int32
    private var next: Offset
    /// Nil when the winners are known.
    private var lasts: KeyComparison<Last>?
    private var firstName: String?
    /// Whether keys are compared by their bytes, and the one frame that they have had.
    private var comparesBytes: Bool = true
    private var exactFrame: [UInt8]?
    private var winners: NumberSpillBuckets
    /// The first offset of each stretch, and the number of records in the last one.
    private var starts: [Int64]
    private var recordCount: Int = 0
    private var loaded: (stretch: Int, offsets: [Int64])?

    private static let stretchRecords: Int = 16_384
    private static let fetchBytes: Int = 1 << 20
    /// Between two calls it keeps no more of the winners in memory.
    private static let idleBytes: Int = 64 << 10

    init(of partition: Int32, in range: Range<Offset>, from source: any TableSource) {
        self.partition = partition
        self.range = range
        next = range.lowerBound
        starts = [range.lowerBound.rawValue]
        lasts = Self.newComparison(source)
        winners = NumberSpillBuckets(source.newSpool())
    }

    private static func newComparison(_ source: any TableSource) -> KeyComparison<Last> {
        KeyComparison(
            maxKeys: source.comparisonBytes / KeyComparison<Last>.keyBytes, source.newSpool())
    }

    var byteCount: Int {
        (lasts?.heldBytes ?? 0) + winners.byteCount + 128 * starts.count + 8
            * (loaded?.offsets.count ?? 0)
    }

    var isComplete: Bool { lasts == nil }
    var usesDisk: Bool { winners.usesDisk }

    /// Works until the deadline, and returns whether the winners are known.
    func proceed(in table: OpenTable, logStart: Offset, until deadline: Instant) throws -> Bool {
        guard let lasts else { return true }
        let keys: TopicKeys = TopicKeys(table.supplier(of: .key))
        keys.firstName = firstName
        defer { firstName = keys.firstName }
        while next < range.upperBound {
            try table.call.proceed()
            if recordCount >= Self.stretchRecords, next.rawValue > starts[starts.count - 1] {
                starts.append(next.rawValue)
                recordCount = 0
            }
            if next < logStart { comparesBytes = false }
            guard comparesBytes || exactFrame == nil else {
                (next, starts, recordCount) = (range.lowerBound, [range.lowerBound.rawValue], 0)
                exactFrame = nil
                self.lasts = Self.newComparison(table.source)
                winners = NumberSpillBuckets(table.source.newSpool())
                return false
            }
            next =
                next < logStart
                ? try readTable(table, below: logStart, keys) : try readLog(table, keys)
            try table.memory.need(lasts.byteCount, for: .key)
            guard next == range.upperBound || Instant.now() < deadline else {
                try lasts.pause()
                try winners.shrink(to: Self.idleBytes)
                return false
            }
        }
        while !lasts.isDone {
            let found: [Last] = try lasts.nextKeys().values
            var stretches: [[Int64]] = found.isEmpty ? [] : starts.map { _ in [] }
            for last in found where !last.isTombstone {
                stretches[stretch(of: last.offset)].append(last.offset)
            }
            for (stretch, offsets) in stretches.enumerated() where !offsets.isEmpty {
                try winners.append(offsets, to: stretch)
            }
            try table.call.proceed()
            guard found.isEmpty || lasts.isDone || Instant.now() < deadline else { return false }
        }
        try winners.shrink(to: Self.idleBytes)
        self.lasts = nil
        return true
    }

    /// The first winners from an offset on, in their order; empty if there are no more.
    func offsets(from start: Offset) throws -> ArraySlice<Int64> {
        precondition(isComplete, "a later record can still replace a row")
        for stretch in stretch(of: start.rawValue)..<starts.count {
            let all: [Int64] =
                try loaded.flatMap { $0.stretch == stretch ? $0.offsets : nil }
                ?? Self.inOrder(winners.numbers(in: stretch))
            loaded = (stretch, all)
            let rest: ArraySlice<Int64> = all[all.partitionPoint { $0 < start.rawValue }...]
            if !rest.isEmpty { return rest }
        }
        return []
    }

    private func stretch(of offset: Int64) -> Int {
        max(0, starts.partitionPoint { $0 <= offset } - 1)
    }

    /// Sorts offsets and removes repetitions; those of a stretch mostly lie so close that marking them is fastest.
    private static func inOrder(_ offsets: [Int64]) -> [Int64] {
        guard let first = offsets.min(), let last = offsets.max(), last - first < 16 * offsets.count
        else { return Set(offsets).sorted() }
        var isPresent: [Bool] = [Bool](repeating: false, count: Int(last - first) + 1)
        for offset in offsets { isPresent[Int(offset - first)] = true }
        return isPresent.indices.compactMap { isPresent[$0] ? first + Int64($0) : nil }
    }

    /// Nothing replaces a record without a key.
    private func note(_ rowKey: KeyHash?, at offset: Int64, isTombstone: Bool) throws {
        assert(range ~= Offset(rawValue: offset), "a record outside the range replaces nothing")
        recordCount += 1
        guard let rowKey else { return try winners.append([offset], to: stretch(of: offset)) }
        try lasts?.note(Last(offset: offset, isTombstone: isTombstone), of: rowKey)
    }

    /// Returns nil if the pass must begin again.
    private func hash(of key: RawSpan, in record: borrowing Record, _ keys: TopicKeys) throws
        -> KeyHash?
    {
        guard !comparesBytes || !keys.isExactLikeLast(key, in: record),
            let identity = try keys.identity(of: key, in: record)
        else { return KeyHash(inProcessOf: key) }
        if comparesBytes, keys.isExact, exactFrame ?? keys.form.frame == keys.form.frame {
            exactFrame = keys.form.frame
            return KeyHash(inProcessOf: key)
        }
        comparesBytes = false
        return exactFrame == nil ? KeyHash(inProcessOf: keys.rowKey(of: key, identity)) : nil
    }

    private func readTable(_ table: OpenTable, below logStart: Offset, _ keys: TopicKeys) throws
        -> Offset
    {
        guard
            let snapshot = try table.upsertTable(
                of: partition, below: logStart, before: range.upperBound)
        else {
            throw table.gone(partition, lacks: next, logStart: logStart)
        }
        let wanted: Range<Int64> = next.rawValue..<min(logStart, range.upperBound).rawValue
        return Offset(
            rawValue: try table.readKeys(of: snapshot, wanted, in: partition, by: keys) {
                try note($1.map { KeyHash(inProcessOf: $0) }, at: $0.offset, isTombstone: false)
            })
    }

    private func readLog(_ table: OpenTable, _ keys: TopicKeys) throws -> Offset {
        var notes: KeyStatistics = table.newNotes(partition)
        defer { table.source.note(notes) }
        let fetched: FetchedRecords = try table.fetch(
            partition, from: next, maxBytes: Self.fetchBytes, waitingMs: 500)
        return try table.read(fetched, in: next..<range.upperBound, of: partition) {
            place, record in
            var rowKey: KeyHash?
            if let key = record.key {
                rowKey = try hash(of: key, in: record, keys)
                guard rowKey != nil else { return false }
                notes.add(key, keys.form, at: place.offset)
            }
            try note(rowKey, at: place.offset, isTombstone: record.value == nil)
            return true
        }
    }
}
