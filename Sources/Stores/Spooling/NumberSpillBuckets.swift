/// Numbered lists of numbers, which go to the disk when they are large.
package struct NumberSpillBuckets {
    private let spool: Spool
    private var buckets: [SpooledFile] = []
    /// The bytes that are not on the disk.
    package private(set) var byteCount: Int = 0

    private static let maxBytes: Int = 1 << 20

    package init(_ spool: Spool) { self.spool = spool }

    /// Whether some of its numbers are on the disk.
    package var usesDisk: Bool { buckets.contains { !$0.pieces.isEmpty } }

    /// One more than the highest number of a spill bucket that has something.
    package var count: Int { buckets.count }

    /// Adds numbers to the end of a spill bucket.
    package mutating func append(_ numbers: [Int64], to bucket: Int) throws(SpoolError) {
        while buckets.count <= bucket { buckets.append(SpooledFile()) }
        let bytes: [UInt8] = [UInt8](numbers: numbers)
        buckets[bucket].append(unsafe bytes.span.bytes)
        byteCount += bytes.count
        try shrink(to: Self.maxBytes)
    }

    /// Moves all to the disk if it takes more memory than this.
    package mutating func shrink(to limit: Int) throws(SpoolError) {
        guard byteCount > limit else { return }
        for index in buckets.indices { try spool.take(from: &buckets[index]) }
        byteCount = 0
    }

    /// Returns all numbers of a spill bucket.
    package func numbers(in bucket: Int) throws(SpoolError) -> [Int64] {
        guard bucket < buckets.count else { return [] }
        let bytes: [UInt8] = try buckets[bucket].numbers(in: 0..<buckets[bucket].count)
        return (0..<bytes.count / 8).map(bytes.number)
    }
}
