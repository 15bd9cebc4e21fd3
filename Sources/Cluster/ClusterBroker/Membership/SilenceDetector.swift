import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
package import Syscalls

/// Finds the brokers that have fallen silent, and reports them to the controller.
///
/// ``PeerSilence`` says when to probe. Its rounds run on the thread that takes the answers, so they stand still with it.
package final class SilenceDetector: Sendable {
    private let peers: Lock<PeerSilence>

    /// Where no broker is held out, clients are still led away from a silent one once it is fenced.
    private static let timeoutWithoutHoldsMs: Int64 = 1000

    init(timeoutMs: Int64?) {
        peers = Lock(PeerSilence(timeoutMs: timeoutMs ?? Self.timeoutWithoutHoldsMs))
    }

    /// The brokers that have not answered this node for the timeout, fenced ones too.
    package var silentBrokers: Set<Int32> { peers.withLock { $0.silent } }

    /// The brokers that are silent, or will be within the time by which other witnesses can be ahead of this node.
    package var unansweringBrokers: Set<Int32> { peers.withLock { $0.unanswering } }

    /// Notes a fetch of another node, or its answer to one.
    package func note(fetchWith id: Int32, at now: Instant) {
        peers.withLock { $0.note(fetchWith: id, at: now) }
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
                core.silence.report(on: core, at: round.now)
            }
        ]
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
