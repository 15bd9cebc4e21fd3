package import LogEngine
internal import SimulationCore
internal import StorageSimulation
internal import Syscalls

extension Journal.Limits {
    /// Limits with which a journal begins at once, and is reused often; nil for the seeds without one.
    ///
    /// Every third seed has a journal. The other random numbers of a world do not depend on this choice.
    package init?(forSeed seed: UInt64) {
        guard seed % 3 == 2 else { return nil }
        var random = SeededGenerator(seed: ~seed)
        self.init()
        fileBytes = random.pick([4_096, 8_192, 32_768])
        let maxSegments = random.pick([0, 2, 1024])
        segments = { maxSegments }
        maxEntryBytes = random.pick([500, 8_192])
        smallSyncs = 0
        pieceBytes = random.pick([256, 1_024, 4_096])
    }
}

/// Runs the syncs of a world with one log: through a journal and its queue, if the seed has one.
final class SeededJournal {
    private let disk: SimulatedDisk
    private let limits: Journal.Limits?
    private var random: SeededGenerator
    private var running: (journal: Journal, queue: SyncQueue)?
    private var now = Instant(nanoseconds: 0)

    /// Hands a work that was taken before to the queue.
    private final class TakenWork: Syncable {
        let syncTicket: SyncQueue.Ticket = SyncQueue.Ticket()
        let work: SyncWork
        let failure = Lock<Errno?>(nil)

        init(_ work: SyncWork) { self.work = work }

        func takeSyncWork() -> SyncWork? { work }

        func synced(_ result: SyncResult) { failure.withLock { $0 = result.failure } }
    }

    init(on disk: SimulatedDisk, seed: UInt64) {
        self.disk = disk
        limits = Journal.Limits(forSeed: seed)
        random = SeededGenerator(seed: ~seed)
    }

    var isUsed: Bool { limits != nil }

    /// Whether a segment has failed in the background, which its tail can do by a write.
    var hasFailedSegment: Bool { current?.counts.failedSegments ?? 0 > 0 }

    /// The journal of the last start.
    var current: Journal? { running?.journal }

    /// Replays the journal as a start does.
    func start() throws(Errno) -> Journal? {
        guard let limits else { return nil }
        let journal = try Journal(
            recovering: disk, limits: limits, random: SeededGenerator(seed: random.next()))
        running = (journal, SyncQueue(disk: disk, journals: [journal]))
        return journal
    }

    /// Makes a work durable, in a round that may have background work too.
    func run(_ work: SyncWork) throws(Errno) {
        guard let queue = running?.queue else { return try work.run(on: disk) }
        let taken = TakenWork(work)
        queue.add(taken)
        queue.runRound()
        if let failure = taken.failure.withLock({ $0 }) { throw failure }
    }

    /// Lets time pass, and sometimes the background work happen.
    func pass() {
        guard let queue = running?.queue, random.happens(0.1) else { return }
        now = now.advanced(byMilliseconds: random.pick([100, 100, 6_000]))
        queue.tick(now: now)
        queue.runRound()
    }

    /// Empties the journal as a stop does.
    func stop() throws {
        guard running?.journal.close() != false else { throw SyncRefused() }
    }
}
