import Bytes
import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import KafkaMessages
import KafkaProtocol
import Raft
import Scheduling
import Syscalls
import Telemetry

/// Registers this node with the active controller, and sends its heartbeats and other controller requests.
///
/// ``BrokerLifecycle`` decides which request is due; this class adds the state of the disks and the metadata, sends the
/// request, and feeds the response back. It also owns the connections to other nodes. Their single timer is shared by
/// the quorum, the life cycle, delayed work and an alarm, and is set to the earliest of their deadlines.
final class ClusterMember: Sendable {
    /// The deadlines that share the timer.
    private struct Times {
        var quorum: Instant?
        var lifecycle: Instant?
        var delayed: Instant?
        var alarm: Instant?

        var next: Instant? { [quorum, lifecycle, delayed, alarm].compactMap(\.self).min() }
    }

    private struct State {
        var lifecycle: BrokerLifecycle
        var times = Times()
        /// What is to be done at `times.delayed`.
        var delayed: [@Sendable () -> Void] = []
        /// What is to be done at `times.alarm`.
        var alarm: (@Sendable () -> Void)?
        weak var quorum: RaftQuorum?
        var peers: PeerReport = PeerReport()
        /// What the last heartbeat has said of other brokers.
        var reportedPeers: PeerReport = PeerReport()
        var silentToController: [Int32] = []
        /// Until then heartbeats say nothing of other brokers.
        var reportsPeersFrom: Instant?
        var metadata = MetadataLag()
        var disks: DiskWatch?
        /// What the last heartbeat has said of the disks, and when.
        var reportedDisks: (report: DiskReport, at: Instant)?
        /// When the controller has last answered a heartbeat.
        var answeredAt: Instant?
        /// The last leader of the quorum that this node has heard of.
        var leader: Int32?
        /// Data directories that have failed, and how many of them the controller knows of.
        var offline: [Uuid] = []
        var offlineReported = 0
        /// The cordoned data directories; nil while the cluster has no cordons.
        var cordoned: [Uuid]?
        /// The controller was asked to register this node as a controller.
        var isRegisteringController = false
        var hasAbandonedHistory = false
        var losses = LossReport()
        var features: [SupportedFeature] = SupportedFeature.announced(isMigrating: false)
        var succeedsKafka: Bool = false
        var controller: ControllerImage?
    }

    let peers: any PeerNetwork
    /// Makes connections that do not share the thread of ``peers``.
    let network: PeerNetworkFactory
    let identity: QuorumIdentity
    let locator: NodeLocator
    /// What others are told of this broker.
    let registration: Registration
    let directoryEpochs: DirectoryEpochs
    /// What others are told of this controller; nil if the node is none.
    var controller: ControllerImage? { state.withLock { $0.controller } }
    private let clock: @Sendable () -> Instant
    private let brokerLog: BrokerLog
    private let sessionMs: Int64
    let doubt: LeadershipDoubt
    let silence: SilenceDetector
    private let state: Monitor<State>

    init(
        _ registration: Registration, directoryEpochs: DirectoryEpochs,
        controller: ControllerImage?, identity: QuorumIdentity,
        heartbeatMs: Int64, sessionMs: Int64, silenceMs: Int64?,
        clock: @escaping @Sendable () -> Instant, brokerLog: BrokerLog,
        network: @escaping PeerNetworkFactory, locator: (any PeerNetwork) -> NodeLocator
    ) {
        var registration = registration
        registration.storedEpochs = directoryEpochs.found
        self.registration = registration
        self.directoryEpochs = directoryEpochs
        self.identity = identity
        self.clock = clock
        self.brokerLog = brokerLog
        self.sessionMs = sessionMs
        self.network = network
        doubt = LeadershipDoubt(sessionMs: sessionMs)
        silence = SilenceDetector(timeoutMs: silenceMs)
        let target = Lock(Target())
        peers = network("strom-\(registration.id)") {
            target.withLock { $0.member }?.timeIsUp()
        }
        self.locator = locator(peers)
        state = Monitor(
            State(lifecycle: BrokerLifecycle(heartbeatMs: heartbeatMs), controller: controller))
        target.withLock { $0.member = self }
    }

    /// Whom the timer calls.
    private struct Target {
        weak var member: ClusterMember?
    }

    // MARK: Time

    func serve(_ quorum: RaftQuorum) { state.withLock { $0.quorum = quorum } }

    /// Schedules a tick of the quorum at `deadline`.
    func wakeQuorum(at deadline: Instant?) {
        let (before, next) = state.withLock { state in
            let before = state.times.next
            state.times.quorum = deadline
            return (before, state.times.next)
        }
        if next != before { peers.wake(at: next) }
    }

    /// Runs `body` on the peer thread at `deadline`, in the place of an earlier alarm.
    func setAlarm(at deadline: Instant, _ body: @escaping @Sendable () -> Void) {
        state.withLock { state in
            state.times.alarm = deadline
            state.alarm = body
        }
        peers.wake(at: deadline)
    }

    private func timeIsUp() {
        let now = clock()
        let quorum = state.withLock { state in
            (state.times.quorum.map { $0 <= now } ?? false) ? state.quorum : nil
        }
        quorum?.tick(mayWait: false)
        proceed()
        let delayed = state.withLock { state in
            guard let due = state.times.delayed, due <= now else { return [@Sendable () -> Void]() }
            defer { state.delayed = [] }
            state.times.delayed = nil
            return state.delayed
        }
        for work in delayed { work() }
        let alarm: (@Sendable () -> Void)? = state.withLock { state in
            guard let due = state.times.alarm, due <= now else { return nil }
            state.times.alarm = nil
            return state.alarm.take()
        }
        alarm?()
        peers.wake(at: state.withLock { $0.times.next })
    }

    // MARK: The life cycle

    /// Notes how far the broker has applied the metadata.
    func note(metadataOffset: Offset) {
        changeLag { $0.note(applied: metadataOffset) }
    }

    /// Records the controller's metadata offset while the local disk cannot store metadata.
    func note(missed offset: Offset) { changeLag { $0.note(committed: offset) } }

    /// Sends a heartbeat at once when the quorum has a new leader.
    ///
    /// A new controller lets a broker take over leaderships only after that broker has reported its disks.
    func note(leader: Int32?) {
        guard let leader else { return }
        let former: Int32? = state.withLock { exchange(&$0.leader, with: leader) }
        guard former != leader else { return }
        // A controller that is lost answers nothing, and the next change of an in-sync set would wait for that.
        if let former, former != registration.id {
            peers.close(ConnectionKey(to: .node(former), for: .controller))
        }
        change { lifecycle, now in lifecycle.turnToNewController(at: now) }
    }

    /// Sets the brokers that this leader keeps out of its in-sync sets as slow, and reports a change at once.
    func note(slow: Set<Int32>) {
        state.withLock { $0.peers.slow = slow }
        reportPeers()
    }

    /// Sets the brokers that do not answer this node, and reports a change at once.
    ///
    /// - Returns: whether they have changed.
    func note(silent: Set<Int32>) -> Bool {
        defer { reportPeers() }
        return state.withLock { exchange(&$0.peers.silent, with: silent) } != silent
    }

    /// The brokers that did not answer the controller when it last answered a heartbeat.
    var silentToController: [Int32] { state.withLock { $0.silentToController } }

    /// Makes this node report no other broker for a session.
    func withholdReports(forSessionFrom now: Instant) {
        state.withLock { $0.reportsPeersFrom = now.advanced(byMilliseconds: sessionMs) }
    }

    /// What this node says of other brokers.
    func peerReport(at now: Instant) -> PeerReport {
        state.withLock { $0.reportsPeersFrom ?? now <= now ? $0.peers : PeerReport() }
    }

    private func reportPeers() {
        guard peerReport(at: clock()) != state.withLock({ $0.reportedPeers }) else { return }
        change { lifecycle, now in lifecycle.hurry(at: now) }
    }

    /// Changes the metadata lag, and updates ``doubt`` under the same lock so that the two cannot disagree.
    private func changeLag(_ body: (inout MetadataLag) -> Void) {
        let isNew = state.withLock { state in
            let wasWithdrawn = state.metadata.isWithdrawn
            body(&state.metadata)
            doubt.withdraw(state.metadata.isWithdrawn)
            return state.metadata.isWithdrawn && !wasWithdrawn
        }
        if isNew { brokerLog.cannotFollowMetadata() }
    }

    /// Notes an ``AbandonedHistory``, which the registration reports.
    func noteAbandonedHistory() { state.withLock { $0.hasAbandonedHistory = true } }

    /// Sets what the registration says of lost records.
    func note(_ losses: LossReport) { state.withLock { $0.losses = losses } }

    /// Notes that a migration from Apache Kafka is open, which the registrations report.
    func noteMigration(succeedingKafka: Bool) {
        let features = SupportedFeature.announced(isMigrating: true)
        state.withLock { state in
            state.features = features
            state.controller?.features = features
            state.succeedsKafka = succeedingKafka
        }
    }

    /// Sets the disks on which heartbeats report.
    func watch(_ disks: DiskWatch) { state.withLock { $0.disks = disks } }

    /// Looks at the disks, and reports a change to the controller at once.
    ///
    /// A fault is reported twice a second: the controller may wait to hear that another broker can take over.
    func reportDisks(at now: Instant) {
        let report = diskReport(at: now)
        guard let told = state.withLock({ $0.reportedDisks }),
            report != told.report
                || report.hasUnwritableReplicas && now.milliseconds(since: told.at) >= 500
        else { return }
        change { lifecycle, now in lifecycle.hurry(at: now) }
    }

    /// A heartbeat for ``StandbyHeartbeats``; nil if the broker does not serve, or one was answered within a second.
    ///
    /// It does not take the quorum's lock.
    func overdueHeartbeat(at now: Instant) -> BrokerHeartbeatRequest? {
        let (lifecycle, answeredAt, wantsFence) = state.withLock {
            ($0.lifecycle, $0.answeredAt, $0.metadata.wantsFence)
        }
        guard lifecycle.stage == .active, !wantsFence,
            answeredAt.map({ now.milliseconds(since: $0) >= 1000 }) ?? true
        else { return nil }
        return heartbeat(epoch: lifecycle.epoch, diskReport(at: now))
    }

    private func heartbeat(epoch: Int64, _ report: DiskReport) -> BrokerHeartbeatRequest {
        let (offset, offline) = state.withLock { ($0.metadata.offset, $0.offline) }
        var heartbeat: BrokerHeartbeatRequest = .init(
            brokerId: registration.id, brokerEpoch: epoch, currentMetadataOffset: offset.rawValue,
            offlineLogDirs: offline, cordonedLogDirs: state.withLock { $0.cordoned })
        report.write(to: &heartbeat)
        peerReport(at: clock()).write(to: &heartbeat)
        return heartbeat
    }

    private func diskReport(at now: Instant) -> DiskReport {
        state.withLock { $0.disks }?.report(at: now, isCutOff: doubt.isWithdrawn) ?? .sound
    }

    /// The broker epoch that the controller has assigned; -1 before registration.
    var epoch: Int64 { state.withLock { $0.lifecycle.epoch } }

    /// How far the broker has come, and the last refusal of the controller.
    var lifecycle: BrokerLifecycle { state.withLock { $0.lifecycle } }

    /// Whether the broker was alone until now, and sends no heartbeats.
    var isIdle: Bool { state.withLock { $0.lifecycle.stage == .idle } }

    /// Changes the life cycle, and sends what is due.
    func change(_ body: (inout BrokerLifecycle, Instant) -> Void) {
        let now = clock()
        state.withLock { body(&$0.lifecycle, now) }
        state.wakeAll()
        proceed()
    }

    /// Waits until the broker has reached a stage, another broker has its id, or the time is over.
    ///
    /// - Returns: whether it has reached the stage.
    func wait(for stage: BrokerLifecycle.Stage, milliseconds: Int64) -> Bool {
        let reached: Bool? = state.wait(milliseconds: milliseconds) { state in
            if state.lifecycle.stage == stage { return true }
            return state.lifecycle.isDuplicate ? false : nil
        }
        return reached == true
    }

    /// Reports to the controller at once that a data directory has failed.
    func note(offline directory: Uuid) {
        state.withLock { $0.offline.append(directory) }
        change { lifecycle, now in lifecycle.hurry(at: now) }
    }

    /// Sets the cordoned data directories, and reports a change to the controller at once.
    func note(cordoned directories: [Uuid]) {
        let isNew: Bool = state.withLock { state in
            defer { state.cordoned = directories }
            return state.cordoned ?? [] != directories
        }
        if isNew { change { lifecycle, now in lifecycle.hurry(at: now) } }
    }

    /// Records that the controller knows of the first `count` failed directories; by default, of all.
    func noteOfflineReported(_ count: Int = .max) {
        state.withLock {
            $0.offlineReported = max($0.offlineReported, min(count, $0.offline.count))
        }
    }

    /// Whether the controller knows of all failed directories.
    var hasReportedOffline: Bool { state.withLock { $0.offlineReported == $0.offline.count } }

    /// Whether the controller has rejected this broker because another one has its id.
    var isDuplicate: Bool { state.withLock { $0.lifecycle.isDuplicate } }

    /// Sends the request that is due.
    private func proceed() {
        let now = clock()
        let (request, quorum, next) = state.withLock { state in
            let request = state.lifecycle.takeRequest(at: now)
            state.times.lifecycle = state.lifecycle.deadline
            return (request, state.quorum, state.times.next)
        }
        peers.wake(at: next)
        guard let request, let quorum else { return }
        switch request {
        case .registration: register(with: quorum)
        case .heartbeat(let epoch, let wantsShutdown):
            let wantsFence = wantsFence(in: quorum)
            let report = diskReport(at: now)
            var heartbeat = heartbeat(epoch: epoch, report)
            heartbeat.wantFence = wantsFence
            heartbeat.wantShutDown = wantsShutdown
            state.withLock { state in
                state.reportedDisks = (report, now)
                state.reportedPeers = PeerReport(heartbeat)
            }
            send(heartbeat, to: quorum)
        }
    }

    /// Whether to ask for fencing: the metadata is stale, and the disk has refused to store it for a whole session.
    private func wantsFence(in quorum: RaftQuorum) -> Bool {
        let wanted = state.withLock { $0.metadata.wantsFence }
        guard wanted || quorum.isRefused(forMs: sessionMs), quorum.leaderID != nil else {
            return wanted
        }
        // If a majority of the voters have full disks, nothing is committed, so this broker is not behind.
        let isBehind = !quorum.isCaughtUp(within: 0)
        changeLag { $0.wantsFence = isBehind }
        return isBehind
    }

    private func register(with quorum: RaftQuorum) {
        var request = BrokerRegistrationRequest(registration, clusterID: identity.clusterID)
        request.hasAbandonedHistory = state.withLock { $0.hasAbandonedHistory }
        state.withLock { $0.losses }.write(to: &request)
        request.features = state.withLock { $0.features }.map { .init($0) }
        ask(request, of: quorum) { [weak self] result in
            guard let self else { return }
            guard let response = try? result.get(), response.errorCode == 0 else {
                return fail(try? result.get().errorCode)
            }
            // The epoch is stored before the first heartbeat is sent, because that heartbeat may unfence the broker.
            quorum.decisions.add(mayWait: false) { [weak self] in
                self?.directoryEpochs.store(response.brokerEpoch)
                self?.change { lifecycle, now in
                    lifecycle.registered(epoch: response.brokerEpoch, at: now)
                }
            }
        }
    }

    /// Asks the active controller to register this node as a controller too (KIP-919).
    func registerController(with quorum: RaftQuorum) {
        let isFirst = state.withLock { state in
            defer { state.isRegisteringController = true }
            return !state.isRegisteringController
        }
        guard isFirst, let controller else { return }
        ask(ControllerRegistrationRequest(controller), of: quorum) { [weak self] _ in
            // If it has failed, the next round of periodic tasks finds that the image lacks it.
            self?.state.withLock { $0.isRegisteringController = false }
        }
    }

    private func send(_ heartbeat: BrokerHeartbeatRequest, to quorum: RaftQuorum) {
        let sentAt = clock()
        ask(heartbeat, of: quorum) { [weak self] result in
            guard let self else { return }
            guard let response = try? result.get(), response.errorCode == 0 else {
                return fail(try? result.get().errorCode)
            }
            doubt.confirm(heartbeatSentAt: sentAt)
            let now = clock()
            state.withLock { state in
                state.answeredAt = now
                state.silentToController = response.silentBrokers
            }
            noteOfflineReported(heartbeat.offlineLogDirs.count)
            let disks: DiskWatch? = state.withLock { $0.disks }
            let committed: Offset = Offset(rawValue: response.metadataOffset)
            if disks?.metadataFault == .hanging || quorum.isRefused(forMs: 0) {
                note(missed: committed)
            } else if disks?.isHanging == true {
                changeLag { $0.note(committed: committed, besideHangingDirectoryAt: now) }
            }
            change { lifecycle, now in
                lifecycle.answered(
                    isFenced: response.isFenced, mayEnd: response.shouldShutDown, at: now)
            }
            reportPeers()
        }
    }

    private func fail(_ code: Int16?) {
        let error = code.map { ErrorCode(rawValue: $0) }
        let now = clock()
        let isNew = state.withLock { $0.lifecycle.failed(error, at: now) }
        state.wakeAll()
        // When this node replaces a Kafka broker, its id is a duplicate until the old broker's session expires.
        let isExpected = state.withLock { $0.succeedsKafka && $0.lifecycle.isDuplicate }
        // NOT_CONTROLLER and REQUEST_TIMED_OUT are not logged: they only mean an election or a missing majority.
        if isNew, !isExpected, let error, error != .notController, error != .requestTimedOut {
            brokerLog.refusedByController(error)
        }
        proceed()
    }

    // MARK: The controller

    /// Sends a request to the active controller.
    ///
    /// `completion` is called once, on any thread, and must not wait. Without a known controller the
    /// request counts as refused.
    func ask<Request: RequestMessage>(
        _ request: Request, of quorum: RaftQuorum, for purpose: ConnectionKey.Purpose = .controller,
        timeoutMs: Int64 = 4_500,
        _ completion: @escaping @Sendable (Result<Request.Response, PeerFailure>) -> Void
    ) {
        guard let (leader, addresses) = quorum.leaderAddresses(identity) else {
            return completion(.failure(.refused))
        }
        peers.send(
            request, over: ConnectionKey(to: .node(leader), for: purpose), to: addresses,
            timeoutMs: timeoutMs, minimumVersion: 0
        ) { result in
            completion(result.map(\.response))
        }
    }

    /// Runs `body` on the peer thread after at most ``maxDelayMs``, for example to retry after an election.
    ///
    /// All queued closures run together as soon as the earliest is due, so `body` may run early.
    func later(
        withinMs milliseconds: Int64 = maxDelayMs, _ body: @escaping @Sendable () -> Void
    ) {
        let due = clock().advanced(byMilliseconds: min(milliseconds, Self.maxDelayMs))
        let next = state.withLock { state in
            state.delayed.append(body)
            state.times.delayed = min(state.times.delayed ?? due, due)
            return state.times.next
        }
        peers.wake(at: next)
    }

    static let maxDelayMs: Int64 = 20
}

extension RaftQuorum {
    /// The active controller and its addresses; nil if they are not known.
    func leaderAddresses(_ identity: QuorumIdentity) -> (Int32, [PeerAddress])? {
        let leadership = state.withLock { $0.node.leadership }
        guard let leader = leadership.leader, !admission.refusals.isForeign(to: leader.rawValue)
        else { return nil }
        let addresses = identity.onListener(leadership.endpoints).map {
            PeerAddress(host: $0.host, port: $0.port)
        }
        return addresses.isEmpty ? nil : (leader.rawValue, addresses)
    }
}

extension ControllerRegistrationRequest {
    fileprivate init(_ controller: ControllerImage) {
        self.init()
        controllerId = controller.id
        incarnationId = controller.incarnation
        listeners = controller.endpoints.map(Listeners.init)
        features = controller.features.map(Features.init)
    }
}

extension BrokerRegistrationRequest {
    fileprivate init(_ registration: Registration, clusterID: String) {
        self.init()
        brokerId = registration.id
        clusterId = clusterID
        incarnationId = registration.incarnation
        rack = registration.rack
        relayPorts = "\(registration.relayPorts)"
        settings = registration.settings.lines
        logDirs = registration.directories
        storedEpochs = registration.storedEpochs.map { stored in
            StoredEpochs(ids: stored.ids, brokerEpoch: stored.brokerEpoch)
        }
        listeners = registration.endpoints.map(Listeners.init)
    }
}
