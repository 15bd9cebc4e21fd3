import CZlib

/// How producers choose the partition of a key; the raw values are words of `strom.keys.partitioner`.
package enum KeyPartitioner: String, CaseIterable, Sendable {
    /// The default of Java's client.
    case murmur2
    /// The default of librdkafka.
    case crc32
    /// The default of Sarama.
    case fnv1a

    /// The partition, of so many, for a key.
    package func partition(of key: RawSpan, count: Int) -> Int32 {
        switch self {
        case .murmur2: Int32(Self.murmur2(of: key) & 0x7fff_ffff) % Int32(count)
        case .crc32: Int32(Self.crc32(of: key) % UInt32(count))
        case .fnv1a: abs(Int32(bitPattern: Self.fnv1a(of: key)) % Int32(count))
        }
    }

    /// The partition, of so many, for a key in an array.
    package func partition(of key: [UInt8], count: Int) -> Int32 {
        unsafe partition(of: key.span.bytes, count: count)
    }

    /// How the users of common clients get it.
    package var choiceInClients: String {
        switch self {
        case .murmur2: "Java's default, and partitioner=murmur2_random in librdkafka"
        case .crc32: "librdkafka's default, and needs a partitioner.class of your own in Java"
        case .fnv1a: "Sarama's default, and partitioner=fnv1a_random in librdkafka"
        }
    }

    /// MurmurHash2 of 32 bits with the seed 0x9747b28c.
    static func murmur2(of bytes: RawSpan) -> UInt32 {
        let multiplier: UInt32 = 0x5bd1_e995
        var hash: UInt32 = 0x9747_b28c ^ UInt32(truncatingIfNeeded: bytes.byteCount)
        var index: Int = 0
        while index + 4 <= bytes.byteCount {
            var word: UInt32 = bytes.integer(at: index, as: UInt32.self).byteSwapped
            word &*= multiplier
            word ^= word >> 24
            word &*= multiplier
            hash = hash &* multiplier ^ word
            index += 4
        }
        if index < bytes.byteCount {
            for rest in index..<bytes.byteCount {
                hash ^= UInt32(bytes.integer(at: rest, as: UInt8.self)) << (8 * (rest - index))
            }
            hash &*= multiplier
        }
        hash ^= hash >> 13
        hash &*= multiplier
        return hash ^ hash >> 15
    }

    private static func crc32(of bytes: RawSpan) -> UInt32 {
        unsafe bytes.withUnsafeBytes { buffer in
            let start = unsafe buffer.baseAddress?.assumingMemoryBound(to: UInt8.self)
            return unsafe UInt32(CZlib.crc32(0, start, UInt32(buffer.count)))
        }
    }

    private static func fnv1a(of bytes: RawSpan) -> UInt32 {
        var hash: UInt32 = 0x811c_9dc5
        for index in 0..<bytes.byteCount {
            hash = (hash ^ UInt32(bytes.integer(at: index, as: UInt8.self))) &* 0x0100_0193
        }
        return hash
    }
}

/// Says which keys belong in a partition.
package struct PartitionKeyFilter: Hashable, Sendable {
    package let partitioner: KeyPartitioner
    let partition: Int32
    package let partitionCount: Int

    package init(_ partitioner: KeyPartitioner, partition: Int32, of partitionCount: Int) {
        self.partitioner = partitioner
        self.partition = partition
        self.partitionCount = partitionCount
    }

    /// Whether a key belongs in the partition.
    package func has(_ key: RawSpan) -> Bool {
        partitioner.partition(of: key, count: partitionCount) == partition
    }

    /// Whether a key in an array belongs in the partition.
    package func has(_ key: [UInt8]) -> Bool { unsafe has(key.span.bytes) }

    /// Says where a key belongs instead, and which partitioners would have sent it here.
    @inline(never) package func problem(ofMisplaced key: RawSpan) -> RecordProblem.Reason {
        var fitting: [KeyPartitioner] = []
        for other in KeyPartitioner.allCases
        where other.partition(of: key, count: partitionCount) == partition {
            fitting.append(other)
        }
        return .misplaced(
            partitioner, home: partitioner.partition(of: key, count: partitionCount),
            fitting: fitting)
    }

    /// Whether a record belongs in the partition; one without a key does.
    package func has(_ record: borrowing Record) -> Bool {
        guard let key = record.key else { return true }
        return has(key)
    }
}
