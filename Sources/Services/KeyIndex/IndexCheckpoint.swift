import Bytes
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine
import SchemaFormats
import ServiceMessages

/// The progress of a partition's index, with the facts that detect whether the log has changed since.
struct PartitionCheckpoint: Equatable {
    let partition: Int32
    /// The number of the run, which is one reading of the log from its start; entries of earlier runs are obsolete.
    let run: Int32
    var start: Offset
    /// The index has all committed records before this offset.
    var next: Offset
    var anchor: ReaderPosition
    var purge: PurgeMark
    /// Whether the run has not reached the log's end yet, and its ``FirstPass`` lasts.
    var isFirstPass: Bool = false
    /// The records whose terms may be out of date; a *reindexing* reads them again, while their entries stay in use.
    var toReindex: Range<Offset> = Offset.zero..<Offset.zero
    /// The ``ChangeLog`` is complete from this offset on.
    var firstChange: Offset = .zero
    /// Nil unless a lookup has needed them; they are not stored.
    var early: EarlyEntries?

    static let noAnchor: ReaderPosition = ReaderPosition(.zero, in: .none, lossCount: 0)

    /// Returns whether the index can go on from this checkpoint.
    ///
    /// It cannot if the log has lost records that the index has, has purged tombstones that the index lacks, or has
    /// records before the checkpoint's start again.
    func continues(in log: StableRecords) -> Bool {
        log.hasAnchor == true && log.start >= start && log.purge.allowsCopy(from: next, with: purge)
            && (isFirstPass || next >= log.cleanedInTier)
    }

    /// Updates the checkpoint with the log's present start, purges and high watermark; it is new, or ``continues(in:)`` is true.
    mutating func follow(_ log: StableRecords) {
        precondition(log.start >= start, "an index goes on although its log has earlier records")
        start = log.start
        next = max(next, log.start)
        if !toReindex.isEmpty { toReindex = toReindex.clamped(to: start..<next) }
        purge = log.purge
        if log.anchor.nextOffset >= anchor.nextOffset { anchor = log.anchor }
    }

    var toReindexCount: Int64 { toReindex.upperBound.rawValue - toReindex.lowerBound.rawValue }

    /// Whether the log still has the record of an entry.
    func counts(_ entry: IndexEntry) -> Bool {
        entry.run == run && entry.offset >= start
            && !(entry.isTombstone && entry.offset < purge.end)
    }
}

/// The progress of a topic's index; every batch of entries ends with it, so both agree after any crash.
struct IndexCheckpoint: Equatable {
    let index: IndexDefinition
    var partitions: [Int32: PartitionCheckpoint] = [:]
    private var runs: Int32 = 0
    /// A number that rises whenever entries may have become garbage; `sweptGeneration` is its value when the last sweep began.
    var garbageGeneration: Int64 = 0
    var sweptGeneration: Int64 = 0
    var schemas: UsedSchemas = UsedSchemas()
    /// Whether the last reindexing concerns the identities of keys, and not only fields.
    private(set) var reindexesKeys: Bool = false
    var identityPostings: IdentityPostings = IdentityPostings()
    /// What all keys have had in common since the first of the present runs began.
    private var layout: KeyLayout = .empty
    /// The number of partitions for which its hashes hold.
    private var partitionCount: Int32 = 0

    /// The version of the store's layout; a store with an unknown one is built again.
    ///
    /// Version 1 lacks identities, long keys and typed terms, so it gets reindexing. Version 3 has a posting for each identity.
    private static let format: UInt8 = 4
    /// The byte behind the numbers; Strom 0.3 neither reads nor writes it, nor the five of the layout that follow.
    ///
    /// Without it the links go by the bytes of keys, so they are built again. The terms of fields get reindexing,
    /// because they do not tell of records that cannot be decoded.
    private static let revision: UInt8 = 1
    /// The stored marks begin with the value of `strom.index`, and this text if the topic has `strom.changes`.
    private static let changesSuffix: String = ", with old rows"

    /// Creates the checkpoint of an empty index.
    init(_ index: IndexDefinition) { self.index = index }

    var keepsChanges: Bool { index.keepsChanges }
    var fields: [IndexedField] { index.fields }

    /// Returns the checkpoint of a new run from the log's start.
    mutating func begin(_ partition: Int32, in log: StableRecords) -> PartitionCheckpoint {
        runs &+= 1
        if partitions.isEmpty { layout = .empty }
        return PartitionCheckpoint(
            partition: partition, run: runs, start: log.start, next: log.start, anchor: log.anchor,
            purge: log.purge, isFirstPass: true)
    }

    /// Notes a key that was found in one of so many partitions.
    mutating func note(
        _ key: RawSpan, _ encoding: KeyLayout.KeyEncoding, in partition: Int32?, of count: Int
    ) {
        if partitionCount != count, layout.encoding != .none { layout.partitioners = [] }
        partitionCount = Int32(count)
        layout.add(encoding)
        for each in layout.partitioners
        where count > 1 && partition != nil && each.partition(of: key, count: count) != partition {
            layout.partitioners.removeAll { $0 == each }
        }
    }

    /// Notes that searches can miss a record in these ways.
    mutating func note(_ gaps: KeyLayout.Gaps) { layout.gaps.formUnion(gaps) }

    /// What lookups may rely on, now that the topic has so many partitions.
    func layout(inPartitions count: Int) -> KeyLayout {
        var known: KeyLayout = layout
        if partitionCount != count, layout.encoding != .none { known.partitioners = [] }
        // A key whose schema was missing gets its identity only in reindexing.
        if layout.encoding == .plain ? schemas.hasKeys : schemas.missingCount(of: .key) > 0 {
            known.encoding = .loose
        }
        return known
    }

    /// Begins a reindexing of all indexed records.
    mutating func beginReindexing(ofKeys: Bool) {
        reindexesKeys =
            ofKeys || reindexesKeys && partitions.values.contains { !$0.toReindex.isEmpty }
        for (index, mark) in partitions {
            partitions[index]?.toReindex = mark.start..<mark.next
            partitions[index]?.early = nil
        }
    }

    init?(_ bytes: [UInt8]) {
        var reader = ByteReader(unsafe bytes.span.bytes)
        let format = reader.read(UInt8.self)
        guard [1, 3, Self.format].contains(format) else { return nil }
        let count = Int(reader.read(UInt16.self))
        let setting = String(decoding: reader.readBytes(count).array, as: UTF8.self)
        let keepsChanges: Bool = setting.hasSuffix(Self.changesSuffix)
        let list: String = String(setting.dropLast(keepsChanges ? Self.changesSuffix.count : 0))
        guard let fields = IndexedField.list(list) else { return nil }
        self.init(IndexDefinition(fields, keepsChanges: keepsChanges))
        if format > 3 { identityPostings = IdentityPostings(&reader) }
        if format > 1 {
            reindexesKeys = reader.readBool()
            schemas = UsedSchemas(&reader)
        }
        var numbers: ArraySlice<Int64> = []
        while reader.remaining >= 8, !reader.failed { numbers.append(reader.read(Int64.self)) }
        guard numbers.count % (format > 1 ? 11 : 8) == 3 else { return nil }
        func small() -> Int32 { Int32(truncatingIfNeeded: numbers.removeFirst()) }
        func offset() -> Offset { Offset(rawValue: numbers.removeFirst()) }
        runs = small()
        garbageGeneration = numbers.removeFirst()
        sweptGeneration = numbers.removeFirst()
        while !numbers.isEmpty {
            let lossCount = Int32(truncatingIfNeeded: numbers[numbers.startIndex] >> 32)
            let partition = small()
            let run = small()
            let start = offset()
            let next = offset()
            let epoch = LeaderEpoch(rawValue: small())
            var mark = PartitionCheckpoint(
                partition: partition, run: run, start: start, next: next,
                anchor: ReaderPosition(offset(), in: epoch, lossCount: lossCount),
                purge: PurgeMark(end: offset(), digest: numbers.removeFirst()))
            let (from, end): (Offset, Offset) = format > 1 ? (offset(), offset()) : (.zero, .zero)
            guard start <= next, from <= end else { return nil }
            mark.toReindex = from..<end
            if format > 1 { mark.firstChange = offset() }
            partitions[mark.partition] = mark
        }
        if format == 1 { beginReindexing(ofKeys: true) }
        let hasRevision: Bool = reader.read(UInt8.self) == Self.revision
        let first: UInt8 = reader.read(UInt8.self)
        partitionCount = reader.read(Int32.self)
        layout = reader.failed ? .unknown : KeyLayout([first] + (schemas.soleKeyFrame ?? []))
        if layout.encoding == .framed([]) { layout.encoding = .loose }
        if format < 4 { identityPostings.areRequired = layout.encoding == .loose }
        guard !hasRevision else { return }
        if keepsChanges {
            partitions = [:]
            garbageGeneration += 1
        } else if fields.contains(where: { $0.path[0] != "headers" }) {
            beginReindexing(ofKeys: false)
        }
    }

    var bytes: [UInt8] {
        let setting: String = index.setting + (keepsChanges ? Self.changesSuffix : "")
        var numbers = [Int64(runs), garbageGeneration, sweptGeneration]
        for mark in partitions.values {
            let first: Int64 = Int64(mark.anchor.lossCount) << 32 | Int64(mark.partition)
            numbers += [
                first, Int64(mark.run), mark.start.rawValue, mark.next.rawValue,
                Int64(mark.anchor.lastEpoch.rawValue), mark.anchor.nextOffset.rawValue,
                mark.purge.end.rawValue, mark.purge.digest, mark.toReindex.lowerBound.rawValue,
                mark.toReindex.upperBound.rawValue, mark.firstChange.rawValue,
            ]
        }
        var bytes = [Self.format]
        bytes.append(number: Int64(setting.utf8.count), bytes: 2)
        bytes += setting.utf8
        bytes += identityPostings.bytes + [reindexesKeys ? 1 : 0]
        schemas.append(to: &bytes)
        for number in numbers { bytes.append(number: number) }
        bytes += [Self.revision, layout.bytes[0]]
        bytes.append(number: Int64(partitionCount), bytes: 4)
        return bytes
    }
}
