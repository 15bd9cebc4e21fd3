import Bytes
import ClusterAlerts
import ClusterController
import ClusterMetadata
import ClusterPeers
import ClusterRaft
import KafkaMessages
import KafkaProtocol
import Raft
import Scheduling
import Syscalls

/// This node among the others: its connections, its timer and its registration.
final class ClusterMember: Sendable {
    /// What has something to do at a certain time.
    private struct Times {
        var quorum: Instant?
        var lifecycle: Instant?
        var delayed: Instant?

        var next: Instant? { [quorum, lifecycle, delayed].compactMap(\.self).min() }
    }

    private struct State {
        var lifecycle: BrokerLifecycle
        var times = Times()
        /// What is to be done at `times.delayed`.
        var delayed: [@Sendable () -> Void] = []
        weak var quorum: RaftQuorum?
        var metadata = MetadataLag()
        var disks: DiskWatch?
        /// What the last heartbeat has said of the disks, and when.
        var toldDisks: (report: DiskReport, at: Instant)?
        /// Data directories that have failed, and how many of them the controller knows of.
        var offline: [Uuid] = []
        var offlineTold = 0
        /// The controller was asked to register this node as a controller.
        var isRegisteringController = false
        var hasAbandonedHistory = false
        var features: [SupportedFeature] = SupportedFeature.announced(isMigrating: false)
        var succeedsKafka: Bool = false
        var controller: ControllerImage?
    }

    let peers: any PeerNetwork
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
    let pauseDetector: PauseDetector
    private let state: Monitor<State>

    init(
        _ registration: Registration, directoryEpochs: DirectoryEpochs,
        controller: ControllerImage?, identity: QuorumIdentity,
        heartbeatMs: Int64, sessionMs: Int64,
        clock: @escaping @Sendable () -> Instant, brokerLog: BrokerLog,
        network: PeerNetworkFactory, locator: (any PeerNetwork) -> NodeLocator
    ) {
        var registration = registration
        registration.storedEpochs = directoryEpochs.found
        self.registration = registration
        self.directoryEpochs = directoryEpochs
        self.identity = identity
        self.clock = clock
        self.brokerLog = brokerLog
        self.sessionMs = sessionMs
        pauseDetector = PauseDetector(limitMs: sessionMs)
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
        peers.wake(at: state.withLock { $0.times.next })
    }

    // MARK: The life cycle

    /// Notes how far the broker has applied the metadata.
    func note(metadataOffset: Offset) {
        changeLag { $0.note(applied: metadataOffset) }
    }

    /// The pause detector follows under the same lock, so that the last change counts.
    private func changeLag(_ body: (inout MetadataLag) -> Void) {
        let isNew = state.withLock { state in
            let wasWithdrawn = state.metadata.isWithdrawn
            body(&state.metadata)
            pauseDetector.withdraw(state.metadata.isWithdrawn)
            return state.metadata.isWithdrawn && !wasWithdrawn
        }
        if isNew { brokerLog.cannotFollowMetadata() }
    }

    /// Notes an ``AbandonedHistory``, which the registration reports.
    func noteAbandonedHistory() { state.withLock { $0.hasAbandonedHistory = true } }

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
        guard let told = state.withLock({ $0.toldDisks }),
            report != told.report || report.hasTrouble && now.milliseconds(since: told.at) >= 500
        else { return }
        change { lifecycle, now in lifecycle.hurry(at: now) }
    }

    private func diskReport(at now: Instant) -> DiskReport {
        state.withLock { $0.disks }?.report(at: now, isCutOff: pauseDetector.isWithdrawn) ?? .sound
    }

    /// What the controller calls this incarnation of the broker; -1 before it is registered.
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

    /// Notes that the controller knows of so many failed directories, or of all.
    func noteOfflineTold(_ count: Int = .max) {
        state.withLock { $0.offlineTold = max($0.offlineTold, min(count, $0.offline.count)) }
    }

    /// Whether the controller knows of all failed directories.
    var hasToldOffline: Bool { state.withLock { $0.offlineTold == $0.offline.count } }

    /// Whether the controller has rejected this broker because another one has its id.
    var isDuplicate: Bool { state.withLock { $0.lifecycle.isDuplicate } }

    /// Sends the request that is due.
    private func proceed() {
        let now = clock()
        let (request, quorum, next, offset, offline) = state.withLock { state in
            let request = state.lifecycle.takeRequest(at: now)
            state.times.lifecycle = state.lifecycle.deadline
            return (
                request, state.quorum, state.times.next, state.metadata.offset, state.offline
            )
        }
        peers.wake(at: next)
        guard let request, let quorum else { return }
        switch request {
        case .registration: register(with: quorum)
        case .heartbeat(let epoch, let wantsShutdown):
            var heartbeat = BrokerHeartbeatRequest()
            heartbeat.brokerId = registration.id
            heartbeat.brokerEpoch = epoch
            heartbeat.currentMetadataOffset = offset.rawValue
            heartbeat.wantFence = wantsFence(in: quorum)
            heartbeat.wantShutDown = wantsShutdown
            heartbeat.offlineLogDirs = offline
            let report = diskReport(at: now)
            report.write(to: &heartbeat)
            state.withLock { $0.toldDisks = (report, now) }
            send(heartbeat, to: quorum)
        }
    }

    /// Whether the broker's metadata is old because the disk has taken no more for a whole session.
    private func wantsFence(in quorum: RaftQuorum) -> Bool {
        let wanted = state.withLock { $0.metadata.wantsFence }
        guard wanted || quorum.isRefused(forMs: sessionMs), quorum.leaderID != nil else {
            return wanted
        }
        // If most disks are full, nothing is committed, and no broker is behind.
        let isBehind = !quorum.isCaughtUp(within: 0)
        changeLag { $0.wantsFence = isBehind }
        return isBehind
    }

    private func register(with quorum: RaftQuorum) {
        var request = BrokerRegistrationRequest(registration, clusterID: identity.clusterID)
        request.hasAbandonedHistory = state.withLock { $0.hasAbandonedHistory }
        request.features = state.withLock { $0.features }.map { .init($0) }
        ask(request, of: quorum) { [weak self] result in
            guard let self else { return }
            guard let response = try? result.get(), response.errorCode == 0 else {
                return fail(try? result.get().errorCode)
            }
            // The first heartbeat may unfence the broker.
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
            pauseDetector.confirm(heartbeatSentAt: sentAt)
            noteOfflineTold(heartbeat.offlineLogDirs.count)
            let isHanging = state.withLock { $0.disks }?.metadataFault == .hanging
            if isHanging || quorum.isRefused(forMs: 0) {
                changeLag { $0.note(committed: Offset(rawValue: response.metadataOffset)) }
            }
            change { lifecycle, now in
                lifecycle.answered(
                    isFenced: response.isFenced, mayEnd: response.shouldShutDown, at: now)
            }
        }
    }

    private func fail(_ code: Int16?) {
        let error = code.map { ErrorCode(rawValue: $0) }
        let now = clock()
        let isNew = state.withLock { $0.lifecycle.failed(error, at: now) }
        state.wakeAll()
        // Kafka keeps the session of a broker that has stopped.
        let isExpected = state.withLock { $0.succeedsKafka && $0.lifecycle.isDuplicate }
        // These two pass: another node is about to lead, or a majority is away for a while.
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

    /// Runs `body` on the thread of the peers in a moment: after an election, say.
    ///
    /// All that wait run together, when the first of them is due.
    func later(
        withinMs milliseconds: Int64 = longestDelayMs, _ body: @escaping @Sendable () -> Void
    ) {
        let due = clock().advanced(byMilliseconds: min(milliseconds, Self.longestDelayMs))
        let next = state.withLock { state in
            state.delayed.append(body)
            state.times.delayed = min(state.times.delayed ?? due, due)
            return state.times.next
        }
        peers.wake(at: next)
    }

    static let longestDelayMs: Int64 = 20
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
        logDirs = registration.directories
        storedEpochs = registration.storedEpochs.map { stored in
            var entry = StoredEpochs()
            entry.ids = stored.ids
            entry.brokerEpoch = stored.brokerEpoch
            return entry
        }
        listeners = registration.endpoints.map(Listeners.init)
    }
}
