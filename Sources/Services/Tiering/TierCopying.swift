import KafkaProtocol
import LogEngine
import LogTier
import ObjectStorage
import Scheduling
import Syscalls

/// The state machine of a leader's uploads for one partition: one round at a time.
///
/// A thread runs a ``TierRound``, and then the controller is asked to accept the new pointer. Its response may be lost,
/// so only later metadata images show the outcome.
struct TierCopying {
    /// A pointer that the controller is to take.
    struct Proposal: Sendable {
        /// Nil if nothing is to be left in the object store.
        let pointer: TierPointer?
        /// What it replaces.
        let previous: TierPointer?
        let leaderEpoch: LeaderEpoch
        var askedAt: Instant
    }

    private enum Stage {
        case idle
        case atWork
        case proposing(Proposal)
    }

    private var stage = Stage.idle
    private var begunAt = Instant(nanoseconds: 0)
    private var failures = 0
    private var retryAt: Instant?
    /// What a compaction has stored, until a round has dealt with it.
    private var compacted: (part: CompactedPart, begunAt: Instant, isTaken: Bool)?
    /// The pause after a compaction that has failed.
    private var compactionBackoff: (milliseconds: Int64, until: Instant)?

    /// How long to wait for the controller before a proposal is sent again.
    private static let answerMs: Int64 = 2000
    /// A round that takes longer is discarded, because the sweep could delete its uploads before the metadata log
    /// refers to them (``ObjectStorage/OrphanSweep``).
    private static let maxRoundMs = OrphanSweep.graceMs / 2
    /// The limit for a compaction is shorter, because a round must still follow it.
    static let maxCompactionMs = OrphanSweep.graceMs / 3

    /// Begins a round, unless the last one has not ended, or it `backsOff` after a failure.
    mutating func begin(at now: Instant, backsOff: Bool = true) -> Bool {
        guard case .idle = stage, !backsOff || retryAt ?? now <= now else { return false }
        stage = .atWork
        begunAt = now
        return true
    }

    /// Whether the last compaction was dealt with, or has failed long enough ago.
    func mayCompact(at now: Instant) -> Bool {
        compacted == nil && compactionBackoff?.until ?? now <= now
    }

    /// Delays the next compaction after a failure, because each failed attempt leaves orphans for a day.
    ///
    /// The delay doubles with each failure, and is at least as long as the attempt took.
    mutating func failCompaction(begunAt: Instant, at now: Instant) {
        let doubled = min(2 * (compactionBackoff?.milliseconds ?? 5000), Self.maxCompactionMs)
        let delayMs = max(doubled, now.milliseconds(since: begunAt))
        compactionBackoff = (delayMs, now.advanced(byMilliseconds: delayMs))
    }

    /// Keeps the result of a compaction for the next round.
    mutating func offer(_ part: CompactedPart, begunAt: Instant) {
        compacted = (part, begunAt, false)
        compactionBackoff = nil
    }

    /// The result of a compaction for the round that begins; the next one gets it again if this one fails.
    mutating func takeCompacted(at now: Instant) -> CompactedPart? {
        guard let (part, begunAt, isTaken) = compacted, !isTaken || failures > 0,
            now.milliseconds(since: begunAt) < Self.maxCompactionMs
        else {
            compacted = nil
            return nil
        }
        compacted?.isTaken = true
        return part
    }

    /// Whether the result of the round can still become valid.
    func isInTime(at now: Instant) -> Bool { now.milliseconds(since: begunAt) < Self.maxRoundMs }

    /// Ends a round that has changed nothing.
    mutating func end() {
        endRound(as: .idle)
        failures = 0
        retryAt = nil
    }

    /// Ends a round that has failed.
    mutating func fail(at now: Instant, backoff: Backoff) {
        endRound(as: .idle)
        failures += 1
        retryAt = now.advanced(byMilliseconds: backoff.delayMs(afterFailures: failures))
    }

    /// Ends a round whose new pointer now awaits the controller's decision.
    mutating func propose(_ proposal: Proposal) {
        endRound(as: .proposing(proposal))
        failures = 0
        retryAt = nil
    }

    private mutating func endRound(as next: Stage) {
        guard case .atWork = stage else { preconditionFailure("a round ends that has not begun") }
        stage = next
    }

    /// Ends the proposal once the metadata shows a changed pointer or leader epoch.
    ///
    /// A rejected pointer is forgotten, and the sweep deletes its objects like any other orphans.
    mutating func follow(_ pointer: TierPointer?, in epoch: LeaderEpoch) {
        guard case .proposing(let proposal) = stage else { return }
        if epoch != proposal.leaderEpoch || pointer != proposal.previous { stage = .idle }
    }

    /// Whether the controller has not decided about a pointer yet.
    var isProposing: Bool {
        if case .proposing = stage { true } else { false }
    }

    /// The proposal that the controller is to be asked for again.
    mutating func takeOverdue(at now: Instant) -> Proposal? {
        guard case .proposing(var proposal) = stage,
            now.milliseconds(since: proposal.askedAt) >= Self.answerMs
        else { return nil }
        guard isInTime(at: now) else {
            stage = .idle
            return nil
        }
        proposal.askedAt = now
        stage = .proposing(proposal)
        return proposal
    }
}
