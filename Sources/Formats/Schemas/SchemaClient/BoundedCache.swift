/// A cache with a limit on the total cost of its values, which evicts the oldest first.
package struct BoundedCache<Key: Hashable, Value> {
    private let limit: Int
    private var entries: [Key: (value: Value, cost: Int)] = [:]
    private var order: ArraySlice<Key> = []
    /// The total cost of the cached values.
    package private(set) var sum: Int = 0

    /// An empty cache.
    package init(limit: Int) { self.limit = limit }

    package subscript(key: Key) -> Value? { entries[key]?.value }

    /// Caches a value, even if it alone costs more than the limit.
    package mutating func keep(_ value: Value, for key: Key, cost: Int) {
        let replaced = entries.updateValue((value, cost), forKey: key)
        if replaced == nil { order.append(key) }
        sum += cost - (replaced?.cost ?? 0)
        while sum > limit, order.count > 1 {
            sum -= entries.removeValue(forKey: order.removeFirst())?.cost ?? 0
        }
    }
}

extension BoundedCache: Sendable where Key: Sendable, Value: Sendable {}
