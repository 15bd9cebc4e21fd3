import ClusterController
import ClusterMetadata
import ClusterReplication
import Configuration
import Syscalls
import Telemetry

/// Holds slow followers out of the in-sync sets that this broker leads, and tells the controller and the operator.
///
/// Each round reviews only the partitions in which a record has waited for a follower, or a follower is held out. An
/// idle broker has none. ``SlowBrokers`` has the rules.
package final class SlowFollowers: Sendable {
    private struct State {
        var watched: [Replica] = []
        /// The delays that followers have had since the last round.
        var delays: [Int32: Int64] = [:]
        /// For each broker, the number of in-sync sets that it is held out of.
        var heldOut: [Int32: Int] = [:]
    }

    /// What only the rounds use.
    private struct History {
        var brokers: SlowBrokers
        /// The incarnations of the usable brokers.
        var epochs: [Int32: Int64] = [:]
        var lastRound: Instant?
    }

    private let core: BrokerCore
    private let slowMs: Int64
    private let state: Lock<State> = Lock(State())
    private let history: Lock<History>

    init(_ core: BrokerCore) {
        self.core = core
        slowMs = core.configuration.replication.slowMs
        history = Lock(History(brokers: SlowBrokers(leader: core.nodeID, slowMs: slowMs)))
    }

    /// Reviews a partition from the next round on.
    func watch(_ replica: Replica) {
        if slowMs > 0 { state.withLock { $0.watched.append(replica) } }
    }

    /// Notes how long a follower has taken from an answer with records to its next fetch.
    package func note(turnMs: Int64, of follower: Int32) {
        guard slowMs > 0, SlowBrokers.matters(delayMs: turnMs, slowMs: slowMs) else { return }
        state.withLock { $0.delays[follower] = max($0.delays[follower] ?? 0, turnMs) }
    }

    /// The brokers that are held out now, by the controller or by this leader, in ascending order.
    package var heldOut: [(broker: Int32, reason: String)] {
        let own: [Int32: Int] = state.withLock { $0.heldOut }
        return core.image.brokers.values.sorted { $0.id < $1.id }.compactMap { broker in
            (broker.heldOut ?? own[broker.id].map { _ in .slow }).map { (broker.id, "\($0)") }
        }
    }

    /// Runs a round.
    ///
    /// - Returns: the partitions whose in-sync sets may have to change.
    func review(at now: Instant) -> [Replica] {
        let image: MetadataImage = core.image
        let (watched, delays) = state.withLock {
            (exchange(&$0.watched, with: []), exchange(&$0.delays, with: [:]))
        }
        var history: History = self.history.withLock { $0 }
        update(&history, with: delays, in: image, at: now)
        var kept: [Replica] = []
        var changing: [Replica] = []
        var heldOut: [Int32: Int] = [:]
        for replica in watched {
            let isNeeded: Bool = needsAllReplicas(replica, in: image)
            let review: PaceReview = replica.reviewPace(
                by: &history.brokers, maxLagMs: core.configuration.replication.maxLagMs,
                isExempt: { isNeeded || image.brokers[$0]?.isUsable != true }, at: now)
            if review.goesOn { kept.append(replica) }
            if review.mayChange { changing.append(replica) }
            for broker in review.heldOut { heldOut[broker, default: 0] += 1 }
        }
        self.history.withLock { [history] in $0 = history }
        let before: [Int32: Int] = state.withLock { [kept, heldOut] state in
            state.watched += kept
            return exchange(&state.heldOut, with: heldOut)
        }
        for broker in before.keys.sorted() where heldOut[broker] == nil {
            core.brokerLog.log.info("this node has stopped holding out node \(broker)")
        }
        core.member.note(slow: history.brokers.habitual(at: now))
        var alerts: [NodeAlert] = image.brokers.values.compactMap(NodeAlert.init(heldOut:))
        for (broker, count) in heldOut {
            guard let hold = history.brokers.hold(of: broker) else { continue }
            alerts.append(NodeAlert(hold, of: broker, by: core.nodeID, partitions: count))
        }
        core.brokerLog.keepAlerts(alerts.sorted { $0.subject < $1.subject }, of: .heldOutBroker)
        return changing
    }

    private func update(
        _ history: inout History, with delays: [Int32: Int64], in image: MetadataImage,
        at now: Instant
    ) {
        for (broker, delayMs) in delays {
            history.brokers.note(delayMs: delayMs, of: broker, at: now)
        }
        if let last = exchange(&history.lastRound, with: now) {
            let oversleptMs: Int64 = now.milliseconds(since: last) - TaskScheduler.maxSleepMs
            history.brokers.note(delayMs: oversleptMs, of: core.nodeID, at: now)
        }
        for broker in image.brokers.values {
            let epoch: Int64? = broker.isUsable ? broker.epoch : nil
            guard history.epochs[broker.id] != epoch else { continue }
            history.epochs[broker.id] = epoch
            history.brokers.forget(broker.id)
        }
    }

    /// Whether even a slow follower must be in sync: a reassignment waits for it, or another replica is shut down.
    private func needsAllReplicas(_ replica: Replica, in image: MetadataImage) -> Bool {
        let key: PartitionKey = PartitionKey(replica)
        guard let partition = image.topics[key.topic]?.anyPartition(key.partition) else {
            return true
        }
        return partition.isMoving
            || partition.replicas.contains { image.brokers[$0]?.isInControlledShutdown == true }
    }
}

extension NodeAlert {
    private static let causes: String = "Check its disk, its processors and its network."

    /// The alert for a broker that the controller holds out; nil for any other.
    fileprivate init?(heldOut broker: BrokerImage) {
        guard let reason = broker.heldOut else { return nil }
        let (problem, end): (String, String) =
            switch reason {
            case .silent:
                (
                    "is held out, because it has not answered other nodes",
                    "It returns when it restarts, or when it has answered for a time that begins at ten seconds "
                        + "and doubles with each relapse, up to five minutes."
                )
            case .slow:
                (
                    "gives up leading partitions, because two leaders find it slow",
                    "It can lead again when it keeps up."
                )
            }
        self.init(
            .heldOutBroker, subject: "\(broker.id)", problem: "node \(broker.id) \(problem)",
            advice: "\(Self.causes) \(end)")
    }

    /// The alert for a follower that one leader holds out.
    fileprivate init(_ hold: SlowBrokers.Hold, of broker: Int32, by leader: Int32, partitions: Int)
    {
        let sets: String = partitions == 1 ? "1 in-sync set" : "\(partitions) in-sync sets"
        let cause: String =
            switch hold.cause {
            case .stall: "a record waited \(hold.waitMs) ms or more for it"
            case .stutter: "records wait for it again and again, last for \(hold.waitMs) ms"
            }
        self.init(
            .heldOutBroker, subject: "\(broker) by \(leader)",
            problem: "node \(leader) holds node \(broker) out of \(sets), because \(cause)",
            advice: "\(Self.causes) It returns when it has kept up for "
                + "\(hold.durationMs / 1000) seconds, or at once if a partition needs it.")
    }
}
