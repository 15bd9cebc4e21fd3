import LogEngine
import Syscalls

/// The clock by which retention measures age, and its state for the next start.
final class TrustedClock: Sendable {
    private let core: BrokerCore
    private let retentionClock: Lock<RetentionClock>
    /// Whether the next start must learn of a change of the trusted time.
    private let isStoreDue = Lock(false)

    init(_ core: BrokerCore, _ stored: RetentionClock) {
        retentionClock = Lock(stored)
        self.core = core
    }

    /// The time is stored soon after the start, and then so often that a start after a crash does not take
    /// the difference for a jump.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: RetentionClock.tolerance / 6, first: 0) { [self] _ in
                store()
            },
            PeriodicTask { [self] _ in
                if isStoreDue.take() { store() }
            },
        ]
    }

    /// Whether timestamps that the broker has assigned are reliable for expiry (``RetentionClock/hasCaughtUp``).
    var trustsStamps: Bool { !retentionClock.withLock { $0.hasCaughtUp } }

    /// Returns the trusted time, and logs once when the wall clock jumps and once when it is trusted again.
    ///
    /// `now` must include the time that the machine was suspended.
    func time(_ wallTime: Timestamp, at now: Instant) -> Timestamp {
        let (time, before, after) = retentionClock.withLock { clock in
            let before = clock
            return (clock.time(wallTime, at: now), before, clock)
        }
        // Store the change soon, so that a start after a crash does not mistake a corrected jump for a lasting one.
        if after.differsInJumps(from: before) {
            isStoreDue.withLock { $0 = true }
            core.signal.wake()
        }
        if after.isOnProbation != before.isOnProbation {
            core.brokerLog.clockJumped(to: wallTime, from: after.isOnProbation ? time : nil)
        }
        return time
    }

    /// Writes the trusted time to the disk; only one thread may call this at a time.
    ///
    /// A failed write is retried at the next interval.
    func store() {
        try? retentionClock.withLock { $0 }.store(on: core.storage.files.disk)
    }
}
