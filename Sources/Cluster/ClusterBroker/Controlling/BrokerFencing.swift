import Bytes
import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import Raft
import Scheduling
import Syscalls
import Telemetry

/// Makes the active controller fence brokers that are silent, or whose process has ended.
///
/// A closed connection and a refused one after it mean that a process has ended. Nobody needs to wait for its
/// session then. `Controller+Heartbeats` decides, and `Draft+Leaders` chooses the new leaders.
package final class BrokerFencing: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// Looks for silent brokers eight times in a session time, as Kafka does.
    var tasks: [PeriodicTask] {
        let interval = max(1, core.configuration.membership.sessionTimeoutMs / 8)
        return [
            PeriodicTask { [self] _ in probeBrokers(in: core.image) },
            PeriodicTask(everyMs: interval) { [self] round in
                guard core.image.brokers.keys.contains(where: { $0 != core.nodeID }) else {
                    return
                }
                // Heartbeats wait for the metadata log, so brokers seem silent while its store stalls.
                let isStalled: Bool =
                    core.quorum.uploader?.stallMs(at: round.now) ?? 0 > 2 * interval
                // What cannot be written now is tried again in the next round.
                let fenced = try? core.controller.fenceSilentBrokers(
                    hasPaused: round.hasPaused || isStalled, at: round.now,
                    now: round.wallTime)
                for id in fenced ?? [] {
                    core.brokerLog.log.warning(
                        "fenced a broker that sends no heartbeats", ["broker": "\(id)"])
                }
            },
        ]
    }

    /// Notes that the connection has ended by which a broker sent heartbeats.
    package func connectionEnded(ofBroker id: Int32, epoch: Int64) {
        guard core.controller.isActive else { return }
        core.controller.sessions.withLock { $0.disconnect(id) }
        probeBroker(of: id, epoch: epoch)
    }

    /// Probes the brokers that have no heartbeat connection, whose closing would reveal that they have exited.
    ///
    /// A new controller has no connections, until each broker has sent its next heartbeat.
    func probeBrokers(in image: MetadataImage) {
        guard image.brokers.count > 1, core.controller.isActive else { return }
        let sessions = core.controller.sessions.withLock { $0 }
        for broker in image.brokers.values
        where !broker.isFenced && broker.id != core.nodeID && !sessions.isConnected(broker.id) {
            guard core.answersProbes(broker) else { continue }
            probeBroker(of: broker.id, epoch: broker.epoch)
        }
    }

    /// Connects to a broker, and fences it if nothing listens at its address or another process responds.
    private func probeBroker(of id: Int32, epoch: Int64, attempts: Int = 5) {
        guard let broker = core.image.brokers[id], broker.epoch == epoch else { return }
        core.probe(broker) { [weak self] answer in
            guard let self else { return }
            switch answer {
            case .runs(broker.incarnation): break
            case .absent, .runs:
                core.quorum.decisions.add(mayWait: false) { [weak self] in
                    self?.processEnded(ofBroker: id, epoch: epoch, hasSuccessor: answer != .absent)
                }
            case .disconnected where attempts > 1:
                // The connection was an old one, or the process is about to end.
                core.member.later { [weak self] in
                    self?.probeBroker(of: id, epoch: epoch, attempts: attempts - 1)
                }
            case .disconnected, .silent, .unnamed: break
            }
        }
    }

    private func processEnded(ofBroker id: Int32, epoch: Int64, hasSuccessor: Bool) {
        if !hasSuccessor { core.quorum.step(.ended(NodeID(rawValue: id)), mayWait: true) }
        // If that is refused, another node decides, or the session will end.
        guard (try? core.controller.fenceEnded(id, epoch: epoch, now: core.quorum.wallTime)) == true
        else {
            return
        }
        core.brokerLog.log.warning("fenced a broker whose process has ended", ["broker": "\(id)"])
    }
}
