package import Configuration
package import Fields
package import KafkaClient
import KafkaMessages
package import KafkaProtocol
package import RecordText
import ServiceMessages
package import Spooling
import Syscalls

/// Audits a topic's keys: counts those that have live records in several partitions or in several encodings.
///
/// The audit first finds the last record for each key's bytes in each partition, and then groups these records by decoded key.
/// Each step is a `KeyComparison`, so its memory is bounded. Below the log start offset, the audit reads the rows of the topic's
/// upsert table in the lake instead of records.
package final class KeyAudit {
    package private(set) var diverged: DivergedKeys = DivergedKeys()
    /// The live records that are not in the partition which the topic's declared hash gives.
    package private(set) var misplacedCount: Int = 0
    /// The key encodings of the live records only, so a repaired topic has a single encoding even before it is compacted.
    package var forms: KeyForms { families.values.reduce(times) { $0.adding($1) } }
    /// The key encodings of the live records, by family; nil stands for the keys that exceed the limit on encodings.
    private(set) var families: [KeyFamily?: KeyForms] = [:]
    /// The range of offsets that the audit reads in each partition.
    package let ranges: [Range<Offset>]
    /// Whether the topic's lake table may have rows that the log no longer has.
    package let readsTable: Bool
    let leaders: TopicLeaders
    let keys: TopicKeys
    let memory: ReservedMemory
    /// The mean size of a record's key and value.
    var recordBytes: Int { totals.bytes / max(1, totals.records) }
    /// Whether the audit has read so little that it took less than about half a second of CPU time.
    package var isSmall: Bool { totals.records < 100_000 && totals.bytes < 64 << 20 }
    /// It has only the spellings of the keys' times.
    private var times: KeyForms = KeyForms()
    private let keepsPartitionsApart: Bool
    private let declared: KeyPartitioner?
    private let maxBytes: Int
    private let newSpool: () -> Spool
    private var numberedForms: [(form: KeyForm, family: KeyFamily)] = []
    /// The number of the records that it has read, and the size of their keys and values.
    package private(set) var totals: (records: Int, bytes: Int) = (0, 0)

    private static let fetchBytes: Int32 = 512 << 10
    /// A partition that gives nothing for so long fails the key audit.
    private static let maxStallMs: Int64 = 30_000

    /// Determines the offsets to read; the comparisons take at most `maxBytes` of memory together.
    package init(
        of leaders: TopicLeaders, _ configuration: TopicConfiguration,
        _ schemas: KeySchemas, maxBytes: Int, _ memory: ReservedMemory,
        newSpool: @escaping () -> Spool
    ) throws {
        ranges = try leaders.stableRanges()
        keys = TopicKeys(schemas)
        keepsPartitionsApart = configuration.definition.partitioning == .custom
        declared = KeyPartitioner(rawValue: configuration.definition.partitioning.rawValue)
        readsTable =
            configuration.definition.lake != nil && ranges.contains { $0.lowerBound > .zero }
        self.leaders = leaders
        self.maxBytes = maxBytes
        self.memory = memory
        self.newSpool = newSpool
    }

    /// Counts the keys.
    package func run() throws { try run { _ in } }

    /// Counts the keys, and passes the locations of each decoded key to `take` once ``forms`` is complete.
    func run(_ take: (IdentityLocations) throws -> Void) throws {
        let identities: KeyComparison<IdentityLocations> = comparison()
        for partition in leaders.partitions {
            let places: KeyComparison<IdentifiedLocation> = comparison()
            let log: Range<Offset> = ranges[Int(partition)]
            var next: Offset = readsTable ? .zero : log.lowerBound
            while next < log.upperBound {
                next =
                    next < log.lowerBound
                    ? try readTable(partition, from: next) {
                        try note($0, of: partition, in: places)
                    }
                    : try read(partition, from: next) {
                        try note($1, at: $0, of: partition, in: places)
                    }
                try memory.need(places.byteCount + identities.byteCount, for: .key)
            }
            // Only a partition's last record of a key competes with other partitions, whatever the timestamps of earlier ones.
            let own: KeyComparison<IdentityLocations> = comparison()
            while !places.isDone {
                try proceed()
                for each in try places.nextKeys().values {
                    let place: KeyLocation = each.place
                    if place.isLive {
                        if let declared, !place.traits.contains(KeyTraits(placedBy: declared)) {
                            misplacedCount += 1
                        }
                        families[family(of: place), default: KeyForms()].note(
                            form(of: place), place.traits, timeMs: place.timeMs)
                    }
                    try own.note(IdentityLocations(place), of: each.identity)
                }
                try memory.need(places.byteCount + own.byteCount + identities.byteCount, for: .key)
            }
            while !own.isDone {
                try proceed()
                for (identity, found) in try own.nextKeys() {
                    try identities.note(found, of: identity)
                }
            }
        }
        while !identities.isDone {
            try proceed()
            for places in try identities.nextKeys().values {
                if places.isSplit { diverged.splitCount += 1 }
                if places.isRespelled { diverged.reencodedCount += 1 }
                try take(places)
            }
        }
    }

    /// Returns the encoding of the key at a location; nil if the topic has too many encodings to track.
    func form(of place: KeyLocation) -> KeyForm? {
        numberedForms.dropFirst(Int(place.form)).first?.form
    }

    /// Returns the encoding family of the key at a location; nil if the topic has too many encodings to track.
    func family(of place: KeyLocation) -> KeyFamily? {
        numberedForms.dropFirst(Int(place.form)).first?.family
    }

    /// Passes the records of one fetch to `take`, and returns the offset at which the next fetch begins.
    func read(
        _ partition: Int32, from start: Offset,
        _ take: (RecordPosition, borrowing Record) throws -> Void
    ) throws -> Offset {
        let begun: Instant = .now()
        // Skips the keys that a rescaling has moved to another partition.
        let keyFilter: PartitionKeyFilter? = declared.flatMap {
            leaders.isRescaled
                ? PartitionKeyFilter($0, partition: partition, of: ranges.count) : nil
        }
        try memory.need(Int(Self.fetchBytes), for: .fetched)
        repeat {
            try proceed()
            let next: Offset = try leaders.client.fetch(
                topic: leaders.name, partition: partition, from: start, maxWaitMs: 500,
                maxBytes: Self.fetchBytes, isolation: .readCommitted
            ).read(start..<ranges[Int(partition)].upperBound, reserving: memory) { place, record in
                if keyFilter?.has(record) != false { try take(place, record) }
                return true
            }
            if next > start { return next }
        } while Instant.now().milliseconds(since: begun) < Self.maxStallMs
        throw Failure(
            "partition \(partition) of \(leaders.name) gives no record at offset \(start)")
    }

    /// Whether a location is below the log start offset, so that only the lake table has its row.
    func isRetired(_ place: KeyLocation) -> Bool {
        place.offset < ranges[Int(place.partition)].lowerBound.rawValue
    }

    /// Passes one page of the keys of lake-only rows to `take`, and returns the offset at which the next page begins.
    func readTable(_ partition: Int32, from start: Offset, _ take: (LakeOnlyKey) throws -> Void)
        throws -> Offset
    {
        try proceed()
        var asked: AskLakeRequest.Partitions = AskLakeRequest.Partitions()
        (asked.index, asked.nextOffset) = (partition, start.rawValue)
        asked.endOffset = ranges[Int(partition)].lowerBound.rawValue
        var request: AskLakeRequest = AskLakeRequest(
            .retiredKeys, table: leaders.name, timeoutMs: Int32(Self.maxStallMs))
        request.partitions = [asked]
        var response: AskLakeResponse = try leaders.client.ask(request)
        let firstAnswer: Instant = .now()
        while response.errorCode == ErrorCode.throttlingQuotaExceeded.rawValue,
            Instant.now().milliseconds(since: firstAnswer) < leaders.client.maxQuotaWaitMs
        {
            Thread.sleep(milliseconds: 250)
            try proceed()
            response = try leaders.client.ask(request)
        }
        try leaders.client.check(
            response.errorCode, "the table of \(leaders.name)", response.errorMessage)
        guard let next = response.partitions.first?.nextOffset, next > start.rawValue else {
            throw Failure("the table of \(leaders.name) gives no row at offset \(start)")
        }
        try response.retiredKeys.forEach(take)
        return Offset(rawValue: next)
    }

    private func proceed() throws {
        if leaders.client.isAbandoned() { throw Failure("the key audit was ended") }
    }

    private func comparison<Facts>() -> KeyComparison<Facts> {
        KeyComparison(maxKeys: maxBytes / 3 / KeyComparison<Facts>.keyBytes, newSpool())
    }

    private func note(
        _ record: borrowing Record, at found: RecordPosition, of partition: Int32,
        in places: KeyComparison<IdentifiedLocation>
    ) throws {
        guard let key = record.key else { return }
        totals.bytes += record.value?.byteCount ?? 0
        try note(
            key, as: keys.rowKey(of: key, in: record), of: partition,
            at: (found.offset.rawValue, found.timestamp), isLive: record.value != nil, in: places)
    }

    private func note(
        _ row: LakeOnlyKey, of partition: Int32, in places: KeyComparison<IdentifiedLocation>
    )
        throws
    {
        guard let key = row.key else { return }
        let rowKey: [UInt8] = try keys.rowKey(of: key, header: row.header)
        try unsafe note(
            key.span.bytes, as: rowKey, of: partition, at: (row.offset, row.timeMs), isLive: true,
            in: places)
    }

    /// Notes the key that ``keys`` has just examined.
    private func note(
        _ key: RawSpan, as rowKey: [UInt8], of partition: Int32,
        at found: (offset: Int64, timeMs: Int64), isLive: Bool,
        in places: KeyComparison<IdentifiedLocation>
    ) throws {
        totals = (totals.records + 1, totals.bytes + key.byteCount)
        var identity: [UInt8] = rowKey
        if keepsPartitionsApart { identity += [UInt8](numbers: [Int64(partition)]) }
        let form: KeyForm = keys.form
        if isLive { times.noteSpellings(in: key, form) }
        let number: Int = numberedForms.firstIndex { $0.form == form } ?? numberedForms.count
        if number == numberedForms.count, number < 64 {
            numberedForms.append((form, KeyFamily(of: form)))
        }
        let place: KeyLocation = KeyLocation(
            partition: partition, offset: found.offset, timeMs: found.timeMs,
            isLive: isLive, form: UInt8(number),
            traits: KeyTraits(of: key, form, in: partition, of: ranges.count))
        try places.note(
            IdentifiedLocation(identity: KeyHash(of: identity), place: place),
            of: KeyHash(of: key.array))
    }
}

extension TopicLeaders {
    /// The offsets of the committed records in these partitions, or in all.
    package func stableRanges(of chosen: [Int32]? = nil) throws -> [Range<Offset>] {
        try ranges(of: chosen ?? Array(partitions), .readCommitted).sorted { $0.key < $1.key }.map {
            try $0.value.get()
        }
    }
}
