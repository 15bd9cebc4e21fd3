/// The dictionary encoding of a column chunk: its distinct values, and an index for each value.
///
/// One pass builds it with a hash table that uses linear probing. Entries are ranges of the column's
/// buffer, so no value is copied. The pass gives up as soon as the dictionary is too large, the values
/// hardly repeat, or there are too many collisions. The chunk is then written as PLAIN.
struct ValueDictionary {
    /// Where each distinct value first lies among the values.
    private(set) var entries: [Range<Int>] = []
    private(set) var indices: [UInt16] = []

    /// The maximum number of entries: an index has 16 bits, and `UInt16.max` marks an empty slot.
    private static let maxCount: Int = Int(UInt16.max)
    /// The maximum size of the entries, which is that of a page.
    private static let maxBytes: Int = 1 << 20
    /// The number of values after which the pass gives up if more than 31 in 32 were distinct.
    private static let sampleCount: Int = 4096

    /// How many bits an index takes.
    var bitCount: Int { max(RunLengths.bitCount(upTo: entries.count - 1), 1) }

    /// Builds the dictionary of `count` values; nil if it would be too large or save nothing.
    ///
    /// The number of probes is limited, so the time is linear even for values that were chosen to collide.
    init?(_ values: PlainValues, count: Int) {
        // The first value stands for all in a constant column, such as the partition or the schema's name.
        let examined = values.isConstant ? 1 : count
        let slotBits = RunLengths.bitCount(upTo: min(examined, Self.maxCount)) + 1
        var slots = [UInt16](repeating: .max, count: 1 << slotBits)
        var byteCount = 0
        var spareProbes = 64 + 4 * count
        var previous: Range<Int> = 0..<0
        var entry: UInt16 = 0
        var indices = [UInt16](repeating: 0, count: count)
        var span = indices.mutableSpan
        for index in 0..<examined {
            let value = previous.upperBound..<values.end(ofValueAt: previous.upperBound)
            // Partitions, epochs and timestamps come in runs, which need no hash.
            if values.compare(previous, value) != 0 {
                let hash = Self.hash(value, of: values)
                var slot = Int(hash &>> UInt64(64 &- slotBits))
                while slots[slot] != .max, values.compare(entries[Int(slots[slot])], value) != 0 {
                    slot = (slot &+ 1) & (slots.count &- 1)
                    spareProbes &-= 1
                }
                if slots[slot] == .max {
                    byteCount += value.count
                    guard entries.count < Self.maxCount else { return nil }
                    slots[slot] = UInt16(entries.count)
                    entries.append(value)
                }
                let isUnique = index == Self.sampleCount && entries.count > index / 32 * 31
                guard !isUnique, spareProbes >= 0, byteCount <= Self.maxBytes else {
                    return nil
                }
                entry = slots[slot]
            }
            span[index] = entry
            previous = value
        }
        guard byteCount + count * bitCount / 8 < values.bytes.byteCount else { return nil }
        self.indices = indices
    }

    @inline(__always) private static func hash(_ value: Range<Int>, of values: PlainValues)
        -> UInt64
    {
        var hash: UInt64 = 0
        var index = value.lowerBound
        while index < value.upperBound {
            let word = values.word(at: index, before: value.upperBound)
            let product = (hash ^ word).multipliedFullWidth(by: 0x9E37_79B9_7F4A_7C15)
            hash = (product.high ^ product.low) &* 0xD6E8_FEB8_6659_FD93
            index &+= 8
        }
        return hash
    }
}
