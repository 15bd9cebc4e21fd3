import Bytes
import ClusterMetadata

/// A map from partitions to values, for the way of a record: it finds a value without hashing.
///
/// A binary search finds the topic, whose array has the place of each partition's entry. That array is as long as the
/// highest partition, so only partitions that exist may be entered.
struct PartitionTable<Value: Sendable>: Sendable {
    /// The entries, in no order.
    private(set) var entries: [(key: PartitionKey, value: Value)] = []
    /// Sorted by id; a place of -1 means that there is no entry.
    private var topics: [(id: Uuid, count: Int, places: [Int32])] = []

    var isEmpty: Bool { entries.isEmpty }

    subscript(key: PartitionKey) -> Value? {
        get { place(of: key).map { entries[$0].value } }
        set {
            switch (place(of: key), newValue) {
            case (let place?, let value?): entries[place].value = value
            case (let place?, nil): remove(at: place)
            case (nil, let value?): insert(value, for: key)
            case (nil, nil): break
            }
        }
    }

    /// The values of a topic, by ascending partition.
    func values(of topic: Uuid) -> [Value] {
        let row: Int = row(of: topic)
        guard row < topics.count, topics[row].id == topic else { return [] }
        return topics[row].places.filter { $0 >= 0 }.map { entries[Int($0)].value }
    }

    /// The index of a topic, or that at which it would be inserted.
    private func row(of topic: Uuid) -> Int {
        var low: Int = 0
        var high: Int = topics.count
        while low < high {
            let middle: Int = (low + high) / 2
            if topics[middle].id < topic { low = middle + 1 } else { high = middle }
        }
        return low
    }

    private func place(of key: PartitionKey) -> Int? {
        let row: Int = row(of: key.topic)
        guard row < topics.count, topics[row].id == key.topic, key.partition >= 0,
            key.partition < topics[row].places.count
        else { return nil }
        let place: Int = Int(topics[row].places[Int(key.partition)])
        return place < 0 ? nil : place
    }

    private mutating func insert(_ value: Value, for key: PartitionKey) {
        let row: Int = row(of: key.topic)
        if row == topics.count || topics[row].id != key.topic {
            topics.insert((key.topic, 0, []), at: row)
        }
        while topics[row].places.count <= key.partition { topics[row].places.append(-1) }
        topics[row].places[Int(key.partition)] = Int32(entries.count)
        topics[row].count += 1
        entries.append((key, value))
    }

    private mutating func remove(at place: Int) {
        entries.swapAt(place, entries.count - 1)
        let moved: PartitionKey = entries[place].key
        topics[row(of: moved.topic)].places[Int(moved.partition)] = Int32(place)
        let key: PartitionKey = entries.removeLast().key
        let row: Int = row(of: key.topic)
        topics[row].places[Int(key.partition)] = -1
        topics[row].count -= 1
        if topics[row].count == 0 { topics.remove(at: row) }
    }
}
