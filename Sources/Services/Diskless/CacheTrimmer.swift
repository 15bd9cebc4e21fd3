import ClusterBroker
import ClusterReplication
import Syscalls

/// Measures the room of the caches, and drops the segments that the tier has got.
final class CacheTrimmer: Sendable {
    private let room: CacheRoom
    /// With less free space, it trims in each round.
    private let shortBytes: Int
    private let nextTrim: Lock<Instant?> = Lock(nil)

    init(_ room: CacheRoom, _ limits: WalLimits) {
        self.room = room
        shortBytes = 4 * limits.maxOpenBytes
    }

    /// Consumers that keep up find a segment in the cache for ten seconds after the tier has got it, unless room is short.
    func trim(on broker: BrokerCore, _ round: SchedulerRound) {
        // A cordoned directory gets no new cache, so it counts only if there is no other.
        let measured = broker.partitionSpaces.filter { $0.total > 0 }
        let open = measured.filter { !$0.isCordoned }
        let space: (total: Int, available: Int)? = (open.isEmpty ? measured : open).map {
            (Int($0.total), Int($0.available))
        }.min { $0.1 < $1.1 }
        room.note(space)
        let free: Int? = space?.available
        let isDue: Bool = nextTrim.withLock { next in
            guard next ?? round.now <= round.now || free ?? .max < shortBytes else {
                return false
            }
            next = round.now.advanced(byMilliseconds: 10_000)
            return true
        }
        guard isDue else { return }
        for replica in broker.replicas.inUse where !broker.isStopping {
            replica.trimCache(now: round.trustedTime)
        }
    }
}
