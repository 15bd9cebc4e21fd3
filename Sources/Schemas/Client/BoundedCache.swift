/// Values by their keys, up to a sum of costs; the oldest ones make room.
struct BoundedCache<Key: Hashable, Value> {
    private let limit: Int
    private var entries: [Key: (value: Value, cost: Int)] = [:]
    private var order: ArraySlice<Key> = []
    private var sum = 0

    init(limit: Int) { self.limit = limit }

    subscript(key: Key) -> Value? { entries[key]?.value }

    /// Keeps a value; the only one stays even if it costs more than the limit.
    mutating func keep(_ value: Value, for key: Key, cost: Int) {
        let replaced = entries.updateValue((value, cost), forKey: key)
        if replaced == nil { order.append(key) }
        sum += cost - (replaced?.cost ?? 0)
        while sum > limit, order.count > 1 {
            sum -= entries.removeValue(forKey: order.removeFirst())?.cost ?? 0
        }
    }
}
