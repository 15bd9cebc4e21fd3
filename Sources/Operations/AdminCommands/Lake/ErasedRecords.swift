import Administration
import Bytes
import Configuration
import Encoding
import SchemaFormats
import KafkaClient
import KafkaMessages
import KafkaProtocol
import KeyedTables
import RecordText
import ServiceMessages
import Syscalls

/// The records that a topic still has of erased rows, from which readers of rows would get those rows again.
///
/// A table without a primary key stores them as deleted rows. In a keyed topic only a tombstone makes the index, a
/// rescaling and a merge forget a row, so each key whose current record matches gets one.
struct ErasedRecords {
    private let leaders: TopicLeaders
    private let lake: LakeClient
    let isKeyed: Bool
    /// Whether compaction will remove the records before a tombstone.
    let awaitsCompaction: Bool
    private let runs: OffsetRuns
    /// With those whose rows stay, because only other bytes of them match.
    private(set) var count: Int64 = 0

    private static let batchBytes: Int = 16 << 10
    /// The advice names at most so many partitions.
    private static let maxNamed: Int = 4

    /// Has the leaders search the topic's log.
    init(
        of deletion: AskLakeRequest.Deletion, in leaders: TopicLeaders, isUpsert: Bool,
        _ lake: LakeClient
    )
        throws
    {
        self.leaders = leaders
        self.lake = lake
        let formats: TopicFormats = try TopicFormats(of: leaders.name, by: leaders.client)
        isKeyed = isUpsert || formats.isKeyed
        awaitsCompaction = isKeyed && (formats.isCompacted || formats.isRefused)
        let versions: PartitionValues<LogVersion> = leaders.versions
        var layers: [OffsetRuns.Layer] = []
        for (partition, log) in try zip(leaders.partitions, leaders.stableRanges()) {
            let (offsets, otherCount): (RangeSet<Int64>, Int64) = try lake.matches(
                of: deletion, in: log, of: PartitionName(leaders.name, partition))
            layers.append(
                OffsetRuns.Layer(
                    partition: partition, epoch: versions[Int(partition)].epoch.rawValue,
                    lossCount: versions[Int(partition)].lossCount, offsets))
            count += otherCount
        }
        runs = OffsetRuns(layers)
        count += runs.offsetCount
    }

    /// Takes their rows from all readers of rows.
    func hide() throws {
        guard !runs.isEmpty else { return }
        guard isKeyed else { return try lake.hide(runs, of: leaders.name) }
        let written: TopicLeaders = try TopicLeaders(forWritingTo: leaders.name, by: leaders.client)
        // A merged table that ignores deletes takes a tombstone with this header.
        let mark: [(name: String, value: [UInt8]?)] =
            written.name == leaders.name ? [] : [("strom.erase", [])]
        for layer in runs.layers {
            var keys: ArraySlice<CurrentKey> = try currentKeys(in: layer)[...]
            while !keys.isEmpty {
                var batch: RecordBatchBuilder = RecordBatchBuilder()
                while batch.byteCount < Self.batchBytes, let key = keys.popFirst() {
                    let bytes: [UInt8] = key.bytes
                    batch.append(
                        timestamp: max(Timestamp.now().rawValue, key.timeMs),
                        key: unsafe bytes.span.bytes, value: nil,
                        headers: mark + (key.header.map { [(RecordPart.key.header, $0)] } ?? []))
                }
                _ = try leaders.client.produce(
                    batch.finish(), topic: written.name, partition: layer.partition,
                    acknowledged: .all)
            }
        }
    }

    /// A key whose last record matches, with the header that names its schema.
    private struct CurrentKey {
        let bytes: [UInt8]
        let header: [UInt8]?
        let timeMs: Int64
    }

    private func currentKeys(in layer: OffsetRuns.Layer) throws -> [CurrentKey] {
        let log: Range<Offset> = try leaders.stableRanges(of: [layer.partition])[0]
        var next: Offset = max(log.lowerBound, Offset(rawValue: layer.offsets.ranges[0].lowerBound))
        var found: [[UInt8]: CurrentKey] = [:]
        while next < log.upperBound {
            next = try leaders.client.fetch(
                topic: leaders.name, partition: layer.partition, from: next, maxWaitMs: 500,
                isolation: .readCommitted
            ).forEachRecord { place, record in
                guard let key = record.key?.array else { return true }
                found[key] = nil
                guard record.value != nil, layer.offsets.contains(place.offset.rawValue) else {
                    return true
                }
                var header: [UInt8]?
                record.forEachHeader {
                    if $0.name.string == RecordPart.key.header { header = $0.value?.array }
                }
                found[key] = CurrentKey(bytes: key, header: header, timeMs: place.timestamp)
                return true
            }
        }
        return Array(found.values)
    }

    /// Says what consumers can still read, and what removes that; nil if there is nothing.
    var notice: String? {
        guard count > 0 else { return nil }
        let name: String = leaders.name
        let fact: String =
            "consumers of \(name) can still read \(Count.of(Int(count), "matching record"))"
        guard !awaitsCompaction else {
            let command: String = commandLine(
                "config set --topic", name, "max.compaction.lag.ms=3600000")
            return "\(fact) until compaction, which `\(command)` brings within about an hour"
        }
        let layers: [OffsetRuns.Layer] = runs.layers
        let commands: [String] =
            layers.count > Self.maxNamed || count > runs.offsetCount
            ? [commandLine("topic delete-records", name, options: " --before end")]
            : layers.map {
                let end: Int64 = $0.offsets.ranges.last?.upperBound ?? 0
                return commandLine(
                    "topic delete-records", "\(name):\($0.partition)", options: " --before \(end)")
            }
        return
            "\(fact); to remove them with all older records, whose rows the lake table keeps, run "
            + commands.map { "`\($0)`" }.joined(separator: " and ")
    }
}
