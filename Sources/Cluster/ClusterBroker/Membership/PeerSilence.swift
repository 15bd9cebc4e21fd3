import ClusterMetadata
import ClusterRaft
import Syscalls

/// How long the brokers with which this node exchanges fetches have been silent.
///
/// Fetches and their answers come at least twice a second, so a healthy broker is never probed. When one is overdue,
/// *rounds* begin, with a probe under way in each. Silence is counted in rounds and not by the clock: a pause of this
/// node is one round, however long it takes.
///
/// A leader from which this node copies *owes an answer*, and only an answer shows that it serves: a broker that nobody
/// can reach, or whose event loops hang, still sends its own fetches. Those excuse it for twice the timeout, because a
/// broker that is merely busy looks the same at first, but they end no silence. A verdict takes two witnesses, and a
/// broker may have only one follower. So one that a broker accuses owes the controller an answer too, and one that the
/// controller accuses owes all brokers one.
struct PeerSilence: Sendable {
    private struct Peer {
        /// Its registration when the rounds began.
        var epoch: Int64?
        /// When it has last fetched, or answered a fetch.
        var fetchedAt: Instant?
        /// Since when it has owed an answer.
        var owingSince: Instant?
        /// Whether it has owed that answer only because another node accuses it.
        var isOnlyAccused: Bool = false
        /// When the next round begins.
        var due: Instant
        var rounds: Int = 0
        var isProbed: Bool = false

        func hasFetched(withinMs limitMs: Int64, of now: Instant) -> Bool {
            fetchedAt.map { now.milliseconds(since: $0) < limitMs } ?? false
        }
    }

    private var peers: [Int32: Peer] = [:]
    /// How many rounds a broker may leave unanswered.
    private let maxRounds: Int
    /// For so long its own fetches excuse a broker that owes an answer.
    private let excuseMs: Int64

    /// A little longer than a fetch waits for records.
    private static let overdueMs: Int64 = 600
    private static let roundMs: Int64 = 100
    /// So much of ``overdueMs`` counts as silence; a broker may have run for the rest.
    private static let countedMs: Int64 = 400
    /// A probe that has waited for so many rounds is late.
    private static let lateRounds: Int = 2
    /// The pause between the rounds of a broker that is silent already.
    private static let silentRoundMs: Int64 = 500
    /// A broker that answers probes, but has not fetched for this time, shares no partition with this node any more.
    private static let watchMs: Int64 = 10_000

    init(timeoutMs: Int64) {
        maxRounds = max(Self.lateRounds, Int((timeoutMs - Self.countedMs) / Self.roundMs))
        excuseMs = 2 * timeoutMs
    }

    /// The brokers that have answered nothing for the timeout.
    var silent: Set<Int32> { brokers(beyond: maxRounds) }

    /// The brokers whose probes are late, the silent ones among them.
    var unanswering: Set<Int32> { brokers(beyond: Self.lateRounds) }

    /// When ``beginRounds(in:at:)`` has something to do; nil while no broker is watched.
    var deadline: Instant? { peers.values.lazy.map(\.due).min() }

    /// Notes the leaders from which this node copies now, and the brokers for which it is asked to be a witness.
    ///
    /// A former leader whose answer is overdue still owes it, so a broker that is held out is probed until it answers.
    /// An accused one owes nothing once the accusation ends, because a separate controller may never be able to call it.
    mutating func expectAnswers(of leaders: Set<Int32>, accused: Set<Int32>, at now: Instant) {
        for id in leaders.union(accused) where peers[id]?.owingSince == nil {
            peers[id, default: Peer(due: now.advanced(byMilliseconds: Self.overdueMs))]
                .owingSince = now
            peers[id]?.isOnlyAccused = true
        }
        for (id, peer) in peers where peer.owingSince != nil {
            if leaders.contains(id) {
                peers[id]?.isOnlyAccused = false
            } else if !accused.contains(id), peer.rounds == 0 || peer.isOnlyAccused {
                peers[id]?.owingSince = nil
            }
        }
    }

    /// Notes that a node has answered a fetch.
    mutating func note(answerOf id: Int32, at now: Instant) {
        peers[id] = Peer(
            fetchedAt: now, due: now.advanced(byMilliseconds: Self.overdueMs),
            isProbed: peers[id]?.isProbed ?? false)
    }

    /// Notes that a node has sent a fetch; it stores a copy of the entry, because a change in place would allocate.
    mutating func note(fetchBy id: Int32, at now: Instant) {
        guard var peer = peers[id], let owingSince = peer.owingSince else {
            return note(answerOf: id, at: now)
        }
        peer.fetchedAt = now
        if peer.rounds <= maxRounds, now.milliseconds(since: owingSince) < excuseMs {
            peer.epoch = nil
            peer.rounds = 0
            peer.due = now.advanced(byMilliseconds: Self.overdueMs)
        }
        peers[id] = peer
    }

    /// Begins the rounds that are due.
    ///
    /// - Returns: the brokers that the caller has to probe.
    mutating func beginRounds(in image: MetadataImage, at now: Instant) -> [BrokerImage] {
        var probed: [BrokerImage] = []
        for (id, var peer) in peers.filter({ $0.value.due <= now }) {
            guard let broker = image.brokers[id], peer.epoch ?? broker.epoch == broker.epoch else {
                peers[id] = nil
                continue
            }
            if !exchange(&peer.isProbed, with: true) { probed.append(broker) }
            // Its first fetch ends its silence then, so it is not held out at the moment of its return.
            if broker.isFenced { peer.owingSince = nil }
            peer.epoch = broker.epoch
            peer.rounds += 1
            peer.due = now.advanced(
                byMilliseconds: peer.rounds > maxRounds ? Self.silentRoundMs : Self.roundMs)
            peers[id] = peer
        }
        return probed.sorted { $0.id < $1.id }
    }

    /// Takes the result of a probe.
    ///
    /// A broker whose process has ended is not silent: its clients know of that, and the controller fences it. One that
    /// still fetches has not ended, even if its address refuses connections.
    mutating func note(_ answer: ProbeAnswer, of broker: BrokerImage, at now: Instant) {
        guard let peer = peers[broker.id] else { return }
        peers[broker.id]?.isProbed = false
        switch answer {
        case .runs(broker.incarnation), .unnamed:
            let isWatched: Bool = peer.hasFetched(withinMs: Self.watchMs, of: now)
            let due: Instant = now.advanced(byMilliseconds: Self.overdueMs)
            peers[broker.id] = isWatched ? Peer(fetchedAt: peer.fetchedAt, due: due) : nil
        case .absent where peer.hasFetched(withinMs: Self.overdueMs, of: now): break
        case .absent, .runs: peers[broker.id] = nil
        case .disconnected, .silent: break
        }
    }

    /// When a node has last fetched or answered a fetch; nil if it is not watched, or its process has ended.
    func lastFetch(with id: Int32) -> Instant? { peers[id]?.fetchedAt }

    private func brokers(beyond rounds: Int) -> Set<Int32> {
        Set(peers.lazy.filter { $0.value.rounds > rounds }.map(\.key))
    }
}
