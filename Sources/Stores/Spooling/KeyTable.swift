/// The facts of keys, in the order in which the keys came first.
///
/// It is faster than a dictionary, because a new key touches one random place, and growing reads no keys.
@usableFromInline package struct KeyTable<Facts: SpooledFacts>: Sequence {
    @usableFromInline var keys: [KeyHash] = []
    @usableFromInline package var values: [Facts] = []
    /// A used slot has 32 bits of a key's hash, and below them its position plus one; at most half are used.
    @usableFromInline var slots: [UInt64] = [0, 0]
    /// It is secret, so that nobody can choose keys for one slot.
    @usableFromInline let seed: Int = 0.hashValue

    @usableFromInline init() {}

    /// Yields each key with its facts.
    @inlinable package func makeIterator() -> Zip2Sequence<[KeyHash], [Facts]>.Iterator {
        zip(keys, values).makeIterator()
    }

    @inlinable mutating func add(_ facts: Facts, of key: KeyHash) {
        let tag: UInt64 = UInt64(truncatingIfNeeded: key._rawHashValue(seed: seed)) << 32
        var index: Int = Int(tag >> 32) & (slots.count - 1)
        while slots[index] != 0 {
            let position: Int = Int(truncatingIfNeeded: (slots[index] ^ tag) &- 1)
            if position >> 32 == 0, keys[position] == key {
                return values[position].add(later: facts)
            }
            index = (index + 1) & (slots.count - 1)
        }
        keys.append(key)
        values.append(facts)
        slots[index] = tag | UInt64(keys.count)
        if 2 * keys.count > slots.count { grow() }
    }

    /// Forgets the keys, and keeps their memory.
    @inlinable mutating func removeAll() {
        keys.removeAll(keepingCapacity: true)
        values.removeAll(keepingCapacity: true)
        for index in slots.indices { slots[index] = 0 }
    }

    @inlinable mutating func grow() {
        var larger: [UInt64] = [UInt64](repeating: 0, count: 2 * slots.count)
        for slot in slots where slot != 0 {
            var index: Int = Int(slot >> 32) & (larger.count - 1)
            while larger[index] != 0 { index = (index + 1) & (larger.count - 1) }
            larger[index] = slot
        }
        slots = larger
    }
}
