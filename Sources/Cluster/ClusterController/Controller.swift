package import Bytes
package import ClusterMetadata
package import Configuration
import KafkaMessages
package import KafkaProtocol
package import Syscalls
package import Telemetry

/// The controller: validates requests to change the metadata, and appends the records that carry them out.
///
/// Each change is a *decision*: a closure reads and extends a ``Draft``, whose records are then appended to the
/// metadata log as one batch. The log is the only durable state, so any node can take over by replaying it.
///
/// The controller's lock is held over a decision and its append, so the log has the order of the decisions. The log's
/// lock is taken inside this one, never the other way round. The controller's image includes uncommitted records, so a
/// response must wait until the decision's offset is committed.
package final class Controller: Sendable {
    private let quorum: any MetadataQuorum
    private let memory: MemoryLedger
    private let state: Lock<State>
    /// What `kafka-storage format` has left for a new cluster.
    let formatted: [MetadataRecord]
    /// The sessions of the brokers.
    package let sessions = Lock(BrokerSessions())
    /// What brokers have reported of each other.
    let holds: Lock<BrokerHolds> = Lock(BrokerHolds())
    /// What brokers have reported of the logs of partitions without a leader.
    package let reportedLogs = Lock(ReportedLogs())
    let lastNamePattern: Lock<NamePattern> = Lock(NamePattern(""))

    private struct State {
        /// The epoch of the metadata log in which this controller decides; nil if another one does.
        var epoch: LeaderEpoch?
        /// All that was appended, committed or not.
        var image: MetadataImage
        var configuration: BrokerConfiguration
        var random: any RandomNumberGenerator & Sendable
        var disks = DiskReports()
        var failingWriters: Set<Uuid> = []
    }

    /// The result of a decision, which takes effect when the image with ``offset`` is published.
    package struct Decision<Value: Sendable>: Sendable {
        package let value: Value
        /// The offset that must be committed before the response, even if nothing was changed.
        ///
        /// The decision may depend on earlier records that are not committed yet.
        package let offset: Offset
        /// What is left of the allowance under which it was taken.
        package var allowance = MutationAllowance.unbounded

        package init(
            value: Value, offset: Offset, allowance: MutationAllowance = MutationAllowance.unbounded
        ) {
            self.value = value
            self.offset = offset
            self.allowance = allowance
        }
    }

    /// A controller that goes on from `image`, all of whose records are in the quorum's log.
    ///
    /// It decides in `epoch`; with nil, once ``lead(in:from:)`` is called.
    ///
    /// What the image takes is entered in the ledger, which may grow by a fifth of that in any case.
    package init(
        quorum: any MetadataQuorum, image: MetadataImage, epoch: LeaderEpoch?,
        configuration: BrokerConfiguration, memory: MemoryLedger,
        random: any RandomNumberGenerator & Sendable, formatted: [MetadataRecord] = []
    ) {
        self.formatted = formatted
        self.quorum = quorum
        self.memory = memory
        memory.enter(image.byteCount, in: .metadata)
        memory.noteLoaded(image.byteCount, in: .metadata)
        state = Lock(
            State(epoch: epoch, image: image, configuration: configuration, random: random))
    }

    /// Whether this controller decides, and not that of another node.
    package var isActive: Bool { epoch != nil }

    /// The epoch of the metadata log in which this controller decides; nil if another one does.
    package var epoch: LeaderEpoch? { state.withLock { $0.epoch } }

    /// All that it has decided, committed or not.
    package var latestImage: MetadataImage { state.withLock { $0.image } }

    /// The rules for topics in the ``latestImage``.
    var latestPolicy: TopicPolicy {
        state.withLock {
            TopicPolicy($0.image.overrides(of: .allBrokers), given: $0.configuration.layers.given)
        }
    }

    /// Begins to decide in an epoch.
    ///
    /// `image` holds all records of the metadata log.
    package func lead(in epoch: LeaderEpoch, from image: MetadataImage) {
        state.withLock { state in
            memory.enter(image.byteCount - state.image.byteCount, in: .metadata)
            state.image = image
            state.epoch = epoch
            state.disks = DiskReports()
            state.failingWriters = []
        }
    }

    /// What the brokers have said of their disks since this controller decides.
    package var diskReports: DiskReports { state.withLock { $0.disks } }

    func note(disksIn heartbeat: Heartbeat) { state.withLock { $0.disks.note(heartbeat) } }

    /// The incarnations of the brokers that have told this controller that they cannot use the object store.
    package var failingWriters: Set<Uuid> { state.withLock { $0.failingWriters } }

    func note(writer incarnation: Uuid, isFailing: Bool) {
        state.withLock { state in
            state.failingWriters.remove(incarnation)
            if isFailing { state.failingWriters.insert(incarnation) }
        }
    }

    /// Decides no more.
    package func resign() {
        state.withLock { $0.epoch = nil }
    }

    /// Makes one decision: appends the records that `body` adds to the draft; if the append fails, nothing has changed.
    package func decide<Value: Sendable>(
        within allowance: MutationAllowance = .unbounded, now: Timestamp,
        _ body: (inout Draft) -> Value
    ) throws(ClusterError) -> Decision<Value> {
        while true {
            let result = try state.withLock { state throws(ClusterError) in
                do throws(ClusterError) {
                    return try decide(&state, within: allowance, now: now, body)
                } catch {
                    // The quorum knows first that this node does not lead any more.
                    if error == .notController { state.epoch = nil }
                    throw error
                }
            }
            guard let (decision, isChanged) = result else { continue }
            if isChanged { quorum.requestCommit() }
            return decision
        }
    }

    /// - Returns: nil if the quorum has appended a record of its own meanwhile.
    private func decide<Value: Sendable>(
        _ state: inout State, within allowance: MutationAllowance, now: Timestamp,
        _ body: (inout Draft) -> Value
    ) throws(ClusterError) -> (Decision<Value>, isChanged: Bool)? {
        guard let epoch = state.epoch else { throw .notController }
        var draft = Draft(
            image: state.image, configuration: state.configuration,
            nextOffset: quorum.nextOffset, memory: memory, allowance: allowance,
            random: state.random)
        draft.disks = state.disks
        draft.failingWriters = state.failingWriters
        draft.unreachableBrokers = holds.withLock { $0.unreachable }
        let value = body(&draft)
        state.random = draft.random
        guard !draft.records.isEmpty else {
            return (draft.decision(value, offset: state.image.offset), false)
        }
        let offset = try quorum.append(
            draft.records, at: draft.nextOffset, in: epoch, now: now)
        guard let offset else { return nil }
        draft.image.offset = offset
        draft.image.epoch = epoch
        memory.enter(draft.growth, in: .metadata)
        state.image = draft.image
        return (draft.decision(value, offset: draft.image.offset), true)
    }

    /// Makes a large change as several decisions, for as long as `next` returns true.
    ///
    /// Each is a batch of its own, so a crash can leave the change half done.
    package func decideInPieces(
        now: Timestamp, _ next: (inout Draft) -> Bool
    ) throws(ClusterError) -> Offset {
        while true {
            let decision = try decide(now: now) { draft in next(&draft) }
            guard decision.value else { return decision.offset }
        }
    }
}

/// A decision in progress: its records so far, and the image that results from them.
package struct Draft {
    package fileprivate(set) var image: MetadataImage
    package let configuration: BrokerConfiguration
    /// The offset of the first of ``records``.
    let nextOffset: Offset
    let memory: MemoryLedger
    /// What the image took before.
    private let byteCountBefore: Int
    /// How many partitions may be made and deleted.
    var allowance: MutationAllowance
    var random: any RandomNumberGenerator & Sendable
    fileprivate(set) var disks = DiskReports()
    fileprivate(set) var failingWriters: Set<Uuid> = []
    /// The brokers that have been silent for a session, and are not fenced only because they send heartbeats.
    fileprivate(set) var unreachableBrokers: Set<Int32> = []
    private(set) var records: [MetadataRecord] = []
    /// The state after the last new diskless partition, so that a request with many topics counts the existing ones once.
    var lastPlacement: DisklessPlacement?

    /// More records than this are not appended as one batch (Kafka's own bound).
    static let recordLimit = 10_000

    fileprivate init(
        image: MetadataImage, configuration: BrokerConfiguration, nextOffset: Offset,
        memory: MemoryLedger, allowance: MutationAllowance,
        random: any RandomNumberGenerator & Sendable
    ) {
        self.image = image
        self.configuration = configuration
        self.nextOffset = nextOffset
        self.memory = memory
        byteCountBefore = image.byteCount
        self.allowance = allowance
        self.random = random
    }

    fileprivate func decision<Value: Sendable>(
        _ value: Value, offset: Offset
    ) -> Controller.Decision<Value> {
        .init(value: value, offset: offset, allowance: allowance)
    }

    /// The offset that the next record added will have.
    var offsetOfNextRecord: Offset { nextOffset.advanced(by: records.count) }

    /// By how many bytes the image has become larger.
    var growth: Int { image.byteCount - byteCountBefore }

    /// How many records still fit.
    package var room: Int { Self.recordLimit - records.count }

    /// Adds a record, and replays it.
    ///
    /// What may cost `_schemas` its records is counted in the same batch, so that the registry skips their ids (SR1).
    package mutating func add(_ record: MetadataRecord) {
        if SchemasTopic.isLoss(record, in: image), !image.isMigrating {
            add(SchemasTopic.loss(after: image))
        }
        let before = partition(changedBy: record)
        records.append(record)
        image.apply(record)
        guard let before, let after = partition(changedBy: record), image.openTransaction == nil
        else { return }
        let violation = PartitionInvariants.violation(
            from: before, to: after, keepsEligibleLeaders: keepsEligibleLeaders)
        // Unlike a precondition, it prints its message in release builds.
        if let violation { fatalError("\(violation): \(before) becomes \(after)") }
    }

    private func partition(changedBy record: MetadataRecord) -> PartitionImage? {
        guard case .partitionChange(let change) = record else { return nil }
        return image.topics[change.topicId]?.anyPartition(change.partitionId)
    }

    /// An identifier that no topic has.
    mutating func newTopicID() -> Uuid {
        while true {
            let id = Uuid.random(using: &random)
            if image.topics[id] == nil { return id }
        }
    }
}

extension ClusterError {
    static let tooManyPartitions: ClusterError = .policyViolation(
        "Excessively large number of partitions per request.")
    static let tooManyChanges: ClusterError = .policyViolation(
        "Excessively large number of changes per request.")
}
