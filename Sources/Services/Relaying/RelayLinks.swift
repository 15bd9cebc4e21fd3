import Bytes
import ClusterBroker
import ClusterMetadata
package import ClusterPeers
import Configuration
package import Syscalls
import Telemetry
package import KafkaMessages

/// Which relays can reach which brokers, and the epochs that keep a relay from delivering what it has held for too long.
///
/// In each round, a relay probes every other broker, and tells it whom it cannot reach. So each broker knows the ways that
/// work without asking the controller. A target that misses five probes gives the relay a new epoch, and serves no frame that
/// the relay has taken before (ZR7). Only after seven does any broker name another way (ZR8). A relay waits for eleven
/// answers, which is longer than a session: its clients must not leave a leader that is paused and may still go on.
///
/// It counts rounds and not time, so that a broker does not take its own pause for the silence of others.
package final class RelayLinks: Sendable {
    /// What this broker knows of another one.
    private struct Link {
        let incarnation: Uuid
        /// As a relay: the rounds since its last probe, whom it could not reach then, and the epoch that it has here.
        var silentRounds: Int = 0
        var unreachable: [Int32] = []
        var grantedEpoch: Int32 = 0
        /// As a target: the rounds since its last answer, and what that has said.
        var failedRounds: Int = 0
        var epoch: Int32 = 0
        var wantsPlainBytes: Bool = false
        var isProbing: Bool = false

        var isBroken: Bool { failedRounds >= unansweredRounds }
    }

    private struct State {
        var links: [Int32: Link] = [:]
        /// Nil until the cluster has relays.
        var peers: (any PeerNetwork)?
        var isStopped: Bool = false
        /// The connections of the relayed clients, by their numbers.
        var lines: [Int: (target: Int32, peers: any PeerNetwork)] = [:]
        var lineCount: Int = 0
        /// When the last round began, and the last one that ended a pause of this process.
        var lastRound: Instant?
        var resumption: Instant?
    }

    private let context: ServiceContext
    private let state: Lock<State> = Lock(State())

    private static let fencingRounds: Int = 5
    private static let silentRounds: Int = 7
    private static let unansweredRounds: Int = 11

    init(_ context: ServiceContext) { self.context = context }

    private var nodeID: Int32 { context.configuration.nodeID }

    /// The controller fences a silent broker after nine rounds.
    private var roundMs: Int64 { max(context.configuration.membership.sessionTimeoutMs / 9, 100) }

    // MARK: Any broker

    /// Whether a relay is known to reach a target.
    package func works(from relay: Int32, to target: Int32) -> Bool {
        state.withLock { state in
            guard relay != nodeID else { return state.links[target]?.isBroken != true }
            return state.links[relay].map {
                $0.silentRounds < Self.silentRounds && !$0.unreachable.contains(target)
            } ?? true
        }
    }

    /// Follows the brokers of an image, and begins the rounds once all of them can answer probes.
    func follow(_ image: MetadataImage, on broker: BrokerCore) {
        guard image.allowsVirtualBrokers, image.hasRelays,
            image.brokers[nodeID]?.incarnation == broker.incarnation
        else { return }
        state.withLock { state in
            state.links = state.links.filter {
                image.brokers[$0.key]?.incarnation == $0.value.incarnation
            }
            for other in image.brokers.values where other.id != nodeID {
                state.links[other.id] =
                    state.links[other.id] ?? Link(incarnation: other.incarnation)
                // A broker that is fenced leads nothing, and gets a new chance when it returns.
                if other.isFenced { state.links[other.id]?.failedRounds = 0 }
            }
            guard state.peers == nil, !state.isStopped else { return }
            state.peers = broker.makePeers(clientID: "strom-links-\(nodeID)") {
                [weak self, weak broker] in
                if let broker { self?.runRound(on: broker) }
            }
            state.peers?.wake(at: context.clock())
        }
    }

    func stop() {
        state.withLock { state in
            state.isStopped = true
            return state.peers.take()
        }?.stop()
    }

    // MARK: A target

    /// Takes a probe, and returns the epoch of its relay.
    package func note(probe: RelayRequest) -> Int32 {
        state.withLock { state in
            state.links[probe.prober]?.silentRounds = 0
            state.links[probe.prober]?.unreachable = probe.unreachable
            return state.links[probe.prober]?.grantedEpoch ?? 0
        }
    }

    /// The only epoch in which this broker serves the clients of a relay.
    package func epoch(grantedTo relay: Int32) -> Int32 {
        state.withLock { $0.links[relay]?.grantedEpoch ?? 0 }
    }

    // MARK: A relay

    /// Notes a client's connection, and returns its number and its epoch.
    package func openLine(to target: Int32, over peers: any PeerNetwork) -> (
        number: Int, epoch: Int32
    ) {
        state.withLock { state in
            state.lineCount += 1
            state.lines[state.lineCount] = (target, peers)
            return (state.lineCount, state.links[target]?.epoch ?? 0)
        }
    }

    /// The epoch that an idle connection takes with its next frame; nil if that may have waited through a pause of this process.
    package func freshEpoch(at target: Int32, now: Instant) -> Int32? {
        state.withLock { state in
            guard let last = state.lastRound, now.milliseconds(since: last) <= 3 * roundMs,
                state.resumption.map({ now.milliseconds(since: $0) > 2 * roundMs }) ?? true
            else { return nil }
            return state.links[target]?.epoch
        }
    }

    /// Closes the connection to the target that belongs to a client's; its requests fail.
    package func closeLine(_ number: Int, forGood: Bool) {
        guard
            let (target, peers) = state.withLock({
                forGood ? $0.lines.removeValue(forKey: number) : $0.lines[number]
            })
        else { return }
        peers.close(ConnectionKey(to: .node(target), for: .relay(number)))
    }

    /// Whether a target cannot use the object store.
    package func wantsPlainBytes(_ target: Int32) -> Bool {
        state.withLock { $0.links[target]?.wantsPlainBytes ?? false }
    }

    /// Takes what a target has said of itself, in the answer to a probe or in a refusal.
    package func note(_ response: RelayResponse, from target: Int32) {
        guard response.epoch >= 0 else { return }
        state.withLock { state in
            state.links[target]?.failedRounds = 0
            state.links[target]?.epoch = response.epoch
            state.links[target]?.wantsPlainBytes = response.wantsPlainBytes
        }
    }

    // MARK: Rounds

    private func runRound(on broker: BrokerCore) {
        let image: MetadataImage = broker.image
        let isRelay: Bool = !context.configuration.diskless.relayPorts.ranges.isEmpty
        var due: [Int32] = []
        let (peers, broken, lines): ((any PeerNetwork)?, [Int32], [Int]) = state.withLock { state in
            let now: Instant = context.clock()
            let pauseMs: Int64 = now.milliseconds(
                since: exchange(&state.lastRound, with: now) ?? now)
            if pauseMs > 3 * roundMs { state.resumption = now }
            for (id, var link) in state.links.sorted(by: { $0.key < $1.key }) {
                link.silentRounds += 1
                // After such a pause of its own, its relays may have sent their clients another way.
                if link.silentRounds == Self.fencingRounds || pauseMs > 9 * roundMs {
                    link.grantedEpoch += 1
                }
                if isRelay, image.brokers[id]?.isFenced == false { link.failedRounds += 1 }
                if isRelay, !exchange(&link.isProbing, with: true) { due.append(id) }
                state.links[id] = link
            }
            let broken: [Int32] = state.links.filter(\.value.isBroken).keys.sorted()
            return (
                state.peers, broken,
                broken.isEmpty
                    ? [] : state.lines.filter { broken.contains($0.value.target) }.keys.sorted()
            )
        }
        guard let peers else { return }
        peers.wake(at: context.clock().advanced(byMilliseconds: roundMs))
        for number in lines { closeLine(number, forGood: false) }
        context.alerts.set(broken.map(alert), owner: self, log: context.log)
        let probe: RelayRequest = .init(prober: nodeID, unreachable: broken)
        for id in due {
            peers.send(
                probe, over: ConnectionKey(to: .node(id), for: .relay(0)),
                to: broker.address(ofBroker: id).map { [$0] } ?? [],
                timeoutMs: 3 * roundMs, minimumVersion: 0
            ) { [weak self] result in
                self?.state.withLock { $0.links[id]?.isProbing = false }
                if let response = try? result.get().response { self?.note(response, from: id) }
            }
        }
    }

    private func alert(about target: Int32) -> NodeAlert {
        NodeAlert(
            .brokenLink, subject: "relay to \(target)",
            problem:
                "broker \(nodeID) gets no answer from broker \(target), so it relays no client to that broker",
            advice:
                "Clients use another relay, or cross zones. Check the network between the two brokers."
        )
    }
}
