import Bytes
import ClusterAlerts
import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import KafkaProtocol
import Raft
import Scheduling
import Syscalls
import Telemetry

/// The ends of other processes.
///
/// A closed connection and a refused one after it mean that a process has ended. Nobody needs to wait for its
/// session then.
extension LocalBroker {
    /// Notes that the connection has ended by which a broker sent heartbeats.
    package func connectionEnded(ofBroker id: Int32, epoch: Int64) {
        guard controller.isActive else { return }
        controller.sessions.withLock { $0.disconnect(id) }
        probeBroker(of: id, epoch: epoch)
    }

    /// Checks the brokers whose end no connection would show.
    ///
    /// A new controller has no connections, until each broker has sent its next heartbeat.
    func probeBrokers(in image: MetadataImage) {
        guard image.brokers.count > 1, controller.isActive else { return }
        let sessions = controller.sessions.withLock { $0 }
        for broker in image.brokers.values
        where !broker.isFenced && broker.id != nodeID && !sessions.isConnected(broker.id) {
            probeBroker(of: broker.id, epoch: broker.epoch)
        }
    }

    /// Connects to a broker, and fences it if nobody listens there, or another process.
    private func probeBroker(of id: Int32, epoch: Int64, attempts: Int = 5) {
        guard let broker = image.brokers[id], broker.epoch == epoch,
            let endpoint = nodeEndpoint(of: broker)
        else { return }
        let address = PeerAddress(host: endpoint.host, port: endpoint.port)
        let purpose = probePurpose(at: endpoint) ?? .heartbeats
        member.peers.probe(id, at: [address], for: purpose) { [weak self] answer in
            guard let self else { return }
            switch answer {
            case .runs(broker.incarnation): break
            case .absent, .runs:
                quorum.decisions.add(mayWait: false) { [weak self] in
                    self?.processEnded(ofBroker: id, epoch: epoch, hasSuccessor: answer != .absent)
                }
            case .disconnected where attempts > 1:
                // The connection was an old one, or the process is about to end.
                member.later { [weak self] in
                    self?.probeBroker(of: id, epoch: epoch, attempts: attempts - 1)
                }
            case .disconnected, .silent, .unnamed: break
            }
        }
    }

    private func processEnded(ofBroker id: Int32, epoch: Int64, hasSuccessor: Bool) {
        if !hasSuccessor { quorum.step(.ended(NodeID(rawValue: id)), mayWait: true) }
        // If that is refused, another node decides, or the session will end.
        guard (try? controller.fenceEnded(id, epoch: epoch, now: quorum.wallTime)) == true else {
            return
        }
        brokerLog.log.warning("fenced a broker whose process has ended", ["broker": "\(id)"])
    }
}
