import LogEngine

/// What a ``KeyComparison`` collects about a key, and can keep on the disk.
package protocol SpooledFacts {
    /// How many ``numbers`` there are.
    static var width: Int { get }
    var numbers: [Int64] { get }
    /// Decodes what ``numbers`` has encoded, beginning at this index.
    init(in bytes: [UInt8], from start: Int)
    /// Takes in what was noted after these facts.
    mutating func add(later: Self)
}

/// Brings the facts about each key together, such as its row and its last record.
///
/// Keys that exceed its memory go into spill buckets on the disk, by a byte of their hashes. Each spill bucket is then compared in the
/// same way, by the next byte.
package final class KeyComparison<Facts: SpooledFacts> {
    /// About what a key takes in memory.
    package static var keyBytes: Int { 16 + 3 * storedBytes }

    package private(set) var isDone: Bool = false
    private let maxKeys: Int
    private let spool: Spool
    private var spooledBytes: Int = 0
    private var entries: [KeyHash: Facts] = [:]
    /// The spill bucket that the entries come from, how many bytes of their hashes are equal, and how much of it was read.
    private var source: (bucket: SpooledFile, depth: Int) = (SpooledFile(), 0)
    private var readBytes: Int = 0
    /// The entries that were moved to the disk, by the next byte of their hashes; empty if all fit into memory.
    private var buckets: [SpooledFile] = []
    private var waiting: [(bucket: SpooledFile, depth: Int)] = []

    private static var storedBytes: Int { 8 * (2 + Facts.width) }
    private static var keysPerStep: Int { 16_384 }

    package init(maxKeys: Int, _ spool: Spool) {
        self.maxKeys = maxKeys
        self.spool = spool
    }

    package var byteCount: Int { Self.keyBytes * (buckets.isEmpty ? entries.count : maxKeys) }

    /// About the memory that it holds now, which is mostly for the locations of its spill buckets after a ``pause()``.
    package var heldBytes: Int {
        (buckets + waiting.map(\.bucket)).reduce(Self.keyBytes * entries.count) {
            $0 + 64 + 16 * $1.pieces.count
        }
    }

    /// Does one step after the last facts were added, and returns the keys that it has completed.
    package func nextKeys() throws(SpoolError) -> [KeyHash: Facts] {
        guard readBytes == source.bucket.count else {
            try readSource()
            return [:]
        }
        if !buckets.isEmpty { try spill() }
        for bucket in buckets where bucket.count > 0 { waiting.append((bucket, source.depth + 1)) }
        buckets = []
        isDone = waiting.isEmpty
        if let next = waiting.popLast() {
            source = next
            readBytes = 0
        }
        return exchange(&entries, with: [:])
    }

    /// Adds facts about a key.
    package func note(_ facts: Facts, of key: KeyHash) throws(SpoolError) {
        if entries[key]?.add(later: facts) == nil { entries[key] = facts }
        if entries.count > maxKeys { try spill() }
    }

    /// Frees its memory until further facts are noted.
    package func pause() throws(SpoolError) {
        try spill()
        entries = [:]
    }

    private func spill() throws(SpoolError) {
        spooledBytes += Self.storedBytes * entries.count
        if let space = try? spool.disk.space(), space.available / 3 < Int64(spooledBytes) {
            throw SpoolError(
                description: "its keys need over a quarter of the free room on the disk")
        }
        if buckets.isEmpty { buckets = [SpooledFile](repeating: SpooledFile(), count: 256) }
        for (key, facts) in entries {
            let bytes: [UInt8] = [UInt8](numbers: [key.high, key.low] + facts.numbers)
            buckets[Int(bytes[source.depth])].append(unsafe bytes.span.bytes)
        }
        entries.removeAll(keepingCapacity: true)
        for index in buckets.indices { try spool.take(from: &buckets[index]) }
    }

    private func readSource() throws(SpoolError) {
        let end: Int = min(readBytes + Self.keysPerStep * Self.storedBytes, source.bucket.count)
        let bytes: [UInt8] = try source.bucket.numbers(in: readBytes..<end)
        readBytes = end
        for at in stride(from: 0, to: bytes.count / 8, by: Self.storedBytes / 8) {
            let key = KeyHash(high: bytes.number(at), low: bytes.number(at + 1))
            try note(Facts(in: bytes, from: at + 2), of: key)
        }
    }
}
