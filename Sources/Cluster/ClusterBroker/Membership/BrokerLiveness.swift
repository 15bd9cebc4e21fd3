package import ClusterMetadata
import ClusterPeers
import ClusterRaft
package import EventLoop
package import Syscalls

/// Finds out whether other brokers still run, so that clients are not sent to one that is about to be fenced.
///
/// It decides nothing: ``BrokerFencing`` does that on the controller. It sends probes only on demand, and
/// ``ProbedBrokers`` says how long an answer waits for them.
package final class BrokerLiveness: Sendable {
    /// The longest time that a response to a client is delayed.
    package static let maxWaitMs = ProbedBrokers.fencingWaitMs

    private struct State {
        var brokers = ProbedBrokers()
        /// The loops on which answers wait.
        var loops: [Mailbox<LoopEvent>] = []
    }

    private let core: BrokerCore
    private let state = Lock(State())

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// Probes a node whose connection has broken; even responses that requested no probe wait for the result.
    func suspect(_ id: Int32) {
        let image = core.image
        guard core.hasJoined, image.brokers[core.nodeID] != nil, let broker = image.brokers[id]
        else { return }
        _ = probe(broker, isSuspected: true, at: core.clock())
    }

    /// Probes a broker, unless a probe is under way.
    ///
    /// - Returns: the number of the probe; nil for this broker, and for one that cannot lead.
    package func probe(_ broker: BrokerImage, isSuspected: Bool = false, at now: Instant) -> Int? {
        guard broker.id != core.nodeID, broker.isUsable,
            let endpoint = core.nodeEndpoint(of: broker)
        else { return nil }
        let (number, isNew) = state.withLock {
            $0.brokers.begin(broker, isSuspected: isSuspected, at: now)
        }
        if isNew { send(to: broker, at: PeerAddress(host: endpoint.host, port: endpoint.port)) }
        return number
    }

    /// Returns until when a response based on `image` must wait for these probes; nil if it can be sent now.
    ///
    /// If it must wait, `loop` gets an `advanced` event for this object with the next probe result.
    package func waitEnd(
        for probes: [Int], in image: MetadataImage, at now: Instant, tell loop: Mailbox<LoopEvent>
    ) -> Instant? {
        state.withLock { state in
            let end = state.brokers.waitEnd(for: probes, in: image, at: now)
            if end != nil, !state.loops.contains(where: { $0 === loop }) {
                state.loops.append(loop)
            }
            return end
        }
    }

    private func send(to broker: BrokerImage, at address: PeerAddress) {
        core.member.peers.probe(broker.id, at: [address], for: .liveness) { [weak self] answer in
            guard let self else { return }
            let now = core.clock()
            let (isRepeated, loops) = state.withLock { state in
                defer { state.loops = [] }
                return (state.brokers.note(answer, of: broker, at: now), state.loops)
            }
            if isRepeated { send(to: broker, at: address) }
            Mailbox.post(.advanced(ObjectIdentifier(self)), to: loops)
        }
    }
}
