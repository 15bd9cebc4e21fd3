import ClusterBroker
package import ClusterMetadata
package import ClusterReplication
import ClusterShares
package import EventLoop
import KafkaProtocol
import LogEngine
package import Syscalls
import Telemetry

/// A partition that this broker leads, as one share group sees it in one leader epoch.
///
/// Changes count at once, and their answers wait until the coordinator has them. Whoever changes something calls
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
    let surroundings: QueueSurroundings
    weak let broker: LocalBroker?
    /// That of the last election that may have lost records.
    private let uncleanEpoch: LeaderEpoch
    private let shared: Lock<Shared>

    init(
        _ key: SharePartitionKey, of replica: Replica, _ rules: DeliveryRules,
        on broker: LocalBroker, _ surroundings: QueueSurroundings
    ) {
        (self.key, self.replica) = (key, replica)
        uncleanEpoch =
            broker.image.topics[key.topicID]?.partition(key.partition)?.uncleanEpoch ?? .none
        self.broker = broker
        self.surroundings = surroundings
        let status = replica.status
        (leaderEpoch, firstEnd) = (status.leaderEpoch, status.highWatermark)
        let state = SharePartitionState(rules, mayBeCut: uncleanEpoch != .none)
        shared = Lock(Shared(state: state, lastUse: surroundings.clock()))
        surroundings.memory.enter(Self.byteCount(of: key), in: .shares)
    }

    deinit {
        surroundings.memory.enter(
            -Self.byteCount(of: key) - shared.withLock { $0.enteredBytes }, in: .shares)
    }

    private var log: LeaderLog { LeaderLog(replica: replica, leaderEpoch: leaderEpoch) }

    /// What one takes without records in flight.
    static func byteCount(of key: SharePartitionKey) -> Int { 768 + key.groupID.utf8.count }

    /// What a request watches while it waits for the coordinator; for records it watches the partition itself.
    package var callWatch: ObjectIdentifier { ObjectIdentifier(shared) }

    func withLock<Result: Sendable>(_ body: (inout Shared) -> Result) -> Result {
        shared.withLock { body(&$0) }
    }

    /// Notes a use with the group's present settings; false if this broker serves it no more.
    func use(_ rules: DeliveryRules, now: Instant) -> Bool {
        guard replica.leaderEpoch == leaderEpoch else { return false }
        return withLock { shared in
            (shared.state.rules, shared.lastUse) = (rules, now)
            return shared.state.failure == nil
        }
    }

    /// Ends it; requests that wait are told.
    func close(now: Instant) {
        withLock { $0.state.failure = $0.state.failure ?? ShareFailure(.notLeaderOrFollower) }
        proceed(now: now)
    }

    // MARK: Acknowledgements

    /// Applies a member's verdicts, and returns the revision that must be stored before it is told.
    package func acknowledge(_ verdicts: [RecordVerdict], by owner: LockOwner, now: Instant)
        throws(ShareFailure) -> Int
    {
        let growth = 2 * verdicts.count * MemoryLayout<RecordRuns.Run>.stride
        let mayGrow = surroundings.memory.mayKeep(growth, in: .shares, isNew: false)
        let revision = try shared.withLock { shared throws(ShareFailure) in
            if let failure = shared.state.failure { throw failure }
            guard var inFlight = shared.state.inFlight.take() else {
                throw ShareFailure(.invalidRecordState)
            }
            defer { shared.state.inFlight = inFlight }
            let before = mayGrow ? nil : inFlight
            try inFlight.acknowledge(verdicts, by: owner, now: now)
            if let before, inFlight.records.runs.count > max(before.records.runs.count, 16) {
                inFlight = before
                throw .noMemory
            }
            return inFlight.revision
        }
        surroundings.meter.count(verdicts)
        return revision
    }

    /// Whether the coordinator has a revision; if not, the loop is told of the ``callWatch``.
    package func hasStored(_ revision: Int, tell mailbox: Mailbox<LoopEvent>) throws(ShareFailure)
        -> Bool
    {
        try shared.withLock { shared throws(ShareFailure) in
            guard shared.state.storedRevision < revision else { return true }
            if let failure = shared.state.failure { throw failure }
            shared.callers.include(mailbox)
            return false
        }
    }

    /// Takes back locks of which their owner was never told.
    package func undo(_ ranges: [AcquiredRange], of owner: LockOwner) {
        withLock { $0.state.inFlight?.undo(ranges, of: owner) }
        proceed(now: surroundings.clock())
    }

    // MARK: The coordinator

    /// Ends locks whose time is up, begins the next call to the coordinator, and wakes fetches that can get records.
    package func proceed(now: Instant) {
        let (call, fetchers, callers) = withLock { shared in
            shared.state.inFlight?.expire(now: now)
            let call = shared.state.beginCall(now: now)
            account(for: &shared)
            let hasFailed = shared.state.failure != nil
            let hasMore = shared.state.inFlight?.next ?? .max < shared.fetchers.before
            return (
                call, hasFailed || hasMore ? exchange(&shared.fetchers, with: ([], 0)).loops : [],
                hasFailed ? exchange(&shared.callers, with: []) : []
            )
        }
        Mailbox.post(.advanced(ObjectIdentifier(self)), to: fetchers)
        Mailbox.post(.advanced(callWatch), to: callers)
        if let call { begin(call) }
    }

    private func account(for shared: inout Shared) {
        let byteCount = shared.state.inFlight?.byteCount ?? 0
        surroundings.memory.enter(byteCount - shared.enteredBytes, in: .shares)
        shared.enteredBytes = byteCount
        guard let count = shared.state.inFlight?.exhaustedCount, count > 0 else { return }
        surroundings.meter.exhausted.add(count)
        shared.state.inFlight?.exhaustedCount = 0
    }

    private func begin(_ call: SharePartitionState.Call) {
        guard let store = broker?.shareStates else { return }
        switch call {
        case .findCut:
            store.lastLeaderEpoch(of: key) { [self] code, last in
                // The epoch 0 also stands for a reset in any epoch.
                let unclean = uncleanEpoch.rawValue
                let cut = last < unclean ? log.end(ofEpoch: last > 0 ? last : unclean - 1) : nil
                end(call, with: code) { $0.cut = cut ?? .max }
            }
        case .read(let check):
            store.read(key, leaderEpoch: leaderEpoch.rawValue) { [self] code, stored in
                code == .none ? take(stored, check: check) : end(call, with: code)
            }
        case .write(let changes, _):
            store.write(changes, of: key, leaderEpoch: leaderEpoch.rawValue) { [self] in
                end(call, with: $0)
            }
        case .rewind(let stateEpoch, let start):
            surroundings.log.warning(
                "a share group is ahead of its partition, and goes back",
                ["group": key.groupID, "partition": "\(replica.partition)", "offset": "\(start)"])
            store.initialize(key, stateEpoch: stateEpoch, startOffset: start) { [self] in
                end(call, with: $0)
            }
        }
    }

    /// Ends a read that has succeeded.
    private func take(_ stored: ShareState, check: Int) {
        let call = SharePartitionState.Call.read(check: check)
        let cut: Int64?
        do throws(ReplicaError) {
            cut = try withLock { $0.state.checks.done } == 0 ? log.cut(of: stored) : nil
        } catch {
            return end(call, with: .kafkaStorageError)
        }
        // A leader of Apache Kafka would move the offsets on, and leave the epochs behind.
        let epochs = broker?.image.clusterVersion ?? 0 >= 1 ? log.epochs : EpochHistory()
        guard let logEnd = log.end(ofEpoch: leaderEpoch.rawValue) else {
            return close(now: surroundings.clock())
        }
        end(call, with: .none) {
            $0.cut = cut ?? $0.cut
            $0.take(stored, check: check, logEnd: logEnd, epochs: epochs)
            // The fetch may be over, and a later one would find a later end.
            if $0.checks.done > 0, $0.rules.beginsAtEnd { $0.begin(at: firstEnd.rawValue) }
        }
    }

    private func end(
        _ call: SharePartitionState.Call, with code: ErrorCode,
        succeed: (inout SharePartitionState) -> Void = { _ in }
    ) {
        let now = surroundings.clock()
        let (callers, hasLetters) = withLock { shared in
            shared.state.end(call, with: code, now: now)
            if code == .none { succeed(&shared.state) }
            return (exchange(&shared.callers, with: []), shared.state.wantsDeadLetters(now: now))
        }
        if hasLetters, let broker { surroundings.deadLetters.add(self, on: broker.core) }
        Mailbox.post(.advanced(callWatch), to: callers)
        proceed(now: now)
    }
}

extension [Mailbox<LoopEvent>] {
    mutating func include(_ mailbox: Mailbox<LoopEvent>) {
        if !contains(mailbox) { append(mailbox) }
    }
}
