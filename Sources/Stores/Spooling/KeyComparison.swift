import LogEngine

/// What a ``KeyComparison`` collects about a key, and can keep on the disk.
@usableFromInline package protocol SpooledFacts {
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
/// same way, by the next byte. The work for each key is inlinable, because generic code would take three times as long.
@usableFromInline package final class KeyComparison<Facts: SpooledFacts> {
    /// About what a key takes in memory.
    package static var keyBytes: Int { 16 + 3 * storedBytes }

    package private(set) var isDone: Bool = false
    @usableFromInline let maxKeys: Int
    private let spool: Spool
    private var spooledBytes: Int = 0
    @usableFromInline var entries: KeyTable<Facts> = KeyTable()
    /// The spill bucket that the entries come from, how many bytes of their hashes are equal, and how much of it was read.
    private var source: (bucket: SpooledFile, depth: Int) = (SpooledFile(), 0)
    private var readBytes: Int = 0
    /// The entries that were moved to the disk, by the next byte of their hashes; empty if all fit into memory.
    private var buckets: [SpooledFile] = []
    private var waiting: [(bucket: SpooledFile, depth: Int)] = []

    private static var storedBytes: Int { 8 * (2 + Facts.width) }
    @inlinable static var keysPerStep: Int { 16_384 }

    package init(maxKeys: Int, _ spool: Spool) {
        self.maxKeys = maxKeys
        self.spool = spool
    }

    package var byteCount: Int { Self.keyBytes * (buckets.isEmpty ? entries.keys.count : maxKeys) }

    /// About the memory that it holds now, which is mostly for the locations of its spill buckets after a ``pause()``.
    package var heldBytes: Int {
        (buckets + waiting.map(\.bucket)).reduce(Self.keyBytes * entries.keys.count) {
            $0 + 64 + 16 * $1.pieces.count
        }
    }

    /// Does one step after the last facts were added, and returns the keys that it has completed.
    @inlinable package func nextKeys() throws(SpoolError) -> KeyTable<Facts> {
        if let bytes = try readSource() {
            for at in stride(from: 0, to: bytes.count / 8, by: 2 + Facts.width) {
                let key = KeyHash(high: bytes.number(at), low: bytes.number(at + 1))
                try note(Facts(in: bytes, from: at + 2), of: key)
            }
            return KeyTable()
        }
        if hasSpilled { try spill() }
        takeNextSource()
        return exchange(&entries, with: KeyTable())
    }

    /// Adds facts about a key.
    @inlinable package func note(_ facts: Facts, of key: KeyHash) throws(SpoolError) {
        entries.add(facts, of: key)
        if entries.keys.count > maxKeys { try spill() }
    }

    /// Frees its memory until further facts are noted.
    @inlinable package func pause() throws(SpoolError) {
        try spill()
        entries = KeyTable()
    }

    @usableFromInline var hasSpilled: Bool { !buckets.isEmpty }

    @inlinable func spill() throws(SpoolError) {
        try beginSpill()
        var numbers: [Int64] = []
        for (key, facts) in entries {
            numbers.append(key.high)
            numbers.append(key.low)
            numbers += facts.numbers
            if numbers.count >= Self.keysPerStep { distribute(&numbers) }
        }
        distribute(&numbers)
        entries.removeAll()
        try endSpill()
    }

    @usableFromInline func beginSpill() throws(SpoolError) {
        spooledBytes += Self.storedBytes * entries.keys.count
        if let space = try? spool.disk.space(), space.available / 3 < Int64(spooledBytes) {
            throw SpoolError(
                description: "its keys need over a quarter of the free room on the disk")
        }
        if buckets.isEmpty { buckets = [SpooledFile](repeating: SpooledFile(), count: 256) }
    }

    /// Moves entries, which are given as their numbers, to their spill buckets.
    @usableFromInline func distribute(_ numbers: inout [Int64]) {
        let bytes: [UInt8] = [UInt8](numbers: numbers)
        let size: Int = Self.storedBytes
        for start in stride(from: 0, to: bytes.count, by: size) {
            buckets[Int(bytes[start + source.depth])].append(
                unsafe bytes.span.bytes.extracting(start..<start + size))
        }
        numbers.removeAll(keepingCapacity: true)
    }

    @usableFromInline func endSpill() throws(SpoolError) {
        for index in buckets.indices { try spool.take(from: &buckets[index]) }
    }

    @usableFromInline func takeNextSource() {
        for bucket in buckets where bucket.count > 0 { waiting.append((bucket, source.depth + 1)) }
        buckets = []
        isDone = waiting.isEmpty
        if let next = waiting.popLast() {
            source = next
            readBytes = 0
        }
    }

    /// Returns the next entries of the spill bucket that is being compared; nil at its end.
    @usableFromInline func readSource() throws(SpoolError) -> [UInt8]? {
        guard readBytes < source.bucket.count else { return nil }
        let end: Int = min(readBytes + Self.keysPerStep * Self.storedBytes, source.bucket.count)
        let bytes: [UInt8] = try source.bucket.numbers(in: readBytes..<end)
        readBytes = end
        return bytes
    }
}
