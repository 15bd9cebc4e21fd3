import Encoding

/// A hash table that finds the constants of a list which may equal a value, in a time that does not depend on their number.
///
/// It holds only hashes and positions. Its user compares the value with those constants as it would with a single one,
/// so equal values must have equal hashes. The seed differs in each process, so that nobody can choose constants that collide.
package struct ConstantIndex {
    private typealias Entry = (hash: UInt64, position: Int32, next: Int32)

    /// For each bucket its newest entry, or -1.
    private var heads: [Int32]
    private var entries: [Entry] = []
    private let seed: UInt64 = UInt64(truncatingIfNeeded: 0.hashValue)

    /// Most buckets stay empty, so that most values need only one read.
    package init(capacity: Int) {
        heads = [Int32](repeating: -1, count: 8 << (Int.bitWidth - capacity.leadingZeroBitCount))
        entries.reserveCapacity(capacity)
    }

    /// About its memory.
    package var byteCount: Int { 4 * heads.count + 16 * entries.count }

    /// Enters a hash of the constant at a position.
    package mutating func add(_ hash: UInt64, at position: Int) {
        entries.append((hash, Int32(position), heads[bucket(of: hash)]))
        heads[bucket(of: hash)] = Int32(entries.count - 1)
    }

    /// Whether `isEqual` holds for the position of any constant with this hash.
    @inline(always) package func contains(_ hash: UInt64, where isEqual: (Int) -> Bool) -> Bool {
        var next: Int32 = heads[bucket(of: hash)]
        while next >= 0 {
            let entry: Entry = entries[Int(next)]
            if entry.hash == hash, isEqual(Int(entry.position)) { return true }
            next = entry.next
        }
        return false
    }

    /// The hash of a text.
    @inline(always) package func hash(of bytes: RawSpan) -> UInt64 {
        var hash: UInt64 = mixed(UInt64(bytes.byteCount), into: 0)
        for index in 0..<(bytes.byteCount + 7) / 8 {
            hash = mixed(bytes.word(at: 8 * index), into: hash)
        }
        return hash
    }

    /// The hash of a whole number, or of a time.
    @inline(always) package func hash(of number: Int128) -> UInt64 {
        let high: UInt64 = mixed(UInt64(truncatingIfNeeded: number >> 64), into: 0)
        return mixed(UInt64(truncatingIfNeeded: number), into: high)
    }

    /// The hash of a floating-point number; both zeros have the same.
    @inline(always) package func hash(of number: Double) -> UInt64 {
        mixed(number == 0 ? 0 : number.bitPattern, into: 0)
    }

    /// The hash of a number's value, which is the same for `1.50` and `15e-1`.
    func hash(of number: DecimalNumber) -> UInt64 {
        let short: DecimalNumber = number.digits > UInt64.max ? number.trimmed : number
        guard var digits = UInt64(exactly: short.digits) else {
            return mixed(
                UInt64(truncatingIfNeeded: short.exponent), into: hash(of: Int128(short.digits)))
        }
        guard digits != 0 else { return 0 }
        // Dividing 64 bits is many times quicker than `trimmed`.
        var exponent: Int = short.exponent
        while digits % 10 == 0 {
            digits /= 10
            exponent += 1
        }
        return mixed(digits, into: mixed(UInt64(truncatingIfNeeded: exponent), into: 0))
    }

    @inline(always) private func mixed(_ word: UInt64, into hash: UInt64) -> UInt64 {
        let product: (high: UInt64, low: UInt64) = (hash ^ word ^ seed).multipliedFullWidth(
            by: 0x9E37_79B9_7F4A_7C15)
        return product.high ^ product.low
    }

    @inline(always) private func bucket(of hash: UInt64) -> Int {
        Int(truncatingIfNeeded: hash) & (heads.count &- 1)
    }
}
