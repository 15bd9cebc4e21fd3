import ClusterBroker
package import ClusterGroups
package import ClusterMetadata
package import ClusterReplication
import ClusterShares
import Configuration
package import EventLoop
import KafkaProtocol
import LogEngine
package import Syscalls
import Telemetry

/// A partition that this broker leads, as one share group sees it in one leader epoch.
///
/// A change takes effect at once, but its response waits until the coordinator has stored it. Whoever changes something calls
/// ``proceed(now:)`` afterwards, so that the acknowledgements and the delivery of one request share a write.
package final class SharePartition: Sendable {
    struct Shared {
        var state: SharePartitionState
        var lastUse: Instant
        /// The loops whose fetches wait for records before an offset.
        var fetchers: (loops: [Mailbox<LoopEvent>], before: Int64) = ([], 0)
        /// The loops that wait for the end of a call to the coordinator.
        var callers: [Mailbox<LoopEvent>] = []
        fileprivate var enteredBytes: Int = 0
    }

    let key: SharePartitionKey
    package let replica: Replica
    let leaderEpoch: LeaderEpoch
    /// Where the log ended when the first consumer asked.
    let firstEnd: Offset
    let context: QueueContext
    weak let broker: LocalBroker?
    private let shared: Lock<Shared>

    init(
        _ key: SharePartitionKey, of replica: Replica, _ rules: DeliveryRules,
        on broker: LocalBroker, _ context: QueueContext
    ) {
        self.key = key
        self.replica = replica
        let uncleanEpoch: LeaderEpoch =
            broker.image.topics[key.topicID]?.anyPartition(key.partition)?.uncleanEpoch ?? .none
        self.broker = broker
        self.context = context
        let status = replica.status
        leaderEpoch = status.leaderEpoch
        firstEnd = status.highWatermark
        let state = SharePartitionState(rules, mayBeCut: uncleanEpoch != .none)
        shared = Lock(Shared(state: state, lastUse: context.clock()))
        context.memory.enter(Self.byteCount(of: key), in: .shares)
    }

    deinit {
        context.memory.enter(
            -Self.byteCount(of: key) - shared.withLock { $0.enteredBytes }, in: .shares)
    }

    /// Estimates the memory of a share partition without records in flight.
    static func byteCount(of key: SharePartitionKey) -> Int { 768 + key.groupID.utf8.count }

    /// What a request watches while it waits for the coordinator; for records it watches the partition itself.
    package var callWatch: ObjectIdentifier { ObjectIdentifier(shared) }

    func withLock<Result: Sendable>(_ body: (inout Shared) -> Result) -> Result {
        shared.withLock { body(&$0) }
    }

    /// Notes a use with the group's present settings, and returns false if this broker no longer serves the partition.
    func use(_ rules: DeliveryRules, now: Instant) -> Bool {
        guard replica.leaderEpoch == leaderEpoch else { return false }
        return withLock { shared in
            shared.state.rules = rules
            shared.lastUse = now
            return shared.state.failure == nil
        }
    }

    /// Ends the share partition, and wakes the requests that wait for it.
    func close(now: Instant) {
        withLock { $0.state.failure = $0.state.failure ?? ShareFailure(.notLeaderOrFollower) }
        proceed(now: now)
    }

    // MARK: Acknowledgements

    /// Applies a member's verdicts, and returns the revision that must be stored before the member gets its response.
    package func acknowledge(_ verdicts: [RecordVerdict], by owner: LockOwner, now: Instant)
        throws(ShareFailure) -> Int
    {
        let growth = 2 * verdicts.count * MemoryLayout<RecordRuns.Run>.stride
        let mayGrow = context.memory.mayKeep(growth, in: .shares, isNew: false)
        let revision = try shared.withLock { shared throws(ShareFailure) in
            if let failure = shared.state.failure { throw failure }
            guard var inFlight = shared.state.inFlight.take() else {
                throw ShareFailure(.invalidRecordState)
            }
            defer { shared.state.inFlight = inFlight }
            let before = mayGrow ? nil : inFlight
            let revision: Int = try inFlight.acknowledge(verdicts, by: owner, now: now)
            if let before, inFlight.records.runs.count > max(before.records.runs.count, 16) {
                inFlight = before
                throw .noMemory
            }
            return revision
        }
        context.meter.count(verdicts)
        return revision
    }

    /// Returns whether the coordinator has a revision; if not, the loop later gets an event for the ``callWatch``.
    package func hasStored(_ revision: Int, tell mailbox: Mailbox<LoopEvent>) throws(ShareFailure)
        -> Bool
    {
        try shared.withLock { shared throws(ShareFailure) in
            guard !shared.state.hasStored(revision) else { return true }
            if let failure = shared.state.failure { throw failure }
            shared.callers.include(mailbox)
            return false
        }
    }

    /// Takes back locks whose records never reached their owner.
    package func undo(_ ranges: [AcquiredRange], of owner: LockOwner) {
        withLock { $0.state.inFlight?.undo(ranges, of: owner) }
        proceed(now: context.clock())
    }

    // MARK: The coordinator

    /// Ends locks whose time is up, begins the next call to the coordinator, and wakes fetches that can get records.
    package func proceed(now: Instant) {
        let (confirms, call, fetchers, callers) = withLock { shared in
            shared.state.inFlight?.expire(now: now)
            let confirms: Bool = shared.state.beginConfirmation()
            let call = confirms ? nil : shared.state.beginCall(now: now)
            account(for: &shared)
            let hasFailed = shared.state.failure != nil
            let hasMore = shared.state.inFlight?.next ?? .max < shared.fetchers.before
            return (
                confirms, call,
                hasFailed || hasMore ? exchange(&shared.fetchers, with: ([], 0)).loops : [],
                hasFailed ? exchange(&shared.callers, with: []) : []
            )
        }
        Mailbox.post(.advanced(ObjectIdentifier(self)), to: fetchers)
        Mailbox.post(.advanced(callWatch), to: callers)
        if let call { begin(call) }
        guard confirms else { return }
        broker?.core.catchUpMetadataUnlessLost { [self] isCurrent in
            let latest: DeliveryRules? = isCurrent ? settings.map(DeliveryRules.init) : nil
            let now: Instant = context.clock()
            withLock { $0.state.endConfirmation(with: latest, now: now) }
            proceed(now: now)
        }
        // Other changes need not wait for the controller.
        proceed(now: now)
    }

    private func account(for shared: inout Shared) {
        let byteCount = shared.state.inFlight?.byteCount ?? 0
        context.memory.enter(byteCount - shared.enteredBytes, in: .shares)
        shared.enteredBytes = byteCount
        guard let count = shared.state.inFlight?.exhaustedCount, count > 0 else { return }
        context.meter.exhausted.add(count)
        shared.state.inFlight?.exhaustedCount = 0
    }

    private func begin(_ call: SharePartitionState.Call) {
        guard let store = broker?.shareStates else { return }
        // What a closed cluster has refused to store must not be stored once it is a standby.
        guard broker?.image.closure(ofGroupsIn: key.topicID) == nil else {
            return close(now: context.clock())
        }
        switch call {
        case .askLastLeader:
            store.lastLeaderEpoch(of: key) { [self] code, last in
                end(call, with: code) { $0.lastLeader = LeaderEpoch(rawValue: last) }
            }
        case .read(let check) where withLock({ $0.state.checks.done == 0 }):
            // The settings decide for good where the group begins, which records it gets, and which it gives up.
            broker?.core.catchUpMetadataUnlessLost { [self] isCurrent in
                isCurrent ? read(check: check) : end(call, with: .notController)
            }
        case .read(let check): read(check: check)
        case .write(let changes, _):
            store.write(changes, of: key, leaderEpoch: leaderEpoch.rawValue) { [self] in
                end(call, with: $0)
            }
        case .rewind(let stateEpoch, let start):
            context.log.warning(
                "a share group is ahead of its partition, and goes back",
                ["group": key.groupID, "partition": "\(replica.partition)", "offset": "\(start)"])
            store.initialize(
                key, stateEpoch: stateEpoch, startOffset: start, leaderEpoch: leaderEpoch.rawValue
            ) { [self] in
                end(call, with: $0)
            }
        }
    }

    private func read(check: Int) {
        broker?.shareStates.read(key, leaderEpoch: leaderEpoch.rawValue) { [self] code, stored in
            code == .none ? take(stored, check: check) : end(.read(check: check), with: code)
        }
    }

    /// The group's settings in the broker's newest image; a fetch that has waited for the state began with older ones.
    package var settings: ShareGroupSettings? {
        broker.map { ShareGroupSettings(of: key.groupID, in: $0.image, $0.configuration) }
    }

    /// Ends a read that has succeeded.
    private func take(_ stored: ShareState, check: Int) {
        let call = SharePartitionState.Call.read(check: check)
        guard let image = broker?.image, let settings,
            let log = try? replica.lineage(in: leaderEpoch)
        else {
            return close(now: context.clock())
        }
        let cut: Int64
        do throws(ReplicaError) {
            cut = try self.cut(of: stored, in: log)
        } catch {
            return end(call, with: .kafkaStorageError)
        }
        var epochs = EpochHistory()
        // A leader of Apache Kafka would move the offsets on, without updating the epochs.
        if image.usesOwnRecords {
            epochs = EpochHistory(log.epochs) ?? epochs
            epochs.assign(leaderEpoch, at: log.end)
        }
        // This leader forgets a state only when no delay is left.
        let isNewLeader: Bool = stored.epochs.entries.last?.epoch != leaderEpoch
        let now: Instant = context.clock()
        end(call, with: .none) {
            let isFirst: Bool = $0.checks.done == 0
            $0.cut = cut
            $0.rules = DeliveryRules(settings)
            if isFirst, image.usesOwnRecords { $0.unstoredLossCount = log.lossCount }
            $0.take(stored, check: check, logEnd: log.end.rawValue, epochs: epochs)
            if isFirst, isNewLeader { $0.inFlight?.restartDelays(now: now) }
            // The fetch may be over, and a later one would find a later end.
            if $0.checks.done > 0, $0.rules.beginsAtEnd { $0.begin(at: firstEnd.rawValue) }
        }
    }

    /// Returns the offset from which the group must get the log's records again; only the first read decides it.
    private func cut(of stored: ShareState, in log: LogLineage) throws(ReplicaError) -> Int64 {
        let (known, lastLeader) = withLock { ($0.state.cut, $0.state.lastLeader) }
        guard known == nil,
            let position = stored.position(lastLeader: lastLeader ?? .none, in: log)
        else { return known ?? .max }
        let found = try replica.continuity(of: position, in: leaderEpoch)
        return found.restart < position.nextOffset ? found.restart.rawValue : .max
    }

    private func end(
        _ call: SharePartitionState.Call, with code: ErrorCode,
        succeed: (inout SharePartitionState) -> Void = { _ in }
    ) {
        let now = context.clock()
        let (callers, hasLetters) = withLock { shared in
            shared.state.end(call, with: code, now: now)
            if code == .none { succeed(&shared.state) }
            return (exchange(&shared.callers, with: []), shared.state.wantsDeadLetters(now: now))
        }
        if hasLetters, let broker { context.deadLetters.add(self, on: broker.core) }
        Mailbox.post(.advanced(callWatch), to: callers)
        proceed(now: now)
    }
}

extension [Mailbox<LoopEvent>] {
    mutating func include(_ mailbox: Mailbox<LoopEvent>) {
        if !contains(mailbox) { append(mailbox) }
    }
}
