import KafkaClient
import Security
import Syscalls

/// The clients of callers between their calls, so that a call needs no new connections and logins.
final class ClientPool: Sendable {
    /// A client is for one thread at a time; whoever takes it from the pool has the only reference.
    struct Lent: @unchecked Sendable {
        let client: KafkaClient
        fileprivate let caller: Caller
        fileprivate let end: Instant
    }

    private let idle: Lock<[Lent]> = Lock([])

    private static let mostIdle: Int = 16
    /// An old connection may be dead without a sign, so a client is not used for long.
    private static let lifeMs: Int64 = 20_000

    func lend(to caller: Caller, now: Instant, orMake make: () -> KafkaClient) -> Lent {
        let known = idle.withLock { idle in
            idle.removeAll { $0.end <= now }
            return idle.lastIndex { $0.caller == caller }.map { idle.remove(at: $0) }
        }
        known?.client.forget()
        return known
            ?? Lent(client: make(), caller: caller, end: now.advanced(byMilliseconds: Self.lifeMs))
    }

    func takeBack(_ lent: Lent) {
        lent.client.forget()
        idle.withLock { idle in
            if idle.count == Self.mostIdle { idle.removeFirst() }
            idle.append(lent)
        }
    }
}
