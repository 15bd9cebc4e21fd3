import Bytes
import Syscalls

/// Keeps for each topic something that takes longer to make than a small batch takes to check.
///
/// An item belongs to one thread at a time: it is either idle under the lock, or lent.
final class Lender<Item>: Sendable {
    private struct Idle: @unchecked Sendable {
        let item: Item
    }

    private let idle: Lock<[Uuid: Idle]> = Lock([:])

    /// This bounds the memory, also that for topics which were deleted.
    private static var maxIdle: Int { 64 }

    func take(for topic: Uuid) -> Item? { idle.withLock { $0.removeValue(forKey: topic) }?.item }

    func giveBack(_ item: Item, for topic: Uuid) {
        let returned: Idle = Idle(item: item)
        idle.withLock { idle in
            if idle.count >= Self.maxIdle { idle.remove(at: idle.startIndex) }
            idle[topic] = returned
        }
    }
}
