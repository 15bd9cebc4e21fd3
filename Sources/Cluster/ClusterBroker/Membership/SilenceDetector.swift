import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import ClusterReplication
import Configuration
package import Syscalls
import Telemetry

/// Finds the brokers that have fallen silent, and reports them to the controller and to the operator.
///
/// ``PeerSilence`` says when to probe. Its rounds run on the thread that takes the answers, so they stand still with it.
package final class SilenceDetector: Sendable {
    private let peers: Lock<PeerSilence>
    private let alertedAt: Lock<Instant?> = Lock(nil)

    /// Where no broker is held out, clients are still led away from a silent one once it is fenced.
    private static let timeoutWithoutHoldsMs: Int64 = 1000

    init(timeoutMs: Int64?) {
        peers = Lock(PeerSilence(timeoutMs: timeoutMs ?? Self.timeoutWithoutHoldsMs))
    }

    /// The brokers that have not answered this node for the timeout, fenced ones too.
    package var silentBrokers: Set<Int32> { peers.withLock { $0.silent } }

    /// The brokers that are silent, or will be within the time by which other witnesses can be ahead of this node.
    package var unansweringBrokers: Set<Int32> { peers.withLock { $0.unanswering } }

    /// Notes that another node has sent a fetch.
    package func note(fetchBy id: Int32, at now: Instant) {
        peers.withLock { $0.note(fetchBy: id, at: now) }
    }

    /// Notes that another node has answered a fetch.
    func note(answerOf id: Int32, at now: Instant) {
        peers.withLock { $0.note(answerOf: id, at: now) }
    }

    /// See ``PeerSilence/lastFetch(with:)``.
    func lastFetch(with id: Int32) -> Instant? { peers.withLock { $0.lastFetch(with: id) } }

    /// Sets the timer when a round is near, so that an idle cluster seldom wakes for it.
    static func tasks(of core: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask { round in
                // A leader that is cut off while the level rises does not know that it must mark its partitions.
                if core.hasJoined, !core.holdsOutBrokers {
                    core.member.withholdReports(forSessionFrom: round.now)
                }
                let leaders: Set<Int32> = core.fetchers.leaders
                // A fenced broker needs no witness, and the controller has no need of its own word.
                let named: [Int32] =
                    core.controller.isActive
                    ? []
                    : core.member.silentToController.filter {
                        core.image.brokers[$0]?.isFenced == false
                    }
                let accused: Set<Int32> = core.controller.accusedBrokers.union(named)
                    .subtracting([core.nodeID])
                core.silence.peers.withLock {
                    $0.expectAnswers(of: leaders, accused: accused, at: round.now)
                }
                core.silence.report(on: core, at: round.now)
                core.silence.keepAlerts(on: core, at: round.now)
            }
        ]
    }

    /// Names the brokers that do not answer and are not fenced; `strom cluster status` reads their ids in the subjects.
    ///
    /// Probes miss a firewall that refuses connections, and a link that loses only large packets. So a leader that
    /// leaves fetches unanswered is named too, although that accuses it of nothing.
    private func keepAlerts(on core: BrokerCore, at now: Instant) {
        let last: Instant = alertedAt.withLock { exchange(&$0, with: now) } ?? now
        // A pause of this node counts for little.
        let elapsedMs: Int64 = min(now.milliseconds(since: last), 2 * TaskScheduler.maxSleepMs)
        let silent: [Int32] = silentBrokers.union(core.fetchers.overdueLeaders(afterMs: elapsedMs))
            .filter { core.image.brokers[$0]?.isFenced == false }.sorted()
        let alerts: [NodeAlert] = silent.map { id in
            NodeAlert(
                .brokenLink, subject: "\(id)", problem: "this node gets no answer from node \(id)",
                advice: "Check that node \(id) runs, and the network between the two.")
        }
        core.alerts.set(alerts, owner: self, log: core.brokerLog.log)
    }

    private func beginRounds(on core: BrokerCore) {
        let image: MetadataImage = core.image
        let now: Instant = core.clock()
        for broker in peers.withLock({ $0.beginRounds(in: image, at: now) }) {
            guard core.answersProbes(broker) else {
                peers.withLock { $0.note(.unnamed, of: broker, at: now) }
                continue
            }
            core.probe(broker) { [weak core] answer in
                guard let core else { return }
                let now: Instant = core.clock()
                core.silence.peers.withLock { $0.note(answer, of: broker, at: now) }
            }
        }
        report(on: core, at: now)
    }

    private func report(on core: BrokerCore, at now: Instant) {
        let (silent, deadline): (Set<Int32>, Instant?) = peers.withLock { ($0.silent, $0.deadline) }
        if core.member.note(silent: silent) { core.reviewHolds() }
        guard let deadline, deadline.milliseconds(since: now) <= TaskScheduler.maxSleepMs else {
            return
        }
        core.member.setAlarm(at: deadline) { [weak core] in
            if let core { core.silence.beginRounds(on: core) }
        }
    }
}
