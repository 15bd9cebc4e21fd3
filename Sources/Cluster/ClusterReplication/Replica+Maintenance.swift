package import ClusterMetadata
package import Configuration
import EventLoop
package import KafkaProtocol
package import LogEngine
package import Syscalls

// MARK: - Role and configuration

extension Replica {
    /// Does what a partition of a new image says: leads it in its epoch, or follows another broker.
    ///
    /// An older epoch than the one in force is passed over.
    ///
    /// - Returns: what has to be done before this broker can lead.
    @discardableResult
    package func applyPartitionChange(
        _ image: PartitionImage, on broker: Int32, _ configuration: TopicConfiguration,
        closure: ClusterClosure? = nil
    ) -> Truncation? {
        let beginning = state.withLock { state in
            state.configure(configuration)
            // A diskless leader stays a mirror until it has handed over.
            if image.leaderEpoch < image.openedEpoch {
                state.configuration.definition.isMirror = true
            }
            state.openedEpoch = image.openedEpoch
            let wasPaused: Bool = state.writeAdmission == .paused
            state.closure = closure
            state.writeAdmission =
                closure?.freezes(partition.topic) == true
                ? .closed : WriteAdmission(configuration, of: partition.partition.rawValue, image)
            state.isShared = image.replicas.count > 1
            state.isRecovering = image.leaderRecoveryState == PartitionImage.isRecovering
            state.minInsyncReplicas = image.minInSync(configuration.minInsyncReplicas)
            // A record of an `async` topic is safe only by the number of its copies.
            state.inSync.floor =
                configuration.durability == .sync
                ? image.inSyncFloor(configuration.minInsyncReplicas) : nil
            state.unconfirmedEpoch = image.formerMembers.isEmpty ? nil : image.partitionEpoch
            state.uncleanEpoch = image.uncleanEpoch
            state.lossCount = image.lossCount
            let isNewEpoch = image.leaderEpoch > state.leaderEpoch
            let isChanged = image.partitionEpoch > state.inSync.partitionEpoch
            if isChanged { state.leaderAcks.isStored = image.hasLeaderAcks }
            state.inSync.applyPartitionChange(
                image.isr, partitionEpoch: image.partitionEpoch, replicas: image.replicas,
                leader: broker, isNewEpoch: isNewEpoch)
            guard isNewEpoch else {
                // A deletion or a write with acks=1 may have waited for the change, and a fetch for a switch.
                let loops =
                    state.advance()
                    + (isChanged || state.durableStart > .zero || wasPaused
                        ? state.takeClientWatchers() : [])
                // Followers that are not in sync have to fetch again.
                return EpochBeginning(
                    loops: isChanged ? loops + state.takeFollowerWatchers() : loops)
            }
            let mustReplay: Bool = state.backing.mustReplay(before: image.leaderEpoch)
            return state.begin(image.leaderEpoch, under: mustReplay ? -1 : image.leader, on: broker)
        }
        return carryOut(beginning)
    }

    /// What is left to do for a new epoch when the lock is let go.
    struct EpochBeginning {
        let loops: [LoopWatch]
        /// Where the log of a new leader ends and where it must begin anew, if it lacks committed records.
        var behind: (FetchPosition, Divergence)?
    }

    /// - Returns: what has to be done before this broker can lead.
    func carryOut(_ beginning: EpochBeginning) -> Truncation? {
        requestSync()
        tell(beginning.loops)
        return beginning.behind.map { position, divergence in
            Truncation(replica: self, divergence: divergence, position: position) {
                self.lead(in: position.leaderEpoch)
            }
        }
    }

    /// Begins to lead after the log was moved behind the object store, unless the epoch is over.
    private func lead(in epoch: LeaderEpoch) {
        tell(state.withLock { $0.follows(in: epoch) ? $0.lead(in: epoch) : [] })
        requestSync()
    }

    /// Leads no more, and serves no reader until the next epoch begins, because another broker knows that this one is over.
    ///
    /// - Returns: false if that was known already.
    package func endLeadership(in epoch: LeaderEpoch) -> Bool {
        let loops: [LoopWatch]? = state.withLock { state in
            guard state.leaderEpoch == epoch, state.endedEpoch != epoch else { return nil }
            state.endedEpoch = epoch
            return state.begin(epoch, under: -1, on: .max).loops
        }
        tell(loops ?? [])
        return loops != nil
    }

    /// Takes the log out of service.
    package func fail(_ error: LogError) {
        let loops = state.withLock { state in
            if state.isOnline { state.service = .failed(error) }
            return state.takeWatchers()
        }
        tell(loops)
    }
}

extension Replica.State {
    /// Applies a changed configuration.
    mutating func configure(_ new: TopicConfiguration) {
        configuration = new
        hasScaling = new.definition.state.scaling != nil
        let kept = configurationOfLog
        if let log, log.configuration != kept { log.configuration = kept }
    }

    /// Takes the role that `broker` has in an epoch.
    mutating func begin(
        _ epoch: LeaderEpoch, under leader: Int32, on broker: Int32
    ) -> Replica.EpochBeginning {
        precondition(epoch >= leaderEpoch, "the leader epoch of a replica goes back")
        if isLeading { lastLed = EpochEnd(epoch: leaderEpoch, endOffset: highWatermark) }
        let missed = leader == broker ? missedRecords : nil
        guard leader != broker || missed != nil else { return .init(loops: lead(in: epoch)) }
        role = .following(leader: leader, epoch: epoch)
        let behind = missed.flatMap { missed in fetchPosition(in: epoch).map { ($0, missed) } }
        return .init(loops: takeWatchers(), behind: behind)
    }

    /// Begins an epoch as its leader, at the present end of the log.
    mutating func lead(in epoch: LeaderEpoch) -> [LoopWatch] {
        hasSuccessor = false
        // The writers of the last leader come here next.
        if leaderAcks.isStored { leaderAcks.wasWritten = true }
        log?.assignEpoch(epoch)
        log?.forgetLeaderState()
        log?.limitMarksToEnd()
        role = .leading(epoch: epoch, start: log?.endOffset ?? .zero)
        beginRecovery()
        return takeWatchers() + advance()
    }
}

// MARK: - Rounds of periodic tasks

extension Replica {
    /// Whether a round of periodic tasks may find something to do here, or to tell the operator.
    package var isInUse: Bool {
        state.withLock { $0.isInUse }
    }

    /// Counts in `changes` when the replica comes into use, and each of its faults.
    func reportUsage(to changes: ChangeCount) {
        state.withLock { state in
            if state.isInUse { state.usage.begin() }
            state.usage.changes = changes
        }
    }

    /// Forgets producers that were not heard of for so long (I-8).
    package func expireProducers(after milliseconds: Int64, now: Timestamp) {
        state.withLock { state in
            guard state.isOnline else { return }
            state.log?.expireProducers(after: milliseconds, now: now)
        }
    }

    /// Rolls and removes segments as the configuration says.
    ///
    /// The lock is not held while files are opened, nor for many removals at once.
    ///
    /// - Returns: whether a call after the next sync has more to remove.
    package func applyRetention(now: Timestamp) -> Bool {
        assert(state.withLock { $0.missesNoTask }, "periodic tasks miss a replica")
        let ground = state.withLock { state in
            state.isOnline && state.hasPast && (state.knowsPartition || state.tiersReplay)
                ? state.log.map {
                    (
                        $0.view(), $0.configuration.retentionMs,
                        max(state.replacedEnd, state.backing.evictableEnd),
                        state.deletableEnd
                    )
                }
                : nil
        }
        guard let (view, retentionMs, replacedEnd, end) = ground else { return false }
        let expired: ExpiredSegments
        do throws(LogError) {
            expired = try view.expired(after: retentionMs, now: now, replacedEnd: replacedEnd)
        } catch {
            if error.isFinal, !isOutdated(view, after: error) { fail(error) }
            return false
        }
        var progress = RetentionProgress.hasMore
        while case .hasMore = progress { progress = remove(expired, before: end, now: now) }
        guard case .awaitsSync = progress else { return false }
        request(.now)
        return true
    }

    /// `end` belongs to the settings by which the segments have expired, which may have changed since.
    private func remove(_ expired: ExpiredSegments, before end: Offset, now: Timestamp)
        -> RetentionProgress
    {
        let (progress, loops) = state.withLock { state in
            guard state.isOnline, let log = state.log else {
                return (RetentionProgress.done, [LoopWatch]())
            }
            let start = log.startOffset
            var progress = RetentionProgress.done
            do throws(LogError) {
                progress = try log.applyRetention(
                    now: now, highWatermark: state.highWatermark,
                    keepingFrom: min(end, state.deletableEnd), expired: expired)
            } catch {
                state.note(error)
            }
            let hasMoved = log.startOffset > start || !state.isOnline
            return (progress, hasMoved ? state.takeWatchers() : [])
        }
        tell(loops)
        return progress
    }

    /// Closes the log in order; all of it is on the disk, and nothing is taken any more.
    ///
    /// - Returns: whether the next start may trust the log without looking through it.
    package func close() -> Bool {
        assert(state.withLock { $0.missesNoTask }, "periodic tasks miss a replica")
        return state.withLock { state in
            guard state.backing.keepsLog else {
                state.log?.abandon()
                return true
            }
            guard let log = state.log else { return state.isOnline }
            guard state.isOnline else { return false }
            guard state.extent != state.opened || log.isDirty || log.recoveryPoint < log.endOffset
            else {
                log.abandon()
                return true
            }
            do throws(LogError) {
                try log.close()
                state.syncedEnd = log.endOffset
                if state.isLeading, !state.isShared {
                    state.highWatermark = max(state.highWatermark, log.endOffset)
                }
                return true
            } catch {
                state.service = .failed(error)
                return false
            }
        }
    }

    /// Moves the start up, removes the segments before it, and closes the one that is being written:
    /// for a log whose beginning a snapshot holds.
    ///
    /// What is closed here goes with the next call, when the name of its successor is on the disk.
    package func trim(to offset: Offset, now: Timestamp) {
        state.withLock { state in
            guard state.isOnline, let log = state.log, offset <= state.highWatermark else { return }
            do throws(LogError) {
                try log.raiseStart(to: offset)
                while case .hasMore = try log.applyRetention(
                    now: now, highWatermark: state.highWatermark)
                {}
                try log.roll()
            } catch {
                state.note(error)
            }
        }
    }

    /// Removes the files of segments that went a while ago.
    package func removeExpiredFiles(now: Timestamp, from disk: any Disk) {
        let files = state.withLock { state in
            state.isOnline ? state.log?.takeExpiredFiles(now: now) ?? [] : []
        }
        // One that the disk does not remove lies there until the next start finds it.
        for file in files { try? disk.remove(file) }
    }
}

// MARK: - What the operator is told

extension Replica {
    /// What has gone wrong, or right again, since this was asked last.
    package func takeFault() -> Fault? {
        state.withLock { state in
            let fault = state.fault
            guard fault != state.reportedFault else { return nil }
            defer { state.reportedFault = fault }
            return fault ?? .recovered
        }
    }
}

extension Replica.State {
    fileprivate var isInUse: Bool { hasPast || fault != reportedFault }

    /// Whether ``Replicas`` knows that the replica is in use, if it is; the builds for tests check that.
    fileprivate var missesNoTask: Bool { usage.hasBegun || usage.changes == nil || !isInUse }

    fileprivate var fault: Replica.Fault? {
        if let error = service.failure { return .outOfService(error) }
        if isFull { return .full }
        if let unreadable { return .unreadable(unreadable) }
        if lacksStore { return .noStore }
        guard configuration.isCompacted else { return nil }
        return compactionFailure.map { Replica.Fault.uncompacted($0) }
    }
}
