import Syscalls
import Telemetry

/// Shares out the room of a broker's fullest data directory among the things that diskless partitions must keep there.
///
/// | what | gets | and then |
/// |---|---|---|
/// | batches that wait for their upload | an eighth of the free space | producers are refused |
/// | open segments | a quarter of it | the largest are closed for the tier |
/// | records behind open transactions | a quarter of the room | their partitions refuse producers |
/// | a replay | half of the free space | it waits until the tier has these records |
final class CacheRoom: Sendable {
    /// The bytes of the directory, as they were last measured.
    private let space: Lock<(total: Int, available: Int)?> = Lock(nil)
    /// A replica asks for this share under its lock, so it is kept where no other lock is needed.
    private let backlogShare: Tally = Tally()

    /// A larger backlog would only make clients wait longer than they do.
    private static let maxBacklogBytes: Int = 256 << 20
    /// No share is smaller, so that work goes on while the disk takes anything.
    private static let minShareBytes: Int = 1 << 20

    init() { backlogShare.set(Self.maxBacklogBytes) }

    /// Takes a new measurement; only one thread may call it.
    func note(_ measured: (total: Int, available: Int)?) {
        space.withLock { $0 = measured }
        backlogShare.set(min(share(oneIn: 8), Self.maxBacklogBytes))
    }

    /// Counts bytes that a replay has written, because it can fill a disk between two measurements.
    func take(_ byteCount: Int) { space.withLock { $0?.available -= byteCount } }

    var forBacklog: Int { backlogShare.value }
    var forOpenSegments: Int { share(oneIn: 4) }
    /// A replay that has written as much as is still free has taken half.
    var forReplay: Int { share(oneIn: 1) }

    private func share(oneIn parts: Int) -> Int {
        max((space.withLock { $0?.available } ?? .max) / parts, Self.minShareBytes)
    }

    /// Stops the partitions whose open transactions would fill the cache, and lets the others go on.
    ///
    /// The tier takes no record behind an open transaction, so these cannot leave the cache.
    func limitTransactions(in partitions: some Collection<LedPartition>, at now: Instant) {
        guard let space = space.withLock({ $0 }) else { return }
        let total: Int = partitions.reduce(0) { $0 + $1.untieredBytes }
        let room: Int = min(space.total, space.available + total)
        var excess: Int = total - max(room / 4, Self.minShareBytes)
        guard excess > 0 || partitions.contains(where: { $0.fullSince != nil }) else { return }
        for partition in partitions.sorted(by: { $0.untieredBytes > $1.untieredBytes }) {
            partition.setFull(excess > 0 && partition.hasOpenTransaction, at: now)
            excess -= partition.untieredBytes
        }
    }
}
