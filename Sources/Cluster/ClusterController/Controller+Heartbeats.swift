package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
package import Syscalls

/// Broker liveness: heartbeats, session timeouts, fencing and controlled shutdown.
///
/// A fenced broker must not lead a partition, so its leaderships are moved first and the fencing is recorded last.
/// Sessions exist only in memory: a new controller starts a full session for every unfenced broker.
extension Controller {
    /// Answers a heartbeat, and fences, unfences or shuts down the broker as the heartbeat requires.
    ///
    /// - Throws: ``ClusterError/staleBrokerEpoch`` for an earlier incarnation of the broker, or an unknown one.
    package func answer(
        _ heartbeat: Heartbeat, at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> Decision<Heartbeat.Answer> {
        let id = heartbeat.broker
        let epoch = heartbeat.epoch
        let known = sessions.withLock { sessions in
            sessions.renew(id, epoch: epoch, at: instant)
            return sessions
        }
        let step = try decide(now: now) { draft in draft.step(after: heartbeat, known) }
        guard let (before, next) = step.value else { throw .staleBrokerEpoch }
        var offset = step.offset
        if !heartbeat.offlineDirectories.isEmpty {
            let change = try takeOffline(
                heartbeat.offlineDirectories, of: id, epoch: epoch, now: now)
            offset = change ?? offset
        }
        if let cordoned = heartbeat.cordonedDirectories, before.cordonChange(after: cordoned) != nil
        {
            offset = try cordon(cordoned, of: id, epoch: epoch, now: now) ?? offset
        }
        note(disksIn: heartbeat)
        holds.withLock { $0.note(heartbeat) }
        if heartbeat.disks.hasUnwritableReplicas, next == .serving {
            offset = try decideInPieces(now: now) { draft in draft.withdrawUnwritable(of: id) }
        }
        switch next {
        case .fenced, .ended:
            if !before.isFenced { offset = try fence(id, epoch: epoch, now: now) }
        case .serving:
            if before.isFenced { offset = try unfence(id, epoch: epoch, now: now).offset }
        case .shuttingDown: offset = try handOver(from: id, epoch: epoch, now: now)
        }
        sessions.withLock { sessions in
            // Its next incarnation may register at once.
            guard next != .ended else { return sessions.end(id) }
            sessions.note(id, epoch: epoch, metadataOffset: heartbeat.metadataOffset, at: instant)
            if next == .shuttingDown { sessions.awaitShutdown(of: id, until: offset) }
        }
        return Decision(
            value: Heartbeat.Answer(
                isCaughtUp: heartbeat.isCaughtUp(with: before),
                isFenced: next == .fenced || next == .ended, mayEnd: next == .ended),
            offset: offset)
    }

    /// Marks a broker as in controlled shutdown, and moves its leaderships to other replicas.
    private func handOver(
        from id: Int32, epoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Offset {
        try decideInPieces(now: now) { draft in
            guard let broker = draft.image.brokers[id], broker.epoch == epoch, !broker.isFenced
            else { return false }
            if !broker.isInControlledShutdown {
                draft.change(broker) { $0.inControlledShutdown = 1 }
            }
            return draft.arrangeDiskless() || draft.withdraw(id)
        }
    }

    /// Fences the brokers that were silent for longer than `broker.session.timeout.ms`.
    ///
    /// A broker without a session gets a full one now. The controller's own broker runs in the same process, and is
    /// never fenced for silence. If the controller itself has paused, it could not receive heartbeats, so all sessions
    /// are renewed.
    ///
    /// - Returns: the ids of the newly fenced brokers, in ascending order.
    /// - Throws: ``ClusterError/storage(_:)`` where the log cannot be written; the next call does the rest.
    package func fenceSilentBrokers(
        hasPaused: Bool = false, at instant: Instant,
        now: Timestamp
    ) throws(ClusterError) -> [Int32] {
        let (brokers, own, timeoutMs) = try decide(now: now) { draft in
            (
                draft.image.brokers, draft.configuration.nodeID,
                draft.configuration.membership.sessionTimeoutMs
            )
        }.value
        let silent = sessions.withLock { sessions in
            sessions.keep(only: brokers.keys)
            if hasPaused { sessions.renewAll(at: instant) }
            return brokers.values.filter { broker in
                guard !broker.isFenced, broker.id != own else { return false }
                sessions.begin(broker.id, epoch: broker.epoch, at: instant)
                return !sessions.isAlive(
                    broker.id, epoch: broker.epoch, at: instant, timeoutMs: timeoutMs)
            }
        }.sorted { $0.id < $1.id }
        for broker in silent { _ = try fence(broker.id, epoch: broker.epoch, now: now) }
        return silent.map(\.id)
    }

    /// Fences a broker whose process has ended; its next incarnation can register at once.
    ///
    /// - Returns: whether this call fenced the broker.
    package func fenceEnded(_ id: Int32, epoch: Int64, now: Timestamp) throws(ClusterError) -> Bool
    {
        let wasFenced = try decide(now: now) { draft in
            draft.image.brokers[id].map { $0.epoch != epoch || $0.isFenced } ?? true
        }.value
        guard !wasFenced else { return false }
        _ = try fence(id, epoch: epoch, now: now)
        sessions.withLock { $0.end(id) }
        return true
    }

    /// Fences a broker; its partitions get another leader, or none.
    ///
    /// The fencing is recorded last, so that after a crash in the middle the next controller repeats the work. A broker
    /// that has registered again in the meantime is left alone.
    func fence(_ id: Int32, epoch: Int64, now: Timestamp) throws(ClusterError) -> Offset {
        try decideInPieces(now: now) { draft in
            guard let broker = draft.image.brokers[id], broker.epoch == epoch, !broker.isFenced
            else { return false }
            guard !draft.arrangeDiskless(without: id), !draft.withdraw(id, reserving: 1) else {
                return true
            }
            draft.change(broker) { $0.fenced = 1 }
            return false
        }
    }

    /// Finishes the work that the previous controller may have left undone; called when this node becomes active.
    ///
    /// Every unfenced broker gets a full session.
    package func takeOver(
        at instant: Instant, now: Timestamp
    ) throws(ClusterError) -> Decision<Void> {
        let decision = try decide(now: now) { draft in
            draft.endOpenTransaction()
            draft.followMinInSync()
            return draft.image.brokers
        }
        holds.withLock { $0 = BrokerHolds() }
        sessions.withLock { sessions in
            sessions = BrokerSessions()
            for broker in decision.value.values where !broker.isFenced {
                sessions.begin(broker.id, epoch: broker.epoch, at: instant)
            }
        }
        let offset = try decideInPieces(now: now) { draft in draft.electMissingLeaders() }
        return Decision(value: (), offset: max(decision.offset, offset))
    }
}

extension Draft {
    /// Returns the broker's image and its state after the heartbeat; nil for an unknown broker or a stale epoch.
    fileprivate func step(
        after heartbeat: Heartbeat, _ sessions: BrokerSessions
    ) -> (before: BrokerImage, next: BrokerState)? {
        guard let broker = image.brokers[heartbeat.broker], broker.epoch == heartbeat.epoch
        else { return nil }
        // A controlled shutdown waits until these brokers know the new leaders. The controller's own broker knows them
        // already. A broker with a stuck disk cannot learn them, and answers no client anyway.
        let others = image.brokers.values.filter { other in
            other.isUsable && other.id != broker.id && other.id != configuration.nodeID
                && !(disks[other].map { $0.isMetadataDoubtful && !$0.unwritable.isEmpty } ?? false)
        }
        let next = heartbeat.nextState(
            of: broker, beside: others.map(\.id), sessions: sessions,
            leadsSomething: { leadsSomething(broker.id) })
        return (broker, next)
    }
}
