package import Configuration
package import Fields
package import KafkaClient
import KafkaMessages
package import KafkaProtocol
import RecordScanning
package import RecordText
import SchemaFormats
import ServiceMessages
package import Spooling
import Syscalls

/// Reads all keys of a topic, and counts those that have a live record in more than one place.
///
/// It first finds the last record of each place in a partition, and then brings the places of each identity together.
/// Each step is a `KeyComparison`, so its memory is bounded. Below the log's start, the rows of the topic's upsert table
/// stand for the records.
package final class KeyCensus {
    package private(set) var diverged: DivergedKeys = DivergedKeys()
    /// The live records that are not in the partition which the topic's declared hash gives.
    package private(set) var misplacedCount: Int = 0
    /// The forms of the live records, so a repaired topic has one even before it is compacted.
    package var forms: KeyForms { families.values.reduce(KeyForms()) { $0.adding($1) } }
    /// The same by their families; nil stands for keys beyond the limit of forms.
    private(set) var families: [KeyFamily?: KeyForms] = [:]
    /// The offsets that it reads of each partition.
    package let ranges: [Range<Offset>]
    /// Whether the topic's table may have rows that its log lacks.
    package let readsTable: Bool
    let leaders: TopicLeaders
    let keys: TopicKeys
    let memory: ReservedMemory
    /// The mean size of a record's key and value.
    var recordBytes: Int { totals.bytes / max(1, totals.records) }
    /// Whether it has taken less than about half a second of a processor.
    package var isSmall: Bool { totals.records < 100_000 && totals.bytes < 64 << 20 }
    private let keepsPartitionsApart: Bool
    private let declared: KeyPartitioner?
    private let maxBytes: Int
    private let newSpool: () -> Spool
    private var numberedForms: [(form: KeyForm, family: KeyFamily)] = []
    /// The number of the records that it has read, and the size of their keys and values.
    package private(set) var totals: (records: Int, bytes: Int) = (0, 0)

    private static let fetchBytes: Int32 = 512 << 10
    /// A partition that gives nothing for so long fails the census.
    private static let maxStallMs: Int64 = 30_000

    /// Fixes the offsets; the comparisons take `maxBytes` of memory together.
    package init(
        of leaders: TopicLeaders, _ configuration: TopicConfiguration,
        _ schemas: KeySchemas, maxBytes: Int, _ memory: ReservedMemory,
        newSpool: @escaping () -> Spool
    ) throws {
        ranges = try leaders.stableRanges()
        keys = TopicKeys(schemas)
        keepsPartitionsApart = configuration.definition.partitioning == .custom
        declared = KeyPartitioner(rawValue: configuration.definition.partitioning.rawValue)
        readsTable = configuration.definition.lake != nil && ranges.contains { $0.lowerBound > .zero }
        self.leaders = leaders
        self.maxBytes = maxBytes
        self.memory = memory
        self.newSpool = newSpool
    }

    /// Counts the keys.
    package func run() throws { try run { _ in } }

    /// The same; `take` gets each identity, after ``forms`` is complete.
    func run(_ take: (IdentityPlaces) throws -> Void) throws {
        let identities: KeyComparison<IdentityPlaces> = comparison()
        for partition in leaders.partitions {
            let places: KeyComparison<IdentifiedPlace> = comparison()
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
            // A partition's last record competes with other partitions, whatever the times of its earlier ones are.
            let own: KeyComparison<IdentityPlaces> = comparison()
            while !places.isDone {
                try proceed()
                for each in try places.nextKeys().values {
                    let place: KeyPlace = each.place
                    if place.isLive {
                        if let declared, !place.traits.contains(KeyTraits(placedBy: declared)) {
                            misplacedCount += 1
                        }
                        families[family(of: place), default: KeyForms()].note(
                            form(of: place), place.traits, timeMs: place.timeMs)
                    }
                    try own.note(IdentityPlaces(place), of: each.identity)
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
                if places.isRespelled { diverged.respelledCount += 1 }
                try take(places)
            }
        }
    }

    /// Nil if the topic has too many forms to tell.
    func form(of place: KeyPlace) -> KeyForm? {
        numberedForms.dropFirst(Int(place.form)).first?.form
    }

    /// Nil in the same case.
    func family(of place: KeyPlace) -> KeyFamily? {
        numberedForms.dropFirst(Int(place.form)).first?.family
    }

    /// Shows the records of one fetch, and returns where the next begins.
    func read(
        _ partition: Int32, from start: Offset,
        _ take: (RecordPlace, borrowing Record) throws -> Void
    ) throws -> Offset {
        let begun: Instant = .now()
        // A rescaled topic's other records are leftovers.
        let placement: KeyPlacement? = declared.flatMap {
            leaders.isRescaled ? KeyPlacement($0, partition: partition, of: ranges.count) : nil
        }
        try memory.need(Int(Self.fetchBytes), for: .fetched)
        repeat {
            try proceed()
            let next: Offset = try leaders.client.fetch(
                topic: leaders.name, partition: partition, from: start, maxWaitMs: 500,
                maxBytes: Self.fetchBytes, isolation: .readCommitted
            ).read(start..<ranges[Int(partition)].upperBound, reserving: memory) { place, record in
                if placement?.has(record) != false { try take(place, record) }
                return true
            }
            if next > start { return next }
        } while Instant.now().milliseconds(since: begun) < Self.maxStallMs
        throw Failure(
            "partition \(partition) of \(leaders.name) gives no record at offset \(start)")
    }

    /// Whether only the topic's table has the row of a place.
    func isRetired(_ place: KeyPlace) -> Bool {
        place.offset < ranges[Int(place.partition)].lowerBound.rawValue
    }

    /// Shows one page of the keys below the log's start, and returns where the next begins.
    func readTable(_ partition: Int32, from start: Offset, _ take: (RetiredKey) throws -> Void)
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
        if leaders.client.isAbandoned() { throw Failure("the census was ended") }
    }

    private func comparison<Facts>() -> KeyComparison<Facts> {
        KeyComparison(maxKeys: maxBytes / 3 / KeyComparison<Facts>.keyBytes, newSpool())
    }

    private func note(
        _ record: borrowing Record, at found: RecordPlace, of partition: Int32,
        in places: KeyComparison<IdentifiedPlace>
    ) throws {
        guard let key = record.key else { return }
        totals.bytes += record.value?.byteCount ?? 0
        try note(
            key, as: keys.rowKey(of: key, in: record), of: partition,
            at: (found.offset.rawValue, found.timestamp), isLive: record.value != nil, in: places)
    }

    private func note(
        _ row: RetiredKey, of partition: Int32, in places: KeyComparison<IdentifiedPlace>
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
        in places: KeyComparison<IdentifiedPlace>
    ) throws {
        totals = (totals.records + 1, totals.bytes + key.byteCount)
        var identity: [UInt8] = rowKey
        if keepsPartitionsApart { identity += [UInt8](numbers: [Int64(partition)]) }
        let form: KeyForm = keys.form
        let number: Int = numberedForms.firstIndex { $0.form == form } ?? numberedForms.count
        if number == numberedForms.count, number < 64 {
            numberedForms.append((form, KeyFamily(of: form)))
        }
        let place: KeyPlace = KeyPlace(
            partition: partition, offset: found.offset, timeMs: found.timeMs,
            isLive: isLive, form: UInt8(number),
            traits: KeyTraits(of: key, form, in: partition, of: ranges.count))
        try places.note(
            IdentifiedPlace(identity: KeyHash(of: identity), place: place),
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
