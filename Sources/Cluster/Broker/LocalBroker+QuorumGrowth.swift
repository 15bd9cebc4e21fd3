import Bytes
package import ClusterController
package import ClusterMetadata
import ClusterRaft
import Configuration
import KafkaProtocol
import Raft
package import Syscalls

/// A broker that was alone, and is joined by others.
extension LocalBroker {
    static var growthTasks: [PeriodicTask] {
        [
            PeriodicTask { broker, round in
                guard broker.isServing, broker.isClustered else { return }
                broker.meetOthers(now: round.wallTime)
                broker.registerController()
                broker.growQuorum()
            }
        ]
    }

    /// Registers another broker, which learns where this one is reached before it serves a client.
    package func admit(
        _ other: Registration, at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> Controller.Decision<Int64> {
        let decision = try register(other, at: instant, now: now)
        try registerHosts(now: now)
        return decision
    }

    /// A broker that is alone registers no hosts: it tells each client the address by which that one came.
    private func registerHosts(now: Timestamp) throws(ClusterError) {
        guard member.isIdle, controller.isActive, let own = image.brokers[nodeID],
            own.endpoints != member.registration.endpoints
        else { return }
        // The incarnation is the same, so this changes the addresses and nothing else.
        _ = try controller.register(member.registration, now: now)
    }

    /// Tells the others where this broker is reached, and that it lives.
    private func meetOthers(now: Timestamp) {
        guard member.isIdle, image.brokers[nodeID] != nil, (try? registerHosts(now: now)) != nil
        else { return }
        member.change { lifecycle, now in lifecycle.accompany(at: now) }
    }

    /// Tells the others that this node can decide about metadata.
    private func registerController() {
        guard let controller = member.controller, image.controllers[nodeID] != controller else {
            return
        }
        member.registerController(with: quorum)
    }

    /// Adds voters to a quorum that nobody has configured.
    private func growQuorum() {
        guard configuration.quorum.voters.isEmpty, controller.isActive else { return }
        let controllers = image.controllers.values.map { controller in
            let endpoints = controller.endpoints.map {
                VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
            }
            return (NodeID(rawValue: controller.id), endpoints)
        }
        let followers = runningFollowers
        let next = quorum.state.withLock { state in
            QuorumGrowth.next(
                of: state.node.memberships.latest, followers: followers,
                controllers: Dictionary(uniqueKeysWithValues: controllers))
        }
        guard let next, configuration(in: image).quorum.growsAlone else { return }
        // A change that is refused, because another one is under way, is tried again in the next round.
        quorum.receive(next) { [weak self] reply in
            // The next one follows at once, because two voters need both.
            guard reply.content == .done else { return }
            self?.member.later { [weak self] in self?.growQuorum() }
        }
    }

    /// The nodes that fetch from this one, without brokers that have stopped since their last fetch.
    var runningFollowers: [ReplicaKey] {
        let brokers = image.brokers
        return quorum.state.withLock { $0.node.liveFollowers }
            .filter { brokers[$0.id.rawValue]?.isUsable != false }
    }

    /// The voters, and the observers that fetch from this node.
    package var quorumMembers: Set<Int32> {
        let ids = quorum.state.withLock { $0.node.voters.ids + $0.node.liveFollowers.map(\.id) }
        return Set(ids.map(\.rawValue))
    }

    /// Whether the quorum counts on a vote of this node that belongs to an earlier data directory.
    package var hasLostVote: Bool {
        quorum.state.withLock { state in
            let (voters, own) = (state.node.voters, state.node.local.key)
            return voters[own.id] != nil && !voters.contains(own)
        }
    }

    /// Sets whether the quorum grows by itself; nil for the default.
    func setGrowth(_ isEnabled: Bool?) {
        let name = QuorumConfiguration.growth
        guard image.overrides(of: .allBrokers)[name] != isEnabled.map({ "\($0)" }) else { return }
        let change = ConfigChange(
            name, isEnabled == nil ? .delete : .set, isEnabled.map { "\($0)" })
        // If that is refused, another node decides, and the change of the voters fails too.
        _ = try? controller.incrementalAlterConfigs(
            [ResourceChange(.allBrokers, [change])], now: quorum.wallTime)
    }
}
