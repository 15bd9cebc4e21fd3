/// Finds the keys that a file may repeat, with five bytes for each row.
///
/// It is a hash table with linear probing that holds only 32 further bits of each key's hash. A match is thus nearly always a
/// repeated key, and a second pass that compares the keys of the ``suspects`` makes it certain.
struct KeyFingerprints {
    /// The hashes of keys whose fingerprints were there already.
    private(set) var suspects: Set<Int> = []
    private var slots: [UInt32]

    /// Chance gives about one suspect for 400 million rows, so this many include a repeated key.
    private static let maxSuspects: Int = 1000

    /// Makes room for so many keys; no more may be added.
    init(count: Int) { slots = [UInt32](repeating: 0, count: count + count / 4 + 1) }

    mutating func add(_ hash: Int) {
        let bits: UInt64 = UInt64(truncatingIfNeeded: hash)
        let fingerprint: UInt32 = max(UInt32(truncatingIfNeeded: bits), 1)
        var index: Int = Int(bits.multipliedFullWidth(by: UInt64(slots.count)).high)
        while slots[index] != 0, slots[index] != fingerprint {
            index = index + 1 == slots.count ? 0 : index + 1
        }
        if exchange(&slots[index], with: fingerprint) != 0, suspects.count < Self.maxSuspects {
            suspects.insert(hash)
        }
    }
}
