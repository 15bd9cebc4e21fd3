/// Pushes of clients that wait for the collector, the oldest first.
///
/// When the queue is full, the sender with the most bytes loses its oldest push. So a flood costs other clients nothing.
package struct PushQueue: Sendable {
    private let limit: Int
    private var pushes: [(sender: Int, bytes: [UInt8])] = []
    private var held: [Int: Int] = [:]
    /// The memory that the pushes take.
    package private(set) var byteCount: Int = 0

    package init(limit: Int) { self.limit = limit }

    /// Adds a push, and returns how many were dropped for it; it may be among them.
    package mutating func add(_ bytes: [UInt8], from sender: Int) -> Int {
        pushes.append((sender, bytes))
        enter(Self.cost(bytes), of: sender)
        let before = pushes.count
        while byteCount > limit, let largest = held.max(by: { $0.value < $1.value })?.key,
            let place = pushes.firstIndex(where: { $0.sender == largest })
        {
            enter(-Self.cost(pushes.remove(at: place).bytes), of: largest)
        }
        return before - pushes.count
    }

    /// Takes the oldest push, and further ones that fit into so many bytes.
    package mutating func take(upTo maxBytes: Int) -> [[UInt8]] {
        var taken: [[UInt8]] = []
        var room = maxBytes
        for (sender, bytes) in pushes {
            room -= bytes.count
            guard room >= 0 || taken.isEmpty else { break }
            taken.append(bytes)
            enter(-Self.cost(bytes), of: sender)
        }
        pushes.removeFirst(taken.count)
        return taken
    }

    /// Returns the memory charged for a push; the minimum keeps the queue short, because an event loop searches it.
    static func cost(_ bytes: [UInt8]) -> Int { max(bytes.capacity + 128, 2048) }

    private mutating func enter(_ change: Int, of sender: Int) {
        byteCount += change
        let sum = (held[sender] ?? 0) + change
        precondition(sum >= 0, "a push has left the queue twice")
        held[sender] = sum == 0 ? nil : sum
    }
}
