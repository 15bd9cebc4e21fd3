import Bytes
import ClusterReplication
import Configuration
import KafkaProtocol
import LogEngine

/// How far the index of a partition has come, with what shows that the log is still the same.
struct PartitionMark: Equatable {
    let partition: Int32
    /// Each reading from the log's start has a new number, and the entries of earlier ones no longer count.
    let run: Int32
    var start: Offset
    /// The index has all committed records before it.
    var next: Offset
    var anchor: EpochEnd
    var purge: PurgeMark
    /// Whether the run has not reached the log's end yet, and its ``FirstPass`` lasts.
    var isFirstPass: Bool = false

    static let noAnchor: EpochEnd = EpochEnd(epoch: .none, endOffset: .zero)

    /// False if the log has lost records that the index has, or tombstones that it has not, or has older records again.
    func continues(in log: StableRecords) -> Bool {
        log.hasAnchor == true && log.start >= start && log.purge.allowsCopy(from: next, with: purge)
            && (isFirstPass || next >= log.cleanedInTier)
    }

    /// Takes over what a log that it continues has deleted and committed.
    mutating func follow(_ log: StableRecords) {
        (start, next, purge) = (log.start, max(next, log.start), log.purge)
        if log.anchor.endOffset >= anchor.endOffset { anchor = log.anchor }
    }

    /// Whether the log still has the record of an entry.
    func counts(_ entry: IndexEntry) -> Bool {
        entry.run == run && entry.offset >= start
            && !(entry.isTombstone && entry.offset < purge.end)
    }
}

/// What the store has of a topic; each batch ends with it, so it fits the entries after any crash.
struct TopicMarks: Equatable {
    /// The value of `strom.index`.
    var setting: String
    let fields: [IndexedField]
    var partitions: [Int32: PartitionMark] = [:]
    private var runs: Int32 = 0
    /// Grows whenever entries may have ceased to count; `swept` is what it was when the last sweep began.
    var litter: Int64 = 0
    var swept: Int64 = 0

    /// Of all that is in the store; a store of another one is built again.
    private static let format: UInt8 = 1

    /// Nil if the setting asks for no index.
    init?(setting: String) {
        guard let fields = IndexedField.list(setting) else { return nil }
        (self.setting, self.fields) = (setting, fields)
    }

    /// The mark of a new run.
    mutating func begin(_ partition: Int32, in log: StableRecords) -> PartitionMark {
        runs &+= 1
        return PartitionMark(
            partition: partition, run: runs, start: log.start, next: log.start, anchor: log.anchor,
            purge: log.purge, isFirstPass: true)
    }

    init?(_ bytes: [UInt8]) {
        var reader = ByteReader(unsafe bytes.span.bytes)
        guard reader.read(UInt8.self) == Self.format else { return nil }
        let count = Int(reader.read(UInt16.self))
        let setting = String(decoding: reader.readBytes(count).array, as: UTF8.self)
        var numbers: ArraySlice<Int64> = []
        while reader.remaining >= 8, !reader.failed { numbers.append(reader.read(Int64.self)) }
        guard numbers.count % 8 == 3 else { return nil }
        func small() -> Int32 { Int32(truncatingIfNeeded: numbers.removeFirst()) }
        func offset() -> Offset { Offset(rawValue: numbers.removeFirst()) }
        self.init(setting: setting)
        (runs, litter, swept) = (small(), numbers.removeFirst(), numbers.removeFirst())
        while !numbers.isEmpty {
            let mark = PartitionMark(
                partition: small(), run: small(), start: offset(), next: offset(),
                anchor: EpochEnd(epoch: LeaderEpoch(rawValue: small()), endOffset: offset()),
                purge: PurgeMark(end: offset(), digest: numbers.removeFirst()))
            partitions[mark.partition] = mark
        }
    }

    var bytes: [UInt8] {
        var numbers = [Int64(runs), litter, swept]
        for mark in partitions.values {
            numbers += [
                Int64(mark.partition), Int64(mark.run), mark.start.rawValue, mark.next.rawValue,
                Int64(mark.anchor.epoch.rawValue), mark.anchor.endOffset.rawValue,
                mark.purge.end.rawValue, mark.purge.digest,
            ]
        }
        var bytes = [Self.format]
        bytes.append(number: Int64(setting.utf8.count), bytes: 2)
        bytes += setting.utf8
        for number in numbers { bytes.append(number: number) }
        return bytes
    }
}
