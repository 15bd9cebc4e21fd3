import Bytes
import Configuration
import KafkaProtocol
import SimulationCore

@testable import ClusterMetadata

/// A compacted topic with an upsert table, in memory, which changes as it would on a broker.
final class MemoryTopic {
    struct Entry: Equatable {
        let offset: Int64
        let key: UInt8
        /// Nil for a tombstone.
        let value: Int?
    }

    struct Partition {
        /// All records that it ever had, or that it has copied from its parent.
        var history: [Entry] = []
        var log: [Entry] = []
        var range: Range<Int64> = 0..<0
        var compactedEnd: Int64 = 0
        var purgedEnd: Int64 = 0
    }

    /// What one version of the lake table has of a partition.
    struct Stored {
        var position: Int64 = 0
        var rows: [UInt8: Entry] = [:]
    }

    let id = Uuid(high: 1, low: 1)
    private(set) var partitions = [Partition()]
    /// The versions of the lake table, each with room for all partitions.
    private(set) var lake = [[Stored](repeating: Stored(), count: 4)]
    /// The model: the last value of each key.
    private(set) var rows: [UInt8: Int] = [:]
    private(set) var overrides = [
        "cleanup.policy": "compact,delete", "strom.keys.partitioner": "murmur2",
        "strom.lake": "iceberg", "strom.lake.key": "bytes", "strom.lake.value": "bytes",
    ]
    private(set) lazy var configuration = TopicConfiguration(overrides: overrides)
    private var scaling: TopicScaling?
    private var changeCount = 0
    var random: SeededGenerator

    init(seed: UInt64) { random = SeededGenerator(seed: seed) }

    var image: TopicImage {
        var image = TopicImage(name: "t", id: id)
        image.definition.state.scaling = scaling
        for _ in partitions {
            image.allPartitions.append(
                PartitionImage(
                    replicas: [1], isr: [1], leader: 1, leaderEpoch: .none, partitionEpoch: 0,
                    directories: []))
        }
        return image
    }

    /// Makes one random change.
    func change() {
        changeCount += 1
        let index = random.number(in: 0..<partitions.count)
        switch random.number(in: 0..<100) {
        case ..<55: write()
        case ..<75: commit(index)
        case ..<86: retain(index)
        case ..<97: compact(index)
        default: rescale()
        }
    }

    private func place(_ key: UInt8, among count: Int) -> Int {
        Int(KeyPartitioner.murmur2.partition(of: [key], count: count))
    }

    private func write() {
        let key = UInt8(random.number(in: 1..<13))
        let index = place(key, among: partitions.count)
        let range = partitions[index].range
        let entry = Entry(
            offset: range.upperBound, key: key, value: random.happens(0.25) ? nil : changeCount)
        partitions[index].history.append(entry)
        partitions[index].log.append(entry)
        partitions[index].range = range.lowerBound..<range.upperBound + 1
        rows[key] = entry.value
    }

    /// Runs a round of the lake for a partition; the first round of a child takes over its rows from the parent.
    func commit(_ index: Int) {
        var version = lake[lake.count - 1]
        if let (parent, end) = scaling?.origin(of: Int32(index)), version[index].position < end {
            guard version[Int(parent)].position >= end else { return }
            let moved = version[Int(parent)].rows.filter {
                place($0.key, among: 2 * (index - Int(parent))) == index
            }
            for key in moved.keys { version[Int(parent)].rows[key] = nil }
            version[index] = Stored(position: end, rows: moved)
        } else {
            for entry in partitions[index].history where entry.offset >= version[index].position {
                version[index].rows[entry.key] = entry.value == nil ? nil : entry
            }
            version[index].position = partitions[index].range.upperBound
        }
        lake.append(version)
    }

    /// Deletes the oldest records, as far as the lake table has them.
    private func retain(_ index: Int) {
        let range = partitions[index].range
        let limit = max(range.lowerBound, lake[lake.count - 1][index].position)
        let start = Int64.random(in: range.lowerBound...limit, using: &random)
        partitions[index].range = start..<range.upperBound
        partitions[index].log.removeAll { $0.offset < start }
    }

    /// Removes replaced records and moved keys, and sometimes the tombstones that an earlier pass and the lake have seen.
    private func compact(_ index: Int) {
        var own = partitions[index]
        let end = Int64.random(in: own.compactedEnd...own.range.upperBound, using: &random)
        let purgeEnd =
            random.happens(0.5) ? min(own.compactedEnd, lake[lake.count - 1][index].position) : 0
        let old = own.log
        own.log.removeAll { entry in
            guard entry.offset < end else { return false }
            return place(entry.key, among: partitions.count) != index
                || old.contains {
                    $0.key == entry.key && entry.offset < $0.offset && $0.offset < end
                }
        }
        for entry in own.log where entry.value == nil && entry.offset < purgeEnd {
            own.log.removeAll { $0 == entry }
            own.purgedEnd = max(own.purgedEnd, entry.offset + 1)
        }
        own.compactedEnd = end
        partitions[index] = own
    }

    /// Doubles the partitions; each child gets copies of its keys' records, at the same offsets.
    private func rescale() {
        let count = partitions.count
        guard count < 4 else { return }
        let step = TopicScaling.Step(
            children: Int32(count)..<Int32(2 * count), firstEpoch: 0, timeMs: 0,
            ends: partitions.map(\.range.upperBound))
        for change in [TopicState.Change.firstEpoch(0), .step(step)] {
            overrides[change.override.name] = change.override.value
        }
        scaling = TopicScaling(overrides: overrides)
        configuration = TopicConfiguration(overrides: overrides)
        partitions += partitions.enumerated().map { parent, own in
            let isMoved = { (entry: Entry) in
                self.place(entry.key, among: 2 * count) == parent + count
            }
            return Partition(
                history: own.history.filter(isMoved), log: own.log.filter(isMoved), range: own.range
            )
        }
    }
}
