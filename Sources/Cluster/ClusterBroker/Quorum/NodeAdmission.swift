import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import Configuration
import KafkaProtocol
import Raft
import Syscalls
import Telemetry

/// Decides whether another process may take part as a node.
///
/// It brings ``Admission`` together with the metadata, the sessions of brokers and the network.
final class NodeAdmission: Sendable {
    private let core: BrokerCore

    init(_ core: BrokerCore) {
        self.core = core
    }

    private var admission: Admission { core.quorum.admission }

    var tasks: [PeriodicTask] {
        [PeriodicTask { [self] round in reviewRefusals(at: round.now) }]
    }

    // MARK: This node's history

    /// Notes how far the image in force has the committed records.
    func noteHistory() {
        let (image, end) = core.publisher.latest
        admission.history.advance(to: end, birth: image.birth, isShared: core.isClustered)
    }

    // MARK: Requests of the quorum

    /// Decides whether the quorum hears of a request.
    ///
    /// `done` gets nil or the error for the sender. It is called once, on any thread: at once, or after a probe.
    func check(
        _ sender: QuorumSender?, of request: RaftRequest,
        _ done: @escaping @Sendable (ErrorCode?) -> Void
    ) {
        guard let sender, sender.incarnation != core.incarnation else { return done(nil) }
        if let conflict = conflict(with: sender.history, in: request.epoch) {
            if conflict == .otherCluster { doubtFounding() }
            return done(refuse(sender.node, NodeRefusal(conflict)))
        }
        guard sender.node != core.nodeID else { return done(refuse(sender.node, .duplicate)) }
        let image = core.image
        let (addresses, purpose) = route(toNode: sender.node, in: image)
        // No earlier incarnation of a new node is known.
        guard !addresses.isEmpty else { return done(nil) }
        let registered = [
            image.brokers[sender.node]?.incarnation, image.controllers[sender.node]?.incarnation,
        ].compactMap(\.self)
        let now = core.clock()
        let verdict = admission.incarnations.withLock {
            $0.screen(sender.incarnation, of: sender.node, registered: registered, at: now)
        }
        if let verdict { return done(error(for: verdict, of: sender.node)) }
        core.member.peers.probe(sender.node, at: addresses, for: purpose) { [weak self] answer in
            guard let self else { return done(.requestTimedOut) }
            done(error(for: judge(sender, after: answer), of: sender.node))
        }
    }

    /// Notes a request with the id of another cluster; nil if it makes no sense otherwise either.
    func noteOtherCluster(_ request: RaftRequest?, _ sender: QuorumSender?) {
        // Clients that change the voters get the error themselves.
        guard let request, request.epoch != nil else { return }
        doubtFounding()
        admission.refusals.noteRefusal(of: sender?.node ?? request.sender?.rawValue, .otherCluster)
    }

    private func conflict(
        with other: MetadataHistory, in epoch: Epoch?
    ) -> MetadataHistory.Conflict? {
        let leading = core.quorum.completeEpoch(for: epoch)
        let conflict = admission.history.conflict(with: other, isComplete: leading != nil)
        // Another leader may have changed the log meanwhile.
        guard conflict == .diverged, leading != nil, !core.quorum.leads(in: leading) else {
            return conflict
        }
        return admission.history.conflict(with: other, isComplete: false)
    }

    private func judge(_ sender: QuorumSender, after answer: ProbeAnswer) -> Incarnations.Verdict {
        let now = core.clock()
        let timeoutMs = core.configuration.membership.sessionTimeoutMs
        let broker = core.quorum.leaderID == core.nodeID ? core.image.brokers[sender.node] : nil
        let session = core.controller.sessions.withLock { sessions in
            broker.map { sessions.state(of: $0, at: now, timeoutMs: timeoutMs) } ?? .ended
        }
        return admission.incarnations.withLock {
            $0.judge(sender.incarnation, of: sender.node, after: answer, session: session, at: now)
        }
    }

    /// Where a node was when it last registered; where the voters are, if it has not.
    private func route(
        toNode id: Int32, in image: MetadataImage
    ) -> ([PeerAddress], ConnectionKey.Purpose) {
        let voter = core.quorum.state.withLock { $0.node.voters[NodeID(rawValue: id)] }
        let registered = image.controllers[id]?.endpoints.map {
            VoterEndpoint(listener: $0.name, host: $0.host, port: $0.port)
        }
        let endpoints = core.member.identity.onListener(registered ?? voter?.endpoints ?? [])
        guard endpoints.isEmpty else {
            return (endpoints.map { PeerAddress(host: $0.host, port: $0.port) }, .incarnation)
        }
        guard let endpoint = image.brokers[id].flatMap({ core.nodeEndpoint(of: $0) }) else {
            return ([], .incarnation)
        }
        let address = PeerAddress(host: endpoint.host, port: endpoint.port)
        return ([address], core.probePurpose(at: endpoint) ?? .incarnation)
    }

    private func error(for verdict: Incarnations.Verdict, of node: Int32) -> ErrorCode? {
        switch verdict {
        case .accept: nil
        case .wait: .requestTimedOut
        case .refuse: refuse(node, .duplicate)
        }
    }

    private func refuse(_ node: Int32, _ refusal: NodeRefusal) -> ErrorCode {
        admission.refusals.noteRefusal(of: node, refusal)
        return refusal.code
    }

    // MARK: A cluster that should not have been founded

    private func doubtFounding() {
        guard !core.isClustered else { return }
        let hasTopics = core.image.topics.count > 0
        let now = core.clock()
        guard admission.founding.withLock({ $0.noteCall(hasTopics: hasTopics, at: now) }) else {
            return
        }
        core.doubt.doubtFounding(true)
        core.brokerLog.log.error(
            "another cluster expects its voter at this address; this new broker serves no clients meanwhile",
            ["advice": NodeRefusal.otherCluster.advice])
    }

    /// Ends what refusals have caused, if they have ended.
    private func reviewRefusals(at now: Instant) {
        admission.refusals.expire(at: now)
        guard admission.founding.withLock({ $0.expire(at: now) }) else { return }
        core.doubt.doubtFounding(false)
        core.brokerLog.log.info("the other cluster calls no more; this broker serves clients again")
    }

    // MARK: Registrations

    /// Passes a broker's registration to the controller, unless another process has its id.
    func register(
        _ broker: Registration, at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> Controller.Decision<Int64> {
        // A majority has elected this process, so no other one is this node.
        let isOwn = broker.incarnation == core.incarnation
        do throws(ClusterError) {
            guard isOwn || broker.id != core.nodeID || !core.controller.isActive else {
                throw .duplicateBroker
            }
            let isSuccessor = admission.incarnations.withLock {
                $0.isSuccessor(broker.incarnation, of: broker.id)
            }
            return try core.controller.register(
                broker, isSuccessor: isOwn || isSuccessor, at: instant, now: now)
        } catch {
            if error == .duplicateBroker { _ = refuse(broker.id, .duplicate) }
            throw error
        }
    }

    /// Why this process must end, if another one is this node.
    ///
    /// A copy that waited for ever would take the node's place at its next restart, with old data.
    var displacement: ClusterError? {
        let refusedMs = admission.refusals.duplicateMs ?? 0
        let isDisplaced =
            refusedMs > core.configuration.membership.sessionTimeoutMs
            || core.member.isDuplicate && core.hasJoined
        return isDisplaced ? .displaced(core.nodeID) : nil
    }
}

extension ClusterError {
    static func displaced(_ node: Int32) -> ClusterError {
        .invalidRegistration("Another process is node \(node). \(NodeRefusal.duplicate.advice)")
    }
}

extension RaftQuorum {
    /// The epoch in which this node leads, if it then has all records that a node in `epoch` knows to be committed.
    fileprivate func completeEpoch(for epoch: Epoch?) -> Epoch? {
        state.withLock { state in
            let own = state.node.election.epoch
            let isNewest = epoch.map { $0 <= own } ?? false
            return state.node.isLeader
                && (isNewest || state.node.voters.isOnly(state.node.local.key))
                ? own : nil
        }
    }
}
