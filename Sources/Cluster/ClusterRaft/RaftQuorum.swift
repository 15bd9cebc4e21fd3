package import KafkaProtocol
package import Raft
package import Scheduling
package import Syscalls

/// The metadata quorum: ``RaftNode`` with its log, its file `quorum-state` and the network.
///
/// Any thread may pass an event to the node. A lock holds the node; what it asks for is done after
/// the lock is released. Work that waits for the disk goes to one of two ``WorkQueue``s, so that
/// neither event loops nor the timers of Raft wait:
///
/// - `log`: the election state and changes of the log
/// - `decisions`: what the broker does after a commit or an election
///
/// A broker alone is a quorum of one voter on the same path. It has no thread for the quorum, and
/// the thread that syncs the log also publishes what it commits.
///
/// - `RaftQuorum+Opening`: the start
/// - `RaftQuorum+Disk`: tasks, syncs, snapshots
/// - `RaftQuorum+Controller`: appends of the controller, committed records
/// - `RaftQuorum+Requests`: requests of other nodes, and to them
/// - `RaftQuorum+Description`: the state for operators
package final class RaftQuorum: Sendable {
    let clusterID: String
    package let log: MetadataLog
    /// Nil unless the object store is this voter's disk.
    package let uploader: MetadataUploader?
    package let clock: @Sendable () -> Instant
    let transport: any QuorumTransport
    /// Schedules ``tick(mayWait:)`` for that time; nil for never.
    let wake: @Sendable (Instant?) -> Void
    package let admission: Admission
    let logWork: WorkQueue
    package let decisions: WorkQueue
    package let state: Lock<State>

    /// The state that the lock guards.
    package struct State {
        package var node: RaftNode
        /// The record batches or snapshot bytes of the leader's last reply; the next task may need them.
        var payload: [UInt8] = []
        var replies: [RequestID: @Sendable (RaftReply) -> Void] = [:]
        var lastRequest: UInt64 = 0
        /// Batches that are appended, and not synced yet.
        var unsynced: [LogBatch] = []
        /// The election state that the first sync makes durable.
        var savedByFirstSync: ElectionState?
        /// The election state that the disk did not take, and when it is written again.
        var unsaved: (election: ElectionState, retryAt: Moment)?
        /// Since when the disk has refused what the leader sends; nil if it has taken the last records.
        package var refusedSince: Instant?
        /// The number of leaders that this node has seen.
        var elections: Int64 = 0
        /// The wall-clock time of the last update.
        var wallTime: Timestamp
        weak var observer: (any QuorumObserver)?
    }

    init(
        log: MetadataLog, node: RaftNode, _ dependencies: Dependencies, wallTime: Timestamp
    ) {
        clusterID = dependencies.clusterID
        self.log = log
        clock = dependencies.clock
        transport = dependencies.transport
        wake = dependencies.wake
        admission = dependencies.admission
        uploader = dependencies.archive.map {
            MetadataUploader($0, of: log, dependencies.execution)
        }
        logWork = WorkQueue(name: "strom-quorum", .serial, execution: dependencies.execution)
        decisions = WorkQueue(name: "strom-metadata", .serial, execution: dependencies.execution)
        state = Lock(State(node: node, wallTime: wallTime))
    }

    // MARK: Events

    /// Passes an event to the node, and starts what follows from it.
    ///
    /// `mayWait` says whether the calling thread may wait for the disk.
    package func step(_ event: RaftEvent, mayWait: Bool) {
        step(mayWait: mayWait) { _ in event }
    }

    /// Passes the node an event that depends on the state; nil for none.
    func step(mayWait: Bool, _ event: (inout State) -> RaftEvent?) {
        let now = Moment(clock())
        let work = state.withLock { state in
            event(&state).map { event in advance(&state, by: event, at: now) }
        }
        if let work { perform(work, mayWait: mayWait) }
    }

    /// Passes an event to the node, whose lock the caller holds.
    ///
    /// The observer learns of decisions in the order of the events, whichever thread comes first.
    func advance(_ state: inout State, by event: RaftEvent, at now: Moment) -> Work {
        let work = state.step(event, at: now)
        if work.ready.hasDecisions { decisions.enqueue { [self] in report(work) } }
        return work
    }

    /// Sets the observer, which is notified of all decisions from now on.
    package func tell(_ observer: any QuorumObserver) {
        state.withLock { $0.observer = observer }
    }

    /// Ends the threads and closes the log; everything is on the disk on return.
    ///
    /// - Returns: whether the next start may trust the log without looking through it.
    package func close() -> Bool {
        logWork.stop()
        decisions.stop()
        return log.close()
    }

    /// Returns when the observer knows everything that is decided.
    package func finishDecisions() { decisions.finish() }

    /// Advances the node's clock.
    package func tick(mayWait: Bool) {
        retrySave(mayWait: mayWait)
        step(.tick, mayWait: mayWait)
    }

    /// What follows from an event, as far as it is not in ``State``.
    struct Work: Sendable {
        let ready: Ready
        let payload: [UInt8]
        var replies: [(@Sendable (RaftReply) -> Void, RaftReply)]
        let deadline: Moment?
        let epoch: Epoch
    }

    func perform(_ work: Work, mayWait: Bool) {
        for (reply, content) in work.replies { reply(content) }
        for request in work.ready.requests { send(request) }
        setTimer(to: work.deadline)
        if let election = work.ready.election {
            logWork.add(mayWait: mayWait) { [self] in save(election) }
        }
        if let task = work.ready.task {
            logWork.add(mayWait: mayWait) { [self] in perform(task, work.payload) }
        }
        if work.ready.hasDecisions { decisions.proceed(mayWait: mayWait) }
    }

    /// Sets the timer, again if another thread has changed the deadline meanwhile.
    func setTimer(to deadline: Moment?) {
        var deadline = deadline
        while true {
            wake(deadline.map { Instant($0) })
            let current = state.withLock { $0.deadline }
            guard current != deadline else { return }
            deadline = current
        }
    }

    /// Tells the observer of commits and elections.
    private func report(_ work: Work) {
        guard let observer = state.withLock({ $0.observer }) else { return }
        let ready = work.ready
        if let appending = ready.appending {
            let epoch = LeaderEpoch(rawValue: work.epoch.rawValue)
            observer.quorumLeads(in: appending == .ends ? nil : epoch)
        }
        if let end = ready.highWatermark { log.commit(to: Offset(end)) }
        observer.quorumAdvanced()
        if let conflict = ready.conflict { observer.quorumConflicts(at: "\(conflict)") }
    }
}

extension Ready {
    /// Whether there is something that the observer is told.
    fileprivate var hasDecisions: Bool {
        highWatermark != nil || appending != nil || leadership != nil || conflict != nil
    }
}

/// Learns what the quorum has decided: one call after the other, on threads that may wait.
package protocol QuorumObserver: AnyObject, Sendable {
    /// This node's controller may append in the epoch; nil if it must not append any more.
    func quorumLeads(in epoch: LeaderEpoch?)

    /// More records are committed, or there is another leader.
    func quorumAdvanced()

    /// A request to a node has got no reply; this call comes from any thread, and must not wait.
    func quorumMisses(_ node: Int32)

    /// This node hands over the leadership, because its log cannot be written.
    func quorumMakesWay(because reason: String)

    /// The records from `offset` on are about to be removed; this call comes from the thread that changes the log.
    func quorumCuts(from offset: Offset)

    /// The leader lacks records that this node knows to be committed, from the position on.
    ///
    /// This node takes no part in the quorum until it is restarted.
    func quorumConflicts(at position: String)
}

extension RaftQuorum.State {
    /// When the next tick is due; nil for never.
    var deadline: Moment? {
        // The node does nothing until its election state is on the disk, so it may name no time.
        [node.deadline, unsaved?.retryAt].compactMap(\.self).min()
    }

    /// Passes an event to the node.
    mutating func step(_ event: RaftEvent, at now: Moment) -> RaftQuorum.Work {
        switch event {
        case .finished(.appended), .finished(.installed): refusedSince = nil
        default: break
        }
        let ready = node.step(event, at: now)
        if ready.leadership?.leader != nil { elections += 1 }
        var answered: [(@Sendable (RaftReply) -> Void, RaftReply)] = []
        for reply in ready.replies {
            guard let answer = replies.removeValue(forKey: reply.id) else { continue }
            answered.append((answer, reply.reply))
        }
        return RaftQuorum.Work(
            ready: ready, payload: payload, replies: answered, deadline: deadline,
            epoch: node.election.epoch)
    }
}

// MARK: - Values of both worlds

extension Moment {
    package init(_ instant: Instant) { self.init(rawValue: instant.nanoseconds / 1_000_000) }
}

extension Instant {
    init(_ moment: Moment) { self.init(nanoseconds: moment.rawValue * 1_000_000) }
}

extension Offset {
    package init(_ offset: LogOffset) { self.init(rawValue: offset.rawValue) }
}

extension LogOffset {
    package init(_ offset: Offset) { self.init(rawValue: offset.rawValue) }
}
