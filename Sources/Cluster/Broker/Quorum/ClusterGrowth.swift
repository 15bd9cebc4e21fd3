import Bytes
package import ClusterController
package import ClusterMetadata
import ClusterRaft
import Configuration
import Raft
package import Syscalls

/// Turns a broker that was alone into a cluster when others join it, and lets them go.
package final class ClusterGrowth: Sendable {
    private let core: BrokerCore
    private let admission: NodeAdmission

    init(_ core: BrokerCore, admission: NodeAdmission) {
        self.core = core
        self.admission = admission
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask { [self] round in
                guard core.isServing, core.isClustered else { return }
                meetOthers(now: round.wallTime)
                registerController()
                growQuorum()
            }
        ]
    }

    /// Registers another broker, which learns where this one is reached before it serves a client.
    package func admit(
        _ other: Registration, at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> Controller.Decision<Int64> {
        let decision = try admission.register(other, at: instant, now: now)
        try registerHosts(now: now)
        return decision
    }

    /// Unregisters a broker, or completes the decommission of a node.
    package func dismiss(_ id: Int32, now: Timestamp) throws(ClusterError)
        -> Controller.Decision<Void>
    {
        let observed = core.quorum.state.withLock { state -> [Uuid]? in
            let node = NodeID(rawValue: id)
            guard id != core.nodeID, state.node.memberships.latest.voters[node] == nil else {
                return nil
            }
            // A voter that was just removed has not fetched as an observer yet.
            let votes = state.node.memberships.entries.compactMap {
                $0.membership.voters[node]?.key
            }
            return (votes + state.node.followers.map(\.key).filter { $0.id == node }).map(
                \.directoryUuid)
        }
        return try core.controller.unregister(id, observed: observed, now: now)
    }

    /// Whether a node may get a vote: it is not leaving, and has not left.
    func isStaying(_ replica: ReplicaKey) -> Bool {
        let (image, id) = (core.image, replica.id.rawValue)
        return image.mode(of: id) != .leaving
            && !image.isDecommissioned(id, directories: [replica.directoryUuid])
    }

    /// A broker that is alone registers no hosts: it tells each client the address by which that one came.
    private func registerHosts(now: Timestamp) throws(ClusterError) {
        guard core.member.isIdle, core.controller.isActive,
            let own = core.image.brokers[core.nodeID],
            own.endpoints != core.member.registration.endpoints
        else { return }
        // The incarnation is the same, so this changes the addresses and nothing else.
        _ = try core.controller.register(core.member.registration, now: now)
    }

    /// Tells the others where this broker is reached, and that it is alive.
    private func meetOthers(now: Timestamp) {
        guard core.member.isIdle, core.image.brokers[core.nodeID] != nil,
            (try? registerHosts(now: now)) != nil
        else { return }
        core.member.change { lifecycle, now in lifecycle.accompany(at: now) }
    }

    /// Tells the others that this node can decide about metadata.
    private func registerController() {
        guard let controller = core.member.controller,
            core.image.controllers[core.nodeID] != controller
        else {
            return
        }
        core.member.registerController(with: core.quorum)
    }

    /// Adds voters to a quorum that nobody has configured.
    private func growQuorum() {
        guard core.configuration.quorum.voters.isEmpty, core.controller.isActive,
            !core.image.isMigrating
        else { return }
        let controllers = core.image.controllers.values.map { controller in
            let endpoints = controller.endpoints.map {
                VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
            }
            return (NodeID(rawValue: controller.id), endpoints)
        }
        let followers = runningFollowers.filter(isStaying)
        let next = core.quorum.state.withLock { state in
            QuorumGrowth.next(
                of: state.node.memberships.latest, followers: followers,
                controllers: Dictionary(uniqueKeysWithValues: controllers))
        }
        // A removal counts before the broker's image has the setting that came with it.
        guard let next,
            core.settings.configuration(in: core.controller.latestImage).quorum.growsAlone
        else { return }
        // A change that is refused, because another one is under way, is tried again in the next round.
        core.quorum.receive(next) { [weak self] reply in
            // The next one follows at once, because two voters need both.
            guard reply.content == .done else { return }
            self?.core.member.later { [weak self] in self?.growQuorum() }
        }
    }

    /// The nodes that fetch from this one, without brokers that have stopped since their last fetch.
    var runningFollowers: [ReplicaKey] {
        let brokers = core.image.brokers
        return core.quorum.state.withLock { $0.node.liveFollowers }
            .filter { brokers[$0.id.rawValue]?.isUsable != false }
    }

    /// Sets whether the quorum grows by itself; nil for the default.
    func setGrowth(_ isEnabled: Bool?) {
        let name = QuorumConfiguration.growth
        let present = core.controller.latestImage.overrides(of: .allBrokers)[name]
        guard present != isEnabled.map({ "\($0)" }) else { return }
        let change = ConfigChange(
            name, isEnabled == nil ? .delete : .set, isEnabled.map { "\($0)" })
        // If that is refused, another node decides, and the change of the voters fails too.
        _ = try? core.controller.incrementalAlterConfigs(
            [ResourceChange(.allBrokers, [change])], now: core.quorum.wallTime)
    }
}
