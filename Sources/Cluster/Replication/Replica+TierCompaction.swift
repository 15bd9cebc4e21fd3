import Configuration
import KafkaProtocol
import LogEngine
package import LogTier
package import Syscalls

/// The leader compacts the partition in the object store.
extension Replica {
    /// Whether that is this broker's task.
    package var compactsInTier: Bool { state.withLock { $0.compactsInTier } }

    /// The next compaction, if the object store has new records.
    package func tierCompaction(at instant: Instant, now: Timestamp) -> TierCompaction? {
        state.withLock { state in
            guard state.compactsInTier, let tier = state.tier, let log = tier.log,
                let pointer = tier.pointer,
                pointer.cleanedTo < pointer.endOffset, tier.copying.mayCompact(at: instant),
                state.log?.agrees(with: pointer) == true
            else { return nil }
            if let next = tier.nextCompaction, now < next.time, next.pointer == pointer,
                next.configuration == state.configuration
            {
                return nil
            }
            return TierCompaction(
                log, pointer: pointer, configuration: state.configuration, now: now
            ) { self.state.withLock { $0.tier?.pointer?.startOffset ?? .zero } }
        }
    }

    /// Notes that a compaction is not due, so that nobody reads the manifest again to find that out.
    package func putOff(_ compaction: TierCompaction, until time: Timestamp) {
        state.withLock {
            $0.tier?.nextCompaction = (time, compaction.pointer, compaction.configuration)
        }
    }

    /// Has the next round put compacted segments into the manifest.
    package func offer(_ part: CompactedPart, begunAt: Instant) {
        state.withLock { $0.tier?.copying.offer(part, begunAt: begunAt) }
    }

    /// Notes that a compaction of tiered segments has failed.
    package func failTierCompaction(begunAt: Instant, at now: Instant) {
        state.withLock { $0.tier?.copying.failCompaction(begunAt: begunAt, at: now) }
    }
}

extension Replica.State {
    fileprivate var compactsInTier: Bool {
        isOnline && isLeading && configuration.copiesToTier
            && configuration.cleanupPolicy.contains(.compact)
    }
}
