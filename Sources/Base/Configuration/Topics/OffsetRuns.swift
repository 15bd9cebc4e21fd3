/// A set of records of one topic, as runs of offsets.
///
/// After a loss, other records get the same offsets, but in a later leader epoch. So a run names only the records up to
/// the epoch in which it was made, and runs merge only if their partition has lost nothing between them.
package struct OffsetRuns: Sendable, Equatable {
    /// The runs that were made in a partition between two losses.
    package struct Layer: Sendable, Equatable {
        package let partition: Int32
        /// The partition's leader epoch and its count of losses when the last run was made.
        package var epoch: Int32
        package var lossCount: Int32
        package var offsets: RangeSet<Int64>

        package init(partition: Int32, epoch: Int32, lossCount: Int32, _ offsets: RangeSet<Int64>) {
            self.partition = partition
            self.epoch = epoch
            self.lossCount = lossCount
            self.offsets = offsets
        }
    }

    private var byPartition: [Int32: [Layer]] = [:]

    /// Joins layers, and leaves out the empty ones.
    package init(_ layers: [Layer] = []) {
        for layer in layers where !layer.offsets.isEmpty {
            var own: [Layer] = byPartition[layer.partition] ?? []
            if let index = own.firstIndex(where: { $0.lossCount == layer.lossCount }) {
                own[index].epoch = max(own[index].epoch, layer.epoch)
                own[index].offsets = RangeSet(
                    Array(own[index].offsets.ranges) + layer.offsets.ranges)
            } else {
                own.append(layer)
            }
            byPartition[layer.partition] = own
        }
    }

    /// All layers, in the order of their partitions.
    package var layers: [Layer] { byPartition.sorted { $0.key < $1.key }.flatMap(\.value) }

    package var isEmpty: Bool { byPartition.isEmpty }

    /// How many offsets the runs have; some of them may be markers, or have no record.
    package var offsetCount: Int64 {
        layers.reduce(0) { sum, layer in layer.offsets.ranges.reduce(sum) { $0 &+ Int64($1.count) }
        }
    }

    /// Whether it has the record that a leader has appended at an offset in this epoch.
    package func contains(_ offset: Int64, of partition: Int32, epoch: Int32) -> Bool {
        !isEmpty
            && byPartition[partition]?.contains { epoch <= $0.epoch && $0.offsets.contains(offset) }
                == true
    }

    /// Returns the offsets of a partition whose records it surely has, as long as the partition has this count of losses.
    package func offsets(of partition: Int32, lossCount: Int32) -> RangeSet<Int64> {
        byPartition[partition]?.first { $0.lossCount == lossCount }?.offsets ?? RangeSet()
    }

    /// Returns the offsets of a partition at which it has a record of any epoch.
    package func offsets(of partition: Int32) -> RangeSet<Int64> {
        let own: [Layer] = byPartition[partition] ?? []
        return own.count == 1 ? own[0].offsets : RangeSet(own.flatMap(\.offsets.ranges))
    }

    /// Its stored form, in which a short run near the last one takes two bytes.
    package var bytes: [UInt8] {
        let all: [Layer] = layers
        var bytes: [UInt8] = []
        bytes.append(varint: Int64(all.count))
        for layer in all {
            for number in [layer.partition, layer.epoch + 1, layer.lossCount] {
                bytes.append(varint: Int64(number))
            }
            bytes.append(varint: Int64(layer.offsets.ranges.count))
            var end: Int64 = 0
            for run in layer.offsets.ranges {
                bytes.append(varint: run.lowerBound - end)
                bytes.append(varint: run.upperBound - run.lowerBound)
                end = run.upperBound
            }
        }
        return bytes
    }

    /// Takes ``bytes`` from the front; nil if they are not valid.
    package init?(reading bytes: inout ArraySlice<UInt8>) {
        guard let layerCount = bytes.popVarint(), layerCount <= bytes.count else { return nil }
        var layers: [Layer] = []
        for _ in 0..<layerCount {
            let numbers: [Int32] = (0..<4).compactMap { _ in
                bytes.popVarint().flatMap { Int32(exactly: $0) }
            }
            guard numbers.count == 4 else { return nil }
            var runs: [Range<Int64>] = []
            for _ in 0..<numbers[3] {
                let end: Int64 = runs.last?.upperBound ?? 0
                guard let gap = bytes.popVarint(), let count = bytes.popVarint(),
                    count <= Int64.max - end, gap <= Int64.max - end - count
                else { return nil }
                runs.append(end + gap..<end + gap + count)
            }
            layers.append(
                Layer(
                    partition: numbers[0], epoch: numbers[1] - 1, lossCount: numbers[2],
                    RangeSet(runs)))
        }
        self.init(layers)
    }
}

extension RangeSet<Int64> {
    /// Returns the first offset from this one on that is not in the set.
    package func firstGap(from offset: Int64) -> Int64 {
        ranges.first { $0.upperBound > offset }.flatMap { $0 ~= offset ? $0.upperBound : nil }
            ?? offset
    }
}

extension [UInt8] {
    /// Appends a number that is not negative, in groups of seven bits.
    mutating func append(varint number: Int64) {
        var rest: UInt64 = UInt64(number)
        while rest >= 0x80 {
            append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        append(UInt8(rest))
    }
}

extension ArraySlice<UInt8> {
    /// Takes such a number from the front.
    mutating func popVarint() -> Int64? {
        var number: Int64 = 0
        for shift in stride(from: 0, to: 63, by: 7) {
            guard let byte = popFirst() else { return nil }
            number |= Int64(byte & 0x7f) << shift
            if byte < 0x80 { return number }
        }
        return nil
    }
}
