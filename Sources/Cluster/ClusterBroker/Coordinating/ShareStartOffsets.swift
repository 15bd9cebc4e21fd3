import Bytes
import ClusterGroups
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaProtocol
import Syscalls
import Telemetry

/// Finds and stores where a share group begins in its new partitions, before any member gets them.
///
/// A partition that was added begins at offset 0, and the child of a rescaling where the group is in its parent. With `latest` any other begins where it ends at the subscription; after a
/// failure, the records' timestamps tell where that was. The
/// rest get no start here: their leaders choose it at the first fetch.
///
/// A stored start stays, so the setting is read behind the ``MetadataBarrier``.
final class ShareStartOffsets: Sendable {
    typealias Offsets = [SharePartitionKey: Int64]
    /// Gets the start offsets, which must not be stored unless they rest on the latest settings and on all parents.
    typealias Completion = @Sendable (Offsets, _ isCertain: Bool) -> Void

    private let core: BrokerCore
    private let states: ShareStateClient
    /// End offset lookups to retry because a leader was not ready, as just after the creation of a topic.
    private let postponed: Lock<[@Sendable () -> Void]> = Lock([])
    /// The start offsets of each group's failed initialization, kept because a retry would find later end offsets.
    private let unstored: Lock<[String: (starts: Offsets, since: Instant)]> = Lock([:])

    /// How long start offsets are kept for a group that does not repeat its request.
    private static let keptMs: Int64 = 600_000
    /// How long a lookup is retried while a leader is not ready; the group's other partitions wait meanwhile.
    private static let leaderRetryMs: Int64 = 500
    /// Stands for the start of a child whose parent's coordinator has not answered.
    private static let unknownStart: Int64 = -1

    init(_ core: BrokerCore, states: ShareStateClient) {
        self.core = core
        self.states = states
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask { [postponed] _ in
                for ask in postponed.withLock({ exchange(&$0, with: []) }) { ask() }
            },
            PeriodicTask(everyMs: 60_000) { [unstored] round in
                unstored.withLock { all in
                    all = all.filter { round.now.milliseconds(since: $1.since) < Self.keptMs }
                }
            },
        ]
    }

    /// Finds the start offsets of a plan's partitions; `then` is called once, on any thread.
    func find(
        for plan: ShareStatePlan, of groupID: String, then: @escaping Completion
    ) {
        let keys: [SharePartitionKey] = plan.added.keys(of: groupID)
        guard !keys.isEmpty else { return find(for: plan, of: groupID, besides: [:], then: then) }
        let starts = ResponseCollector<Int64>(count: keys.count) { [weak self] starts in
            let added: Offsets = Offsets(
                uniqueKeysWithValues: zip(keys, starts).filter { $1 != Self.unknownStart })
            self?.find(for: plan, of: groupID, besides: added) {
                then($0, $1 && added.count == keys.count)
            }
        }
        for (place, key) in keys.enumerated() {
            guard let origin = core.image.topics[key.topicID]?.scaling?.origin(of: key.partition)
            else {
                starts.give(0, at: place)
                continue
            }
            let parent: SharePartitionKey = SharePartitionKey(
                groupID: groupID, topicID: key.topicID, partition: origin.parent)
            states.ask(ShareStateCall(.summarize, parent)) { summary in
                let start: Int64 = max(0, min(summary.state.startOffset, origin.copiedEnd))
                starts.give(summary.code == .none ? start : Self.unknownStart, at: place)
            }
        }
    }

    /// The ends are asked for before the barrier too, since the group must get the records that come while it waits.
    private func find(
        for plan: ShareStatePlan, of groupID: String, besides added: Offsets,
        then: @escaping Completion
    ) {
        let kept: Offsets = unstored.withLock { $0.removeValue(forKey: groupID) }?.starts ?? [:]
        let seemedLatest: Bool = beginsAtEnd(groupID)
        let decide: @Sendable (Offsets) -> Void = { [weak self] early in
            self?.core.catchUpMetadataUnlessLost { [weak self] isCurrent in
                guard let self, isCurrent else { return then(early, false) }
                guard beginsAtEnd(groupID) else { return then(added, true) }
                guard !seemedLatest else { return then(early, true) }
                findEnds(for: plan, of: groupID, besides: added, kept: kept) { then($0, true) }
            }
        }
        guard seemedLatest else { return decide(added) }
        findEnds(for: plan, of: groupID, besides: added, kept: kept, then: decide)
    }

    private func beginsAtEnd(_ groupID: String) -> Bool {
        ShareGroupSettings(of: groupID, in: core.image, core.configuration).offsetReset
            == .latest
    }

    private func findEnds(
        for plan: ShareStatePlan, of groupID: String, besides added: Offsets, kept: Offsets,
        then: @escaping @Sendable (Offsets) -> Void
    ) {
        let keys = plan.partitions.subtracting(plan.added).keys(of: groupID)
        var known: Offsets = added
        for key in keys { known[key] = kept[key] }
        addEnds(
            of: keys.filter { known[$0] == nil }, at: plan.subscribedMs, to: known,
            until: core.clock().advanced(byMilliseconds: Self.leaderRetryMs), then: then)
    }

    /// Saves start offsets for the group's next plan, replacing any that were saved before.
    func keep(_ starts: Offsets, of groupID: String) {
        let now: Instant = core.clock()
        unstored.withLock { $0[groupID] = starts.isEmpty ? nil : (starts, now) }
    }

    private func addEnds(
        of keys: [SharePartitionKey], at timesMs: [Uuid: Int64], to known: Offsets,
        until deadline: Instant,
        then: @escaping @Sendable (Offsets) -> Void
    ) {
        let timeoutMs = core.configuration.shares.writeTimeoutMs
        PartitionEnds(core, countsUnsynced: false, timeoutMs: timeoutMs, timesMs: timesMs).ask(
            for: keys
        ) {
            [weak self] ends in
            let found = known.merging(ends) { first, _ in first }
            let rest = keys.filter { ends[$0] == nil }
            guard let self, let first = rest.first else { return then(found) }
            guard self.core.clock() < deadline else {
                let topic = self.core.image.topics[first.topicID]?.name ?? "\(first.topicID)"
                self.core.brokerLog.log.warning(
                    "a share group begins at its first fetch, because the leader has not told the end of a partition",
                    ["group": first.groupID, "partition": "\(topic)-\(first.partition)"])
                return then(found)
            }
            let again: @Sendable () -> Void = { [weak self] in
                self?.addEnds(of: rest, at: timesMs, to: found, until: deadline, then: then)
            }
            self.postponed.withLock { $0.append(again) }
            self.core.signal.hasten()
        }
    }

    /// Initializes the state of each partition, and stores its start offset unless it has one.
    ///
    /// `then` gets the responses in the order of `keys`. The start offset is a separate write, because a delayed
    /// duplicate of an initialization that carried it would erase the group's progress.
    func store(
        _ starts: Offsets, of keys: [SharePartitionKey], stateEpoch: Int32, coordinatorEpoch: Int32,
        then: @escaping @Sendable ([ShareStateAnswer]) -> Void
    ) {
        let gathering = ResponseCollector<ShareStateAnswer>(count: keys.count, then: then)
        for (place, key) in keys.enumerated() {
            let call = ShareStateCall(
                .initialize, key, coordinatorEpoch: coordinatorEpoch,
                state: ShareState(stateEpoch: stateEpoch))
            states.ask(call) { [weak self] answer in
                guard answer.code == .none, let start = starts[key], let self else {
                    return gathering.give(answer, at: place)
                }
                let state = ShareState(
                    stateEpoch: stateEpoch, startOffset: start, deliveryCompleteCount: 0)
                self.write(state, of: key) { gathering.give($0, at: place) }
            }
        }
    }

    /// Writes the state unless a start offset is stored already, because a later offset would skip records.
    private func write(
        _ state: ShareState, of key: SharePartitionKey,
        then: @escaping @Sendable (ShareStateAnswer) -> Void
    ) {
        states.ask(ShareStateCall(.summarize, key)) { [weak self] summary in
            guard summary.code == .none, summary.state.startOffset < 0, let self else {
                return then(summary)
            }
            let partition = self.core.image.topics[key.topicID]?.anyPartition(key.partition)
            let epoch: Int32 = partition?.leaderEpoch.rawValue ?? 0
            self.states.ask(
                ShareStateCall(.write, key, leaderEpoch: epoch, state: state), then: then)
        }
    }
}
