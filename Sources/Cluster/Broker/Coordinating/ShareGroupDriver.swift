import Bytes
import ClusterCoordination
package import ClusterGroups
import ClusterMetadata
package import ClusterShares
import Configuration
package import KafkaProtocol
import Syscalls

/// Has the share coordinators initialize and delete the state of the share groups of this broker.
///
/// The group's log says what is meant before they are asked, and what was done afterwards. So the next coordinator of
/// the group knows all state that may exist.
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

    init(_ core: BrokerCore, groups: GroupDriver, commits: CommitWaits, states: ShareStateClient) {
        (self.core, self.groups, self.commits, self.states) = (core, groups, commits, states)
        audit = ShareStateAudit(core, states: states)
    }

    /// How long a request should wait for a command.
    package var timeoutMs: Int64 { 4 * core.configuration.shares.writeTimeoutMs }

    var tasks: [PeriodicTask] {
        audit.tasks + [
            PeriodicTask { [postponed] _ in
                for run in postponed.withLock({ exchange(&$0, with: []) }) { run() }
            }
        ]
    }

    /// Runs a command; `then` is called once, on any thread, when its effects are committed.
    package func run(
        _ command: ShareGroupCommand, of groupID: String, in partition: OffsetsPartition,
        startOffsets: [SharePartitionKey: Int64] = [:], attempts: Int = 10,
        then: @escaping @Sendable (Results) -> Void
    ) {
        guard core.image.hasShareGroups else { return then(.failure(.unsupportedVersion)) }
        do throws(GroupError) {
            let step = try partition.order(
                command, of: groupID, topics: topics, wallTime: core.wallTime)
            if let order = step.value {
                return carryOut(
                    order, after: step.goal, of: groupID, in: partition, startOffsets: startOffsets,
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

    /// Carries out an order when the group's log is committed up to an offset.
    package func carryOut(
        _ order: ShareStateOrder, after offset: Offset, of groupID: String,
        in partition: OffsetsPartition,
        startOffsets: [SharePartitionKey: Int64] = [:],
        then: @escaping @Sendable (Results) -> Void = { _ in }
    ) {
        let keys = order.partitions.keys(of: groupID)
        guard !keys.isEmpty else { return tell([:], after: offset, in: partition, then) }
        let calls = keys.map { key in
            let state = ShareState(
                stateEpoch: order.stateEpoch ?? 0, startOffset: startOffsets[key] ?? -1)
            return ShareStateCall(
                order.stateEpoch == nil ? .delete : .initialize, key, state: state)
        }
        let complete: @Sendable ([ShareStateAnswer]) -> Void = { [weak self] answers in
            self?.complete(
                order, Dictionary(uniqueKeysWithValues: zip(keys, answers)), groupID, partition,
                then)
        }
        guard order.stateEpoch != nil else {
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
    /// A deletion has no epoch, and would remove what the group's next coordinator has stored. So each attempt follows
    /// a commit in the group's log, which a deposed coordinator does not get.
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
        _ order: ShareStateOrder, _ answers: [SharePartitionKey: ShareStateAnswer],
        _ groupID: String,
        _ partition: OffsetsPartition, _ then: @escaping @Sendable (Results) -> Void
    ) {
        if order.stateEpoch != nil {
            audit.note(answers.values.first { $0.isFailure }, of: groupID)
        }
        var done = PartitionSet()
        for (key, answer) in answers where !answer.isFailure {
            done.insert(key.partition, of: key.topicID)
        }
        do throws(GroupError) {
            let offset = try partition.complete(
                order, for: done, of: groupID, topics: topics, wallTime: core.wallTime)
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

    private var topics: TopicDirectory { groups.topicDirectory(of: core.image) }
}

extension ShareStateAnswer {
    /// State with a higher epoch is there already, and serves the group as well.
    fileprivate var isFailure: Bool { code != .none && code != .fencedStateEpoch }
}

extension OffsetsPartition {
    fileprivate func goal(_ offset: Offset) -> CommitGoal {
        CommitGoal(offset, in: replica, epoch: epoch)
    }
}

extension PartitionSet {
    /// The partitions as a group consumes them, in order.
    package func keys(of groupID: String) -> [SharePartitionKey] {
        sorted.flatMap { id, indexes in
            indexes.map { SharePartitionKey(groupID: groupID, topicID: id, partition: $0) }
        }
    }
}
