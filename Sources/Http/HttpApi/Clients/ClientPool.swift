import KafkaClient
import Syscalls

/// Keeps Kafka clients between calls, so that a call needs no new connections and logins.
///
/// A client's connections act as one caller. It is therefore reused only for the same principal at the same address.
final class ClientPool: Sendable {
    /// A client with its caller and its expiry.
    ///
    /// It is safe to send, because the thread that takes it from the pool has the only reference to the client.
    struct Lease: @unchecked Sendable {
        let client: KafkaClient
        fileprivate let caller: Caller
        fileprivate let end: Instant
    }

    private let idle: Lock<[Lease]> = Lock([])

    /// Bounds the open connections of idle clients; the one that was returned first is dropped.
    private static let maxIdle: Int = 16
    /// How long a client is reused; the time is short because a connection can die unnoticed.
    private static let lifetimeMs: Int64 = 20_000

    func lend(to caller: Caller, now: Instant, orMake make: () -> KafkaClient) -> Lease {
        let known = idle.withLock { idle in
            idle.removeAll { $0.end <= now }
            return idle.lastIndex { $0.caller == caller }.map { idle.remove(at: $0) }
        }
        known?.client.forget()
        return known
            ?? Lease(
                client: make(), caller: caller, end: now.advanced(byMilliseconds: Self.lifetimeMs))
    }

    func takeBack(_ lease: Lease) {
        lease.client.forget()
        lease.client.isAbandoned = { false }
        lease.client.ownLayout = nil
        idle.withLock { idle in
            if idle.count == Self.maxIdle { idle.removeFirst() }
            idle.append(lease)
        }
    }
}
