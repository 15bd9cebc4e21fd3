import ClusterCoordination
package import ClusterGroups
import ClusterMetadata
package import ClusterShares
import Configuration
package import KafkaProtocol
import Syscalls

/// Makes the share coordinators initialize and delete the state of this broker's share groups.
///
/// The intent is written to the group's log before the request, and the result after it. So the group's next
/// coordinator knows of all state that may exist.
package final class ShareGroupDriver: Sendable {
    /// Why the group has refused, or the answer for each partition that was concerned.
    package typealias Results = Result<[SharePartitionKey: ShareStateAnswer], GroupError>

    private let core: BrokerCore
    private let groups: GroupDriver
    private let commits: CommitWaits
    private let states: ShareStateClient
    /// Commands whose groups were busy, and deletions that found no coordinator.
    private let postponed: Lock<[@Sendable () -> Void]> = Lock([])
    private let audit: ShareStateAudit
    private let starts: ShareStartOffsets

    init(_ core: BrokerCore, groups: GroupDriver, commits: CommitWaits, states: ShareStateClient) {
        self.core = core
        self.groups = groups
        self.commits = commits
        self.states = states
        audit = ShareStateAudit(core, states: states)
        starts = ShareStartOffsets(core, states: states)
    }

    /// How long a request should wait for a command.
    package var timeoutMs: Int64 { 4 * core.configuration.shares.writeTimeoutMs }

    var tasks: [PeriodicTask] {
        audit.tasks + starts.tasks + [
            PeriodicTask { [postponed] _ in
                for run in postponed.withLock({ exchange(&$0, with: []) }) { run() }
            },
            PeriodicTask { [self] round in followTopics(wallTime: round.wallTime) },
            PeriodicTask(everyMs: timeoutMs) { [self] _ in finishDeletions() },
        ]
    }

    /// Deletes the state that failed deletions have left, so that no group keeps a part of its positions.
    private func finishDeletions() {
        guard core.isServing, core.image.topics[TopicName.shareGroupState] != nil else { return }
        for partition in core.groups.all(in: core.image) {
            for (id, topics) in partition.unfinishedShareDeletions.sorted(by: { $0.key < $1.key }) {
                run(.delete(topics), of: id, in: partition, attempts: 0) { _ in }
            }
        }
    }

    /// Initializes new partitions without waiting for a heartbeat, so that the lag of an idle group counts them.
    private func followTopics(wallTime: Timestamp) {
        guard core.isServing, core.image.hasShareGroups else { return }
        let image: MetadataImage = core.image
        let topics: TopicDirectory = groups.topicDirectory(of: image)
        for partition in core.groups.all(in: image) {
            for each in partition.planMissingShareState(topics: topics, wallTime: wallTime) {
                initialize(each.plan, after: each.goal, of: each.groupID, in: partition)
            }
        }
    }

    /// Carries out a group's own order of missing state, when its log is committed up to an offset.
    package func initialize(
        _ plan: ShareStatePlan, after offset: Offset, of groupID: String,
        in partition: OffsetsPartition
    ) {
        let keys = plan.partitions.keys(of: groupID)
        let coordinatorEpoch = coordinatorEpoch(of: partition)
        starts.find(for: plan, of: groupID) { [weak self] offsets, isCertain in
            let complete: @Sendable ([ShareStateAnswer]) -> Void = { [weak self] answers in
                if answers.contains(where: \.isFailure) { self?.starts.keep(offsets, of: groupID) }
                self?.complete(
                    plan, Dictionary(uniqueKeysWithValues: zip(keys, answers)), groupID, partition
                ) { _ in }
            }
            guard isCertain else {
                return complete(keys.map { _ in .init(.coordinatorNotAvailable) })
            }
            self?.commits.after(partition.goal(offset)) { [weak self] isCommitted in
                guard isCommitted else {
                    return complete(keys.map { _ in .init(.coordinatorNotAvailable) })
                }
                self?.starts.store(
                    offsets, of: keys, stateEpoch: plan.stateEpoch ?? 0,
                    coordinatorEpoch: coordinatorEpoch, then: complete)
            }
        }
    }

    /// Runs a command; `then` is called once, on any thread, when its effects are committed.
    package func run(
        _ command: ShareGroupCommand, of groupID: String, in partition: OffsetsPartition,
        startOffsets: [SharePartitionKey: Int64] = [:], attempts: Int = 10,
        then: @escaping @Sendable (Results) -> Void
    ) {
        guard core.image.hasShareGroups else { return then(.failure(.unsupportedVersion)) }
        do throws(GroupError) {
            let step = try partition.plan(
                command, of: groupID, topics: topics, wallTime: core.wallTime)
            if let plan = step.value {
                return carryOut(
                    plan, after: step.goal, of: groupID, in: partition, startOffsets: startOffsets,
                    then: then)
            }
            guard attempts > 0 else { throw .loading }
            let again: @Sendable () -> Void = { [weak self] in
                self?.run(
                    command, of: groupID, in: partition, startOffsets: startOffsets,
                    attempts: attempts - 1, then: then)
            }
            postponed.withLock { $0.append(again) }
        } catch {
            then(.failure(error))
        }
    }

    /// Carries out the order of a command when the group's log is committed up to an offset.
    private func carryOut(
        _ plan: ShareStatePlan, after offset: Offset, of groupID: String,
        in partition: OffsetsPartition,
        startOffsets: [SharePartitionKey: Int64], then: @escaping @Sendable (Results) -> Void
    ) {
        // A group that is deleted begins anew.
        if plan.stateEpoch == nil { starts.keep([:], of: groupID) }
        let keys = plan.partitions.keys(of: groupID)
        guard !keys.isEmpty else { return tell([:], after: offset, in: partition, then) }
        let calls = keys.map { key in
            let state = ShareState(
                stateEpoch: plan.stateEpoch ?? 0, startOffset: startOffsets[key] ?? -1)
            return ShareStateCall(
                plan.stateEpoch == nil ? .delete : .initialize, key,
                coordinatorEpoch: coordinatorEpoch(of: partition), state: state)
        }
        let complete: @Sendable ([ShareStateAnswer]) -> Void = { [weak self] answers in
            self?.complete(
                plan, Dictionary(uniqueKeysWithValues: zip(keys, answers)), groupID, partition,
                then)
        }
        guard plan.stateEpoch != nil else {
            let deadline = core.clock().advanced(
                byMilliseconds: core.configuration.shares.writeTimeoutMs)
            return delete(calls, of: groupID, in: partition, until: deadline, then: complete)
        }
        commits.after(partition.goal(offset)) { [weak self] isCommitted in
            guard isCommitted else {
                return complete(keys.map { _ in .init(.coordinatorNotAvailable) })
            }
            self?.states.ask(all: calls, then: complete)
        }
    }

    /// Has the share coordinators delete state, and repeats that while one is away.
    ///
    /// Apache Kafka ignores the coordinator's epoch, and would remove what the group's next
    /// coordinator has stored. So each attempt follows a commit in the group's log, which a deposed coordinator does
    /// not get.
    private func delete(
        _ calls: [ShareStateCall], of groupID: String, in partition: OffsetsPartition,
        until deadline: Instant, then: @escaping @Sendable ([ShareStateAnswer]) -> Void
    ) {
        let refusals = calls.map { _ in ShareStateAnswer(.coordinatorNotAvailable) }
        guard let offset = try? partition.restate(groupID, topics: topics, wallTime: core.wallTime)
        else { return then(refusals) }
        let again: @Sendable () -> Void = { [weak self] in
            self?.delete(calls, of: groupID, in: partition, until: deadline, then: then)
        }
        let take: @Sendable ([ShareStateAnswer]) -> Void = { [weak self] answers in
            guard let self, self.core.clock() < deadline,
                answers.contains(where: { $0.code == .coordinatorNotAvailable })
            else { return then(answers) }
            self.postponed.withLock { $0.append(again) }
        }
        commits.after(partition.goal(offset)) { [weak self] isCommitted in
            guard isCommitted else { return then(refusals) }
            self?.states.ask(all: calls, then: take)
        }
    }

    private func complete(
        _ plan: ShareStatePlan, _ answers: [SharePartitionKey: ShareStateAnswer],
        _ groupID: String,
        _ partition: OffsetsPartition, _ then: @escaping @Sendable (Results) -> Void
    ) {
        if plan.stateEpoch != nil {
            audit.note(answers.values.first { $0.isFailure }, of: groupID)
        }
        var done = PartitionSet()
        for (key, answer) in answers where !answer.isFailure {
            done.insert(key.partition, of: key.topicID)
        }
        do throws(GroupError) {
            let offset = try partition.complete(
                plan, for: done, of: groupID, topics: topics, wallTime: core.wallTime)
            tell(answers, after: offset, in: partition, then)
        } catch {
            then(.failure(error))
        }
    }

    private func tell(
        _ answers: [SharePartitionKey: ShareStateAnswer], after offset: Offset,
        in partition: OffsetsPartition,
        _ then: @escaping @Sendable (Results) -> Void
    ) {
        commits.after(partition.goal(offset)) {
            then($0 ? .success(answers) : .failure(.notAvailable))
        }
    }

    /// Returns the epoch that fences this coordinator's calls, or -1 while the cluster may have nodes of Apache Kafka.
    private func coordinatorEpoch(of partition: OffsetsPartition) -> Int32 {
        core.image.usesOwnRecords ? partition.epoch.rawValue : -1
    }

    private var topics: TopicDirectory { groups.topicDirectory(of: core.image) }
}

extension ShareStateAnswer {
    /// State with a higher epoch is there already, and serves the group as well.
    fileprivate var isFailure: Bool { code != .none && code != .fencedStateEpoch }
}

extension PartitionSet {
    /// The partitions as a group consumes them, in order.
    package func keys(of groupID: String) -> [SharePartitionKey] {
        sorted.flatMap { id, indexes in
            indexes.map { SharePartitionKey(groupID: groupID, topicID: id, partition: $0) }
        }
    }
}
