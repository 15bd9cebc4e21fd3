/// Numbered lists of numbers, which go to the disk when they are large.
package struct NumberPiles {
    private let spool: Spool
    private var piles: [SpooledFile] = []
    /// The bytes that are not on the disk.
    package private(set) var byteCount: Int = 0

    private static let maxBytes: Int = 1 << 20

    package init(_ spool: Spool) { self.spool = spool }

    /// Whether some of its numbers are on the disk.
    package var usesDisk: Bool { piles.contains { !$0.pieces.isEmpty } }

    /// One more than the highest number of a pile that has something.
    package var count: Int { piles.count }

    /// Adds numbers to the end of a pile.
    package mutating func append(_ numbers: [Int64], to pile: Int) throws(SpoolError) {
        while piles.count <= pile { piles.append(SpooledFile()) }
        let bytes: [UInt8] = [UInt8](numbers: numbers)
        piles[pile].append(unsafe bytes.span.bytes)
        byteCount += bytes.count
        try shrink(to: Self.maxBytes)
    }

    /// Moves all to the disk if it takes more memory than this.
    package mutating func shrink(to limit: Int) throws(SpoolError) {
        guard byteCount > limit else { return }
        for index in piles.indices { try spool.take(from: &piles[index]) }
        byteCount = 0
    }

    /// Returns all numbers of a pile.
    package func numbers(in pile: Int) throws(SpoolError) -> [Int64] {
        guard pile < piles.count else { return [] }
        let bytes: [UInt8] = try piles[pile].numbers(in: 0..<piles[pile].count)
        return (0..<bytes.count / 8).map(bytes.number)
    }
}
