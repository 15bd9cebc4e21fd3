package import ClusterMetadata
package import KafkaProtocol
package import Syscalls

/// What a broker knows of whether others lead in its place, and what it may therefore answer.
///
/// A broker is *in doubt* from the moment at which its session may have ended until the controller answers a heartbeat.
/// Meanwhile it asks the other brokers twice a second (`BrokerCore+Doubt`). Only a newer leader epoch in an answer proves
/// something: a peer behind the same cut knows no more than this broker, and during an outage nobody answers.
///
/// **A broker refuses a partition only if it knows of a newer epoch, and never serves one of which it knows that.** A
/// refusal for doubt alone would let the requests behind it overtake the refused one.
///
/// | the broker | the requests of its clients |
/// |---|---|
/// | has stood still, and could not ask | are held in their order, for a session at most |
/// | runs without a controller | go on, because all brokers do so while there is no quorum |
/// | has heard of a newer epoch | are refused for that partition, and the answers name the successor |
/// | cannot store metadata, and so could never learn of one | end their connections |
///
/// Going on proves nothing. So an answer that must be current, and a deletion, need positive evidence as well.
package final class LeadershipDoubt: Sendable {
    /// What a broker does with the requests of its clients.
    package enum Stance: Sendable {
        case serves
        case holds
        case isWithdrawn
    }

    /// The leader of a partition in a newer epoch, as another broker has told; its id is -1 if there is none.
    package typealias Successor = (id: Int32, epoch: LeaderEpoch)

    private let sessionMs: Int64
    private let state: Lock<State> = Lock(State())

    /// The interval of the questions; after a pause the first waits so long, because the controller's answer says more.
    static let askingMs: Int64 = 500
    /// A follower that still follows this broker fetches several times in this time.
    private static let followerSilenceMs: Int64 = 2000
    /// Another broker answers several questions in this time.
    private static let listingMs: Int64 = 5000
    /// A broker that is held out has been silent for longer; one that hears the controller meanwhile learns of the hold.
    static let withdrawalMs: Int64 = 700
    /// What was held up in a cut arrives at its end, and counts for ``withdrawalMs``; the doubt must outlast that.
    private static let cutEchoMs: Int64 = 1000

    private struct State {
        var last: Instant?
        /// When the broker went on after a pause of a whole session; nil once the controller has confirmed it.
        var resumedAt: Instant?
        /// When the broker last went on after a pause in which it may have been held out.
        var stirredAt: Instant?
        /// When it began to hold requests; nil while it holds none.
        var holdsSince: Instant?
        /// When the last hold has ended.
        var releasedAt: Instant?
        /// When the last heartbeat was sent that the controller has answered.
        var confirmedAt: Instant?
        var fetchedAt: [Int32: Instant] = [:]
        /// When the broker last heard neither this follower nor the controller.
        var cutOffAt: [Int32: Instant] = [:]
        /// When the last question was sent to which another broker has named this one as unfenced.
        var listedAt: [Int32: Instant] = [:]
        var successors: [PartitionKey: Successor] = [:]
        var lacksMetadata: Bool = false
        var doubtsFounding: Bool = false

        var isWithdrawn: Bool { lacksMetadata || doubtsFounding }
    }

    init(sessionMs: Int64) {
        self.sessionMs = sessionMs
    }

    // MARK: Holding

    /// Notes that the process runs; every loop does so in each turn, and a periodic task several times a second.
    package func stance(at now: Instant) -> Stance {
        state.withLock { state in
            if let last = state.last, now.milliseconds(since: last) > Self.withdrawalMs {
                state.stirredAt = now
                if now.milliseconds(since: last) > sessionMs { state.resumedAt = now }
                let sessionEnd: Instant =
                    state.confirmedAt?.advanced(byMilliseconds: sessionMs) ?? .distantFuture
                if state.resumedAt == now || last..<now ~= sessionEnd { state.holdsSince = now }
            }
            state.last = max(state.last ?? now, now)
            guard !state.isWithdrawn else { return .isWithdrawn }
            return now.isWithin(sessionMs, of: state.holdsSince) ? .holds : .serves
        }
    }

    /// When the broker began to hold requests; nil once ``endHold(since:at:)`` has ended that.
    var holdsSince: Instant? { state.withLock { $0.holdsSince } }

    /// Whether the controller has answered a heartbeat that was sent at that time, or later.
    func isConfirmed(since time: Instant) -> Bool {
        state.withLock { $0.confirmedAt ?? .distantPast >= time }
    }

    /// Whether a hold can end without the controller: a session has passed, or all these partitions are settled.
    ///
    /// A partition is settled when a successor is known, or all its other replicas have answered and know of none.
    func mayEndHold(
        since start: Instant, at now: Instant,
        of partitions: () -> [(key: PartitionKey, others: [Int32])]
    ) -> Bool {
        guard now.isWithin(sessionMs, of: start) else { return true }
        guard now.milliseconds(since: start) >= Self.askingMs else { return false }
        let (listedAt, successors) = state.withLock { ($0.listedAt, $0.successors) }
        return partitions().allSatisfy { key, others in
            successors[key] != nil || others.allSatisfy { listedAt[$0] ?? .distantPast > start }
        }
    }

    /// Ends the hold that began at that time, unless another pause has followed.
    func endHold(since start: Instant, at now: Instant) {
        state.withLock { state in
            guard state.holdsSince == start else { return }
            state.holdsSince = nil
            state.releasedAt = now
        }
    }

    /// Whether requests may have arrived that the loops have not begun, because they are held, or were a moment ago.
    func hasHeldRequests(at now: Instant) -> Bool {
        state.withLock {
            $0.holdsSince != nil || now.isWithin(TaskScheduler.maxSleepMs, of: $0.releasedAt)
        }
    }

    // MARK: Withdrawal

    /// Whether the broker's metadata is old because its disk is full or hangs (``MetadataLag``).
    ///
    /// It then cannot learn who leads in its place, so it must answer no client at all.
    var isWithdrawn: Bool { state.withLock { $0.isWithdrawn } }

    func withdraw(_ isWithdrawn: Bool) { state.withLock { $0.lacksMetadata = isWithdrawn } }

    /// Sets whether the broker is withdrawn because of a ``FoundingDoubt``.
    func doubtFounding(_ isInDoubt: Bool) { state.withLock { $0.doubtsFounding = isInDoubt } }

    // MARK: The controller and the other brokers

    /// Notes that the controller has answered a heartbeat that was sent at that time.
    func confirm(heartbeatSentAt time: Instant) {
        state.withLock { state in
            state.confirmedAt = time
            if let resumedAt = state.resumedAt, time >= resumedAt { state.resumedAt = nil }
        }
    }

    /// Whether the broker has run, and could store metadata, for a whole session in which no heartbeat was answered.
    func hasLostController(at now: Instant) -> Bool {
        stance(at: now) != .isWithdrawn
            && state.withLock { $0.resumedAt == nil && hasNoSession($0, at: now) }
    }

    /// Whether the other brokers have to be asked.
    func mustAsk(at now: Instant) -> Bool {
        state.withLock { state in
            state.holdsSince.map { now.milliseconds(since: $0) >= Self.askingMs }
                ?? hasNoSession(state, at: now)
        }
    }

    private func hasNoSession(_ state: State, at now: Instant) -> Bool {
        !now.isWithin(sessionMs, of: state.confirmedAt ?? now)
    }

    /// Notes that another broker, asked at that time, knew of no fencing of this one.
    func note(listingBy broker: Int32, askedAt time: Instant) {
        state.withLock { $0.listedAt[broker] = time }
    }

    /// Notes what another broker has told of a partition.
    func note(_ successor: Successor, of key: PartitionKey) {
        state.withLock { state in
            guard successor.epoch > state.successors[key]?.epoch ?? .none else { return }
            state.successors[key] = successor
        }
    }

    /// The partitions whose leaders this broker knows only from other brokers; usually none.
    package var successors: [PartitionKey: Successor] { state.withLock { $0.successors } }

    /// Forgets the successors of which the broker's own image knows.
    func forgetSuccessors(knownTo image: MetadataImage) {
        state.withLock { state in
            state.successors = state.successors.filter { key, successor in
                let known: PartitionImage? = image.topics[key.topic]?.anyPartition(key.partition)
                return known?.leaderEpoch ?? successor.epoch < successor.epoch
            }
        }
    }

    /// Whether the broker has no session, and no other broker counts it as a member: they are silent, or know that it is fenced.
    package func isCutOff(at now: Instant) -> Bool {
        state.withLock { state in
            hasNoSession(state, at: now)
                && !now.isWithin(Self.listingMs, of: state.listedAt.values.max())
        }
    }

    // MARK: Positive evidence

    /// Whether another broker has no controller either: it lists this one a whole session after a controller would have fenced it.
    func sharesLoss(with broker: Int32, at now: Instant) -> Bool {
        state.withLock { state in
            guard let listed = state.listedAt[broker], let confirmed = state.confirmedAt else {
                return false
            }
            return listed.milliseconds(since: confirmed) > 2 * sessionMs
                && now.isWithin(Self.listingMs, of: listed)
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
            !now.isWithin(sessionMs, of: state.confirmedAt)
                && (state.resumedAt != nil
                    || !now.isWithin(Self.followerSilenceMs, of: state.fetchedAt[follower]))
        }
    }

    /// Notes the followers that are silent while the controller is too.
    func noteCuts(at now: Instant, hearsController: () -> Bool) {
        let silent: [Int32] = state.withLock { state in
            state.fetchedAt.compactMap { now.isWithin(Self.withdrawalMs, of: $1) ? nil : $0 }
        }
        guard !silent.isEmpty, !hearsController() else { return }
        state.withLock { for follower in silent { $0.cutOffAt[follower] = now } }
    }

    /// Whether a follower may have succeeded this broker within its session, because the broker was silent.
    ///
    /// After a pause or a cut nothing that the broker hears counts, until it has had the time to fetch the metadata.
    /// For a session only the controller counts then, because a successor still fetches this broker's other partitions.
    func mayBeWithdrawn(for follower: Int32, at now: Instant, hearsController: () -> Bool) -> Bool {
        let (wasAway, isFollowed): (Bool, Bool) = state.withLock { state in
            let hasPaused: Bool =
                !now.isWithin(Self.withdrawalMs, of: state.last ?? now)
                || now.isWithin(Self.withdrawalMs, of: state.stirredAt)
            let wasCutOff: Bool = now.isWithin(Self.cutEchoMs, of: state.cutOffAt[follower])
            let wasSilent: Bool =
                now.isWithin(sessionMs, of: state.stirredAt)
                || now.isWithin(sessionMs, of: state.cutOffAt[follower])
            let hasFetched: Bool = now.isWithin(Self.withdrawalMs, of: state.fetchedAt[follower])
            return (hasPaused || wasCutOff, hasFetched && !wasSilent)
        }
        return wasAway || !isFollowed && !hearsController()
    }
}

extension Instant {
    /// Whether `time` is at most so long ago; false if there is none.
    fileprivate func isWithin(_ limitMs: Int64, of time: Instant?) -> Bool {
        time.map { milliseconds(since: $0) <= limitMs } ?? false
    }
}
