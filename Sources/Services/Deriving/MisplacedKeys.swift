/// The keys that have a row in a partition to which their hash does not send them, by their `hashValue`.
struct MisplacedKeys {
    /// Nil once there were too many to remember.
    private(set) var hashes: Set<Int>? = []
    private let maxCount: Int

    /// The partitions of a topic remember so many keys together, which takes about 64 MiB.
    static let usualCount: Int = 4 << 20

    init(maxCount: Int) { self.maxCount = maxCount }

    /// Takes the next record of a misplaced key.
    mutating func note(_ hash: Int, isTombstone: Bool) {
        if isTombstone { hashes?.remove(hash) } else { hashes?.insert(hash) }
        if hashes?.count ?? 0 > maxCount { hashes = nil }
    }
}
