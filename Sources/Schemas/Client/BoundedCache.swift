/// Values by their keys, up to a sum of costs; the oldest ones make room.
package struct BoundedCache<Key: Hashable, Value> {
    private let limit: Int
    private var entries: [Key: (value: Value, cost: Int)] = [:]
    private var order: ArraySlice<Key> = []
    /// Of the costs.
    package private(set) var sum: Int = 0

    /// An empty cache.
    package init(limit: Int) { self.limit = limit }

    package subscript(key: Key) -> Value? { entries[key]?.value }

    /// Keeps a value; the only one stays even if it costs more than the limit.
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
