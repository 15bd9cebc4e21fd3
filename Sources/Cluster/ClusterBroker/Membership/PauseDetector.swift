import ClusterController
package import ClusterMetadata
import ClusterRaft
package import Syscalls

/// Notices when the whole process stood still for so long that the controller may have given its partitions to others.
///
/// Until the controller answers a heartbeat, this broker must not answer for a partition: a producer that sent its
/// records to a paused leader would hear that they are stored, and the new leader does not have them. A broker that
/// only cannot reach the controller goes on, but may not know whether it still has the newest records.
package final class PauseDetector: Sendable {
    private let limitMs: Int64
    private let state = Lock(State())

    /// A follower that still follows this broker fetches several times in this time.
    private static let followerSilenceMs: Int64 = 2000
    /// A broker that has lost its controller asks the others several times in this time.
    private static let listingMs: Int64 = 5000

    /// A broker that is held out has been silent for longer; one that hears the controller meanwhile learns of the hold.
    fileprivate static let withdrawalMs: Int64 = 700
    /// What was held up in a cut arrives at its end, and counts for ``withdrawalMs``; the doubt must outlast that.
    private static let cutEchoMs: Int64 = 1000

    private struct State {
        var last: Instant?
        /// When the broker went on after a pause; nil once the controller has confirmed it.
        var resumedAt: Instant?
        /// When the broker last went on after a pause in which it may have been held out.
        var stirredAt: Instant?
        /// When the last heartbeat was sent that the controller has answered.
        var confirmedAt: Instant?
        var fetchedAt: [Int32: Instant] = [:]
        /// When the broker last heard neither this follower nor the controller.
        var cutOffAt: [Int32: Instant] = [:]
        /// When the last question was sent to which another broker has named this one as unfenced.
        var listedAt: [Int32: Instant] = [:]
        var lacksMetadata = false
        var isInDoubt = false

        var isWithdrawn: Bool { lacksMetadata || isInDoubt }
    }

    init(limitMs: Int64) {
        self.limitMs = limitMs
    }

    /// Notes that the process runs; every loop does so in each turn, and a periodic task several times a second.
    ///
    /// - Returns: whether the broker may answer for its partitions.
    package func check(at now: Instant) -> Bool {
        state.withLock { state in
            if let last = state.last, now.milliseconds(since: last) > limitMs {
                state.resumedAt = now
            }
            if let last = state.last, now.milliseconds(since: last) > Self.withdrawalMs {
                state.stirredAt = now
            }
            state.last = max(state.last ?? now, now)
            return state.resumedAt == nil && !state.isWithdrawn
        }
    }

    /// Whether the broker's metadata is old because its disk is full or hangs (``MetadataLag``).
    ///
    /// It then cannot learn who leads in its place, so it must answer no client at all.
    package var isWithdrawn: Bool { state.withLock { $0.isWithdrawn } }

    func withdraw(_ isWithdrawn: Bool) { state.withLock { $0.lacksMetadata = isWithdrawn } }

    /// Sets whether the broker is withdrawn because of a ``FoundingDoubt``.
    func doubt(_ isInDoubt: Bool) { state.withLock { $0.isInDoubt = isInDoubt } }

    /// Notes that the controller has answered a heartbeat that was sent at that time.
    func confirm(heartbeatSentAt time: Instant) {
        state.withLock { state in
            state.confirmedAt = time
            if let resumedAt = state.resumedAt, time >= resumedAt { state.resumedAt = nil }
        }
    }

    /// Whether the broker has run, and could store metadata, for a whole session in which no heartbeat was answered.
    func hasLostController(at now: Instant) -> Bool {
        check(at: now)
            && state.withLock { $0.confirmedAt }.map { now.milliseconds(since: $0) > limitMs }
                == true
    }

    /// Notes that another broker, asked at that time, knew of no fencing of this one.
    func note(listingBy broker: Int32, askedAt time: Instant) {
        state.withLock { $0.listedAt[broker] = time }
    }

    /// Whether another broker has no controller either: it lists this one a whole session after a controller would have fenced it.
    func sharesLoss(with broker: Int32, at now: Instant) -> Bool {
        state.withLock { state in
            guard let listed = state.listedAt[broker], let confirmed = state.confirmedAt else {
                return false
            }
            return listed.milliseconds(since: confirmed) > 2 * limitMs
                && now.milliseconds(since: listed) <= Self.listingMs
        }
    }

    /// Notes that a broker follows this one.
    package func note(fetchBy follower: Int32, at now: Instant) {
        state.withLock { $0.fetchedAt[follower] = now }
    }

    /// Whether a follower may have succeeded this broker as a leader: its session may have ended, and the follower is silent.
    ///
    /// After a pause, a fetch proves nothing, because it may have waited in its socket.
    func mayBeSucceeded(by follower: Int32, at now: Instant) -> Bool {
        state.withLock { state in
            func isRecent(_ time: Instant?, within limitMs: Int64) -> Bool {
                time.map { now.milliseconds(since: $0) <= limitMs } == true
            }
            return !isRecent(state.confirmedAt, within: limitMs)
                && (state.resumedAt != nil
                    || !isRecent(state.fetchedAt[follower], within: Self.followerSilenceMs))
        }
    }

    /// Notes the followers that are silent while the controller is too.
    func noteCuts(at now: Instant, hearsController: () -> Bool) {
        let silent: [Int32] = state.withLock { state in
            state.fetchedAt.compactMap {
                now.milliseconds(since: $1) > Self.withdrawalMs ? $0 : nil
            }
        }
        guard !silent.isEmpty, !hearsController() else { return }
        state.withLock { for follower in silent { $0.cutOffAt[follower] = now } }
    }

    /// Whether a follower may have succeeded this broker within its session, because the broker was silent.
    ///
    /// After a pause or a cut nothing that the broker hears counts, until it has had the time to fetch the metadata.
    /// For a session only the controller counts then, because a successor still fetches this broker's other partitions.
    func mayBeWithdrawn(for follower: Int32, at now: Instant, hearsController: () -> Bool) -> Bool {
        func isRecent(_ time: Instant?, within limitMs: Int64 = Self.withdrawalMs) -> Bool {
            time.map { now.milliseconds(since: $0) <= limitMs } == true
        }
        let (wasAway, isFollowed): (Bool, Bool) = state.withLock { state in
            let hasPaused: Bool = !isRecent(state.last ?? now) || isRecent(state.stirredAt)
            let wasCutOff: Bool = isRecent(state.cutOffAt[follower], within: Self.cutEchoMs)
            let wasSilent: Bool =
                isRecent(state.stirredAt, within: limitMs)
                || isRecent(state.cutOffAt[follower], within: limitMs)
            return (hasPaused || wasCutOff, isRecent(state.fetchedAt[follower]) && !wasSilent)
        }
        return wasAway || !isFollowed && !hearsController()
    }
}

extension PauseDetector {
    /// Checks in every round, so that a broker without requests does not take silence for a pause.
    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { round in
                _ = broker.pauseDetector.check(at: round.now)
                broker.pauseDetector.noteCuts(at: round.now) {
                    broker.hearsController(at: round.now)
                }
            }
        ]
    }
}

extension BrokerCore {
    /// Whether another broker may lead a partition in this one's place, and acknowledge writes that this one never gets.
    package func mayBeSucceeded(in partition: Int32, of topic: TopicImage) -> Bool {
        guard let members = topic.partition(partition)?.isr else { return false }
        let now: Instant = clock()
        // The floor of a partition with several replicas is two at least.
        let canBeWithdrawn: Bool = members.count > 2 && holdsOutBrokers
        return members.contains { member in
            guard member != nodeID else { return false }
            return pauseDetector.mayBeSucceeded(by: member, at: now)
                || canBeWithdrawn && silence.lastFetch(with: member) != nil
                    && pauseDetector.mayBeWithdrawn(for: member, at: now) {
                        hearsController(at: now)
                    }
        }
    }

    fileprivate func hearsController(at now: Instant) -> Bool {
        guard !controller.isActive else { return !mayBeDeposed }
        return quorum.leaderID.flatMap(silence.lastFetch).map {
            now.milliseconds(since: $0) <= PauseDetector.withdrawalMs
        } == true
    }
}
