package import Configuration
package import Fields
package import KafkaClient
package import KafkaProtocol
import RecordScanning
package import RecordText
import SchemaFormats
package import Spooling
import Syscalls

/// Reads all keys of a topic, and counts those that have a live record in more than one place.
///
/// It first finds the last record of each place in a partition, and then brings the places of each identity together.
/// Both steps are a `KeyComparison`, so its memory is bounded.
package final class KeyCensus {
    package private(set) var diverged: DivergedKeys = DivergedKeys()
    /// The forms of the live records, so a repaired topic has one even before it is compacted.
    package private(set) var forms: KeyForms = KeyForms()
    /// The offsets that it reads of each partition.
    package let ranges: [Range<Offset>]
    let leaders: TopicLeaders
    let keys: TopicKeys
    let memory: ReservedMemory
    /// The mean size of a record's key and value.
    var recordBytes: Int { totals.bytes / max(1, totals.records) }
    /// Whether it has taken less than about half a second of a processor.
    package var isSmall: Bool { totals.records < 100_000 && totals.bytes < 64 << 20 }
    private let keepsPartitionsApart: Bool
    private let maxBytes: Int
    private let newSpool: () -> Spool
    private var numberedForms: [KeyForm] = []
    private var totals: (records: Int, bytes: Int) = (0, 0)

    private static let fetchBytes: Int32 = 512 << 10
    /// A partition that gives nothing for so long fails the census.
    private static let maxStallMs: Int64 = 30_000

    /// Fixes the offsets; the comparisons take `maxBytes` of memory together.
    package init(
        of leaders: TopicLeaders, _ partitioning: TopicConfiguration.KeyPartitioning,
        _ schemas: KeySchemas, maxBytes: Int, _ memory: ReservedMemory,
        newSpool: @escaping () -> Spool
    ) throws {
        ranges = try leaders.stableRanges()
        keys = TopicKeys(schemas)
        keepsPartitionsApart = partitioning == .custom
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
            var next: Offset = ranges[Int(partition)].lowerBound
            while next < ranges[Int(partition)].upperBound {
                next = try read(partition, from: next) {
                    try note($1, at: $0, of: partition, in: places)
                }
                try memory.need(places.byteCount + identities.byteCount, for: .key)
            }
            while !places.isDone {
                try proceed()
                for each in try places.nextKeys().values {
                    let place: KeyPlace = each.place
                    if place.isLive {
                        forms.note(form(of: place), place.traits, timeMs: place.timeMs)
                    }
                    try identities.note(IdentityPlaces(place), of: each.identity)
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
    func form(of place: KeyPlace) -> KeyForm? { numberedForms.dropFirst(Int(place.form)).first }

    /// Shows the records of one fetch, and returns where the next begins.
    func read(
        _ partition: Int32, from start: Offset,
        _ take: (RecordPlace, borrowing Record) throws -> Void
    ) throws -> Offset {
        let begun: Instant = .now()
        try memory.need(Int(Self.fetchBytes), for: .fetched)
        repeat {
            try proceed()
            let next: Offset = try leaders.client.fetch(
                topic: leaders.name, partition: partition, from: start, maxWaitMs: 500,
                maxBytes: Self.fetchBytes, isolation: .readCommitted
            ).read(start..<ranges[Int(partition)].upperBound, reserving: memory) { place, record in
                try take(place, record)
                return true
            }
            if next > start { return next }
        } while Instant.now().milliseconds(since: begun) < Self.maxStallMs
        throw Failure(
            "partition \(partition) of \(leaders.name) gives no record at offset \(start)")
    }

    private func proceed() throws {
        if leaders.client.isAbandoned() { throw Failure("the census was ended") }
    }

    private func comparison<Facts>() -> KeyComparison<Facts> {
        KeyComparison(maxKeys: maxBytes / 2 / KeyComparison<Facts>.keyBytes, newSpool())
    }

    private func note(
        _ record: borrowing Record, at found: RecordPlace, of partition: Int32,
        in places: KeyComparison<IdentifiedPlace>
    ) throws {
        guard let key = record.key else { return }
        totals = (totals.records + 1, totals.bytes + key.byteCount + (record.value?.byteCount ?? 0))
        var identity: [UInt8] = try keys.rowKey(of: key, in: record)
        if keepsPartitionsApart { identity += [UInt8](numbers: [Int64(partition)]) }
        let form: KeyForm = keys.form
        let number: Int = numberedForms.firstIndex(of: form) ?? numberedForms.count
        if number == numberedForms.count, number < 64 { numberedForms.append(form) }
        let place: KeyPlace = KeyPlace(
            partition: partition, offset: found.offset.rawValue, timeMs: found.timestamp,
            isLive: record.value != nil, form: UInt8(number),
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
