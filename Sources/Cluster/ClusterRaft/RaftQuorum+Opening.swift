package import Bytes
package import ClusterMetadata
package import KafkaProtocol
package import LogEngine
package import Raft
package import Scheduling
package import Syscalls

extension RaftQuorum {
    /// What a quorum needs to know of its broker.
    package struct Dependencies: Sendable {
        package let clusterID: String
        /// This node as the others should know it.
        package let local: Voter
        /// The voters as long as the log names none.
        package let membership: Membership
        package let settings: RaftSettings
        /// Whether the data directory was created by this start.
        package let isNew: Bool
        /// Whether this node begins as the only voter if all bootstrap servers are new.
        package let formsQuorum: Bool
        package let clock: @Sendable () -> Instant
        package let transport: any QuorumTransport
        package let admission: Admission
        /// Schedules ``RaftQuorum/tick(mayWait:)`` for that time; nil for never.
        package let wake: @Sendable (Instant?) -> Void
        /// Who does the work that waits for the disk.
        package let execution: Execution
        /// Where the only voter keeps its log, with `strom.metadata.in.tier`.
        package var archive: ClaimedArchive?

        package init(
            clusterID: String, local: Voter, membership: Membership, settings: RaftSettings,
            isNew: Bool, formsQuorum: Bool,
            clock: @escaping @Sendable () -> Instant, transport: any QuorumTransport,
            admission: Admission, wake: @escaping @Sendable (Instant?) -> Void, execution: Execution
        ) {
            self.clusterID = clusterID
            self.local = local
            self.membership = membership
            self.settings = settings
            self.isNew = isNew
            self.formsQuorum = formsQuorum
            self.clock = clock
            self.transport = transport
            self.admission = admission
            self.wake = wake
            self.execution = execution
        }
    }

    /// What was found on the disk when the quorum was opened.
    package struct Opened {
        package let quorum: RaftQuorum
        /// The records that are known to be committed.
        package var image: MetadataImage
        /// The offset after them.
        package let next: Offset
        /// Topics that were deleted since the snapshot.
        package let deleted: Set<Uuid>
        /// A snapshot was damaged: another one is needed before the one that is left is damaged too.
        package let needsSnapshot: Bool
        /// The epoch in which this node already leads, because it is the only voter.
        package let epoch: LeaderEpoch?
    }

    /// Opens the log and replays it.
    ///
    /// The only voter of a quorum then leads in a new epoch. It is durable once `replacements` are placed and the log is synced.
    package static func open(
        _ dependencies: Dependencies, _ files: MetadataFiles, seed: UInt64,
        adding replacements: inout Replacements, now: Timestamp
    ) throws(ClusterError) -> Opened {
        let log = files.log
        let election = files.election
        try log.finishInstallation(of: files.snapshot, dependencies, now: now)
        dependencies.admission.history.restoreHighWatermark()
        var replay = MetadataReplay(
            files, dependencies.membership, clusterID: dependencies.clusterID)
        try replay.read(log)
        replay.adoptSoleVoter(dependencies.local, election)
        let isAlone = replay.memberships.latest.voters.isOnly(dependencies.local.key)
        if isAlone { replay.commitAll() }

        let isFirst =
            dependencies.isNew
            && (log.endOffset == .zero || dependencies.membership.voters.ids.isEmpty)
        // A voter that the settings name has the same key as before, so Raft must recover its vote.
        let isLost =
            files.lacksRecords && !isAlone && !dependencies.membership.voters.ids.isEmpty
        if isLost, election != nil {
            // Without the file, the next start notices the loss too.
            try reading { () throws(Errno) in
                try log.disk.remove("\(MetadataLog.directory)/\(QuorumState.fileName)")
            }
        }
        let memory: RaftStart.Memory =
            isLost ? .lost : election.map { .kept($0) } ?? (isFirst ? .none : .lost)
        var start = RaftStart(
            local: dependencies.local, settings: dependencies.settings,
            log: log.outline(
                try reading { () throws(Errno) in try MetadataSnapshot.all(on: log.disk) }),
            memberships: replay.memberships,
            memory: memory, seed: seed)
        if !files.lacksRecords { start.committed = LogOffset(log.highWatermark) }
        start.formsQuorum = dependencies.formsQuorum
        start.mayReplaceVoter = replay.memberships.latest.version == 0
        let quorum = RaftQuorum(
            log: log, node: RaftNode(start, at: Moment(dependencies.clock())), dependencies,
            wallTime: now)
        log.reportSyncs(to: quorum)
        quorum.uploader?.report(to: quorum)
        let epoch = isAlone ? try quorum.leadAlone(adding: &replacements) : nil
        if !isAlone, election == nil, isFirst {
            // Without the file, the next start would take the election state for lost.
            try store(ElectionState(epoch: .zero), version: 0, with: &replacements)
        }
        return Opened(
            quorum: quorum, image: replay.committed.image, next: replay.committed.next,
            deleted: replay.deleted, needsSnapshot: files.hasDamagedSnapshot, epoch: epoch)
    }

    /// Begins a new epoch as the only voter.
    private func leadAlone(
        adding replacements: inout Replacements
    ) throws(ClusterError) -> LeaderEpoch {
        let now = Moment(clock())
        let work = state.withLock { $0.step(.tick, at: now) }
        if let election = work.ready.election {
            let version = state.withLock { state in
                state.savedByFirstSync = election
                return state.node.memberships.latest.version
            }
            try Self.store(election, version: version, with: &replacements)
        }
        if case .write(let batch) = work.ready.task { write(batch) }
        guard state.withLock({ $0.node.epochStart != nil }) else {
            throw .storage("The metadata log cannot be written: \(log.failure ?? LogError.full)")
        }
        return LeaderEpoch(rawValue: work.epoch.rawValue)
    }

    private static func store(
        _ election: ElectionState, version: Int16, with files: inout Replacements
    ) throws(ClusterError) {
        try reading { () throws(Errno) in
            try QuorumState(election, version: version).store(with: &files)
        }
    }

    /// Turns an error of the disk into the error of a start.
    package static func reading<Result>(
        _ body: () throws(Errno) -> Result
    ) throws(ClusterError) -> Result {
        do throws(Errno) {
            return try body()
        } catch {
            throw .storage("The metadata log cannot be opened: \(error)")
        }
    }
}

extension MetadataLog {
    /// Begins the log behind the snapshot, if the process ended between the two steps of
    /// ``RaftQuorum/install(_:)``.
    ///
    /// The log may be longer than the snapshot and have other records there. For the only voter a log that ends
    /// before the snapshot is damage.
    fileprivate func finishInstallation(
        of snapshot: MetadataSnapshot.Contents?, _ dependencies: RaftQuorum.Dependencies,
        now: Timestamp
    ) throws(ClusterError) {
        guard let snapshot, snapshot.end > endOffset || !hasRecords(of: snapshot) else { return }
        let voters = (snapshot.membership ?? dependencies.membership).voters
        guard !voters.isOnly(dependencies.local.key) else { return }
        do throws(LogError) {
            try restart(at: snapshot.end, now: now)
        } catch {
            throw .storage("The metadata log cannot be written: \(error)")
        }
    }

    /// Whether the log, which is not shorter, has the records of a snapshot; a log that begins behind them follows
    /// them.
    private func hasRecords(of snapshot: MetadataSnapshot.Contents) -> Bool {
        guard startOffset < snapshot.end else { return true }
        let last = epochs.last { $0.startOffset < snapshot.end }
        return last?.epoch == snapshot.image.epoch
    }

    /// The range and the epochs of the log, all of which is synced.
    fileprivate func outline(_ snapshots: [MetadataSnapshot.Name]) -> LogOutline {
        let start = startOffset
        let end = endOffset
        // That of `kafka-storage format` ends at 0: a follower would fetch it again and again.
        let snapshots = snapshots.filter { $0.end > .zero }
        let entries = epochs.filter { $0.startOffset < end }
        let first =
            snapshots.first { $0.end == start }?.position
            ?? LogPosition(
                epoch: Epoch(rawValue: entries.first?.epoch.rawValue ?? 0),
                offset: LogOffset(start))
        return LogOutline(
            start: start == .zero ? .zero : first, snapshot: snapshots.first?.position,
            epochs: entries.map {
                .init(epoch: Epoch(rawValue: $0.epoch.rawValue), offset: LogOffset($0.startOffset))
            },
            end: LogOffset(end))
    }
}
