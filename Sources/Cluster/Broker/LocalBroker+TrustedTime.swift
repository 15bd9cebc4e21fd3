import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// The time by which things get old, and what of it the next start must know.
extension LocalBroker {
    /// The time is stored soon after the start, and then so often that a start after a crash does not take
    /// the difference for a jump.
    static var trustedTimeTasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: RetentionClock.tolerance / 6, first: 0) { broker, _ in
                broker.storeTrustedTime()
            },
            PeriodicTask { broker, _ in
                let isOwed = broker.upkeep.withLock { upkeep in
                    defer { upkeep.owesTime = false }
                    return upkeep.owesTime
                }
                if isOwed { broker.storeTrustedTime() }
            },
        ]
    }

    /// The time to go by; reports once that the clock has jumped, and that it is trusted again.
    ///
    /// `now` goes on while the machine sleeps.
    func trustedTime(_ wallTime: Timestamp, at now: Instant) -> Timestamp {
        let (time, before, after) = retentionClock.withLock { clock in
            let before = clock
            return (clock.time(wallTime, at: now), before, clock)
        }
        // A start after a crash must not take a jump that was corrected for one that has held.
        if after.differsInJumps(from: before) {
            upkeep.withLock { $0.owesTime = true }
            wakeUpkeep()
        }
        if after.isOnProbation != before.isOnProbation {
            brokerLog.clockJumped(to: wallTime, from: after.isOnProbation ? time : nil)
        }
        return time
    }

    /// Writes the trusted time down, which one thread does at a time; where the disk refuses, the next time it is due.
    func storeTrustedTime() {
        try? retentionClock.withLock { $0 }.store(on: reconciler.files.disk)
    }
}
