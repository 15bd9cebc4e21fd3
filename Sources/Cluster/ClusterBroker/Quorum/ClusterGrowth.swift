import Bytes
package import ClusterController
package import ClusterMetadata
import ClusterRaft
import Configuration
import Raft
package import Syscalls
import Telemetry

/// Turns a single broker into a cluster as other nodes join, and unregisters nodes that leave.
///
/// A broker that runs alone registers no host names and sends no heartbeats; it begins both when it gets peers. Unless
/// the settings fix the voters, the active controller also promotes followers to voters and replaces dead voters, one
/// change at a time.
package final class ClusterGrowth: Sendable {
    private let core: BrokerCore
    private let admission: NodeAdmission
    private let absent: Lock<AbsentVoters> = Lock(AbsentVoters())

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

    /// Registers another broker, and then this broker's own host names, which the newcomer needs to direct clients.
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
        let image = core.image
        let id = replica.id.rawValue
        return image.mode(of: id) != .leaving
            && !image.isDecommissioned(id, directories: [replica.directoryUuid])
    }

    /// Registers this broker's host names if it has run alone so far.
    ///
    /// A single broker registers none, because it advertises to each client the address that the client connected to.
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

    /// Registers this node as a controller if the metadata lacks its current registration.
    private func registerController() {
        guard let controller = core.member.controller,
            core.image.controllers[core.nodeID] != controller
        else {
            return
        }
        core.member.registerController(with: core.quorum)
    }

    /// Adds voters to a quorum that nobody has configured, and replaces those that are dead.
    private func growQuorum() {
        guard core.configuration.quorum.voters.isEmpty, core.controller.isActive,
            !core.image.isMigrating
        else { return absent.withLock { $0 = AbsentVoters() } }
        let controllers = core.image.controllers.values.map { controller in
            let endpoints = controller.endpoints.map {
                VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
            }
            return (NodeID(rawValue: controller.id), endpoints)
        }
        let image = core.image
        let dead = deadVoters()
        let followers = runningFollowers.filter { isStaying($0) && (dead.isEmpty || isHealthy($0)) }
        var racks: [NodeID: String] = [:]
        for broker in image.brokers.values { racks[NodeID(rawValue: broker.id)] = broker.rack }
        let next = core.quorum.state.withLock { state in
            QuorumGrowth.next(
                of: state.node.memberships.latest, followers: followers,
                controllers: Dictionary(uniqueKeysWithValues: controllers), racks: racks, dead: dead
            )
        }
        // Removing a voter can turn automatic growth off. The removal takes effect before the broker's image has that
        // setting, so the controller's latest image is read; otherwise the voter would be added again.
        guard let next,
            core.settings.configuration(in: core.controller.latestImage).quorum.growsAutomatically
        else { return }
        // A change that is refused, because another one is under way, is tried again in the next round.
        core.quorum.receive(next) { [weak self] reply in
            // The next change follows at once, because a quorum of two voters tolerates no failure.
            guard reply.content == .done else { return }
            if case .removeVoter(let voter) = next {
                self?.core.brokerLog.log.info(
                    "the balancer has taken the vote of a dead node",
                    ["node": "\(voter.id.rawValue)"])
            }
            self?.core.member.later { [weak self] in self?.growQuorum() }
        }
    }

    /// The voters that the balancer replaces; none if every node that can vote does so by itself.
    private func deadVoters() -> [NodeID] {
        guard !core.configuration.quorum.autoJoin else { return [] }
        let silent = core.quorum.state.withLock { state in
            let live = state.node.liveFollowers.map(\.id) + [state.node.local.key.id]
            return state.node.voters.ids.filter { !live.contains($0) }
        }
        let image = core.image
        let settings = silent.isEmpty ? nil : core.balancing
        let now = core.clock()
        return absent.withLock { $0.dead(among: silent, in: image, settings, at: now) }
    }

    /// Whether a node is not in maintenance, and has reported no trouble with the disk of its metadata log.
    private func isHealthy(_ node: ReplicaKey) -> Bool {
        core.image.mode(of: node.id.rawValue) == .active
            && core.controller.diskReports[node.id.rawValue]?.isMetadataDoubtful != true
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
        // If this fails, another node is the controller, and the caller's change of the voters fails too.
        _ = try? core.controller.incrementalAlterConfigs(
            [ResourceChange(.allBrokers, [change])], now: core.quorum.wallTime)
    }
}
