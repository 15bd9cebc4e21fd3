import ClusterMetadata
import ClusterRaft
import Syscalls

/// How long the brokers with which this node exchanges fetches have been silent.
///
/// Fetches and their answers come at least twice a second, so a healthy broker is never probed. When one is overdue,
/// *rounds* begin, with a probe under way in each. Silence is counted in rounds and not by the clock: a pause of this
/// node is one round, however long it takes.
struct PeerSilence: Sendable {
    private struct Peer {
        /// Its registration when the rounds began.
        var epoch: Int64?
        var fetchedAt: Instant
        /// When the next round begins.
        var due: Instant
        var rounds: Int = 0
        var isProbed: Bool = false
    }

    private var peers: [Int32: Peer] = [:]
    /// How many rounds a broker may leave unanswered.
    private let maxRounds: Int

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
    }

    /// The brokers that have answered nothing for the timeout.
    var silent: Set<Int32> { brokers(beyond: maxRounds) }

    /// The brokers whose probes are late, the silent ones among them.
    var unanswering: Set<Int32> { brokers(beyond: Self.lateRounds) }

    /// When ``beginRounds(in:at:)`` has something to do; nil while no broker is watched.
    var deadline: Instant? { peers.values.lazy.map(\.due).min() }

    /// Notes a fetch of a node, or its answer to one.
    mutating func note(fetchWith id: Int32, at now: Instant) {
        peers[id] = Peer(
            fetchedAt: now, due: now.advanced(byMilliseconds: Self.overdueMs),
            isProbed: peers[id]?.isProbed ?? false)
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
    /// A broker whose process has ended is not silent: its clients know of that, and the controller fences it.
    mutating func note(_ answer: ProbeAnswer, of broker: BrokerImage, at now: Instant) {
        guard let peer = peers[broker.id] else { return }
        peers[broker.id]?.isProbed = false
        switch answer {
        case .runs(broker.incarnation), .unnamed:
            let isWatched: Bool = now.milliseconds(since: peer.fetchedAt) < Self.watchMs
            let due: Instant = now.advanced(byMilliseconds: Self.overdueMs)
            peers[broker.id] = isWatched ? Peer(fetchedAt: peer.fetchedAt, due: due) : nil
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
