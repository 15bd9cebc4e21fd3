import Spooling

/// Finds the hashes that come more than once among those of a file's keys, in about two megabytes.
///
/// It sorts them into buckets, which wait in a temporary file, and then searches one bucket at a time. A repeated hash is
/// nearly always a repeated key, and a further pass that compares the keys makes it certain.
struct RepeatedHashes {
    private var spilled: NumberSpillBuckets?
    /// The newest hashes of each bucket.
    private var buckets: [[Int64]]

    private static let hashesPerBucket: Int = 1 << 16
    /// With more buckets, the notes on where their pieces are would outgrow the buckets.
    private static let maxBuckets: Int = 1024
    private static let maxWaiting: Int = 64
    /// Chance repeats about one hash in six billion rows, so this many include a repeated key.
    private static let maxRepeats: Int = 1000

    /// Prepares for so many hashes; without a spool, they stay in memory.
    init(count: Int, spool: Spool?) {
        spilled = spool.map(NumberSpillBuckets.init)
        buckets = Array(
            repeating: [], count: min(count / Self.hashesPerBucket + 1, Self.maxBuckets))
    }

    mutating func add(_ hash: Int) throws(SpoolError) {
        let index: Int = Int(
            UInt(bitPattern: hash).multipliedFullWidth(by: UInt(buckets.count)).high)
        buckets[index].append(Int64(hash))
        guard buckets[index].count == Self.maxWaiting,
            try spilled?.append(buckets[index], to: index) != nil
        else { return }
        buckets[index].removeAll(keepingCapacity: true)
    }

    /// Returns some of the repeated hashes, or all if they are few.
    func repeats() throws(SpoolError) -> Set<Int> {
        var (repeats, seen): (Set<Int>, Set<Int64>) = ([], [])
        for (index, newest) in buckets.enumerated() {
            seen.removeAll(keepingCapacity: true)
            for hashes in [try spilled?.numbers(in: index) ?? [], newest] {
                for hash in hashes where !seen.insert(hash).inserted {
                    repeats.insert(Int(hash))
                    guard repeats.count < Self.maxRepeats else { return repeats }
                }
            }
        }
        return repeats
    }
}
