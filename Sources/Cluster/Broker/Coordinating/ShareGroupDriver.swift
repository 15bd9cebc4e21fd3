import Telemetry
import ClusterAlerts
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
    /// Commands whose groups were busy.
    private let postponed: Lock<[@Sendable () -> Void]> = Lock([])
    private let nextWarning: Lock<Instant> = Lock(Instant(nanoseconds: .min))

    init(_ core: BrokerCore, groups: GroupDriver, commits: CommitWaits, states: ShareStateClient) {
        (self.core, self.groups, self.commits, self.states) = (core, groups, commits, states)
    }

    /// How long a request should wait for a command.
    package var timeoutMs: Int64 { 4 * core.configuration.shares.writeTimeoutMs }

    var tasks: [PeriodicTask] {
        [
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
        commits.after(partition.goal(offset)) { [weak self] isCommitted in
            guard isCommitted else {
                return complete(keys.map { _ in .init(.coordinatorNotAvailable) })
            }
            self?.states.ask(all: calls, then: complete)
        }
    }

    private func complete(
        _ order: ShareStateOrder, _ answers: [SharePartitionKey: ShareStateAnswer],
        _ groupID: String,
        _ partition: OffsetsPartition, _ then: @escaping @Sendable (Results) -> Void
    ) {
        if order.stateEpoch != nil { report(answers.values.first { $0.isFailure }, of: groupID) }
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

    /// Members only see that they get no partitions, so the operator is told why: once a minute at most.
    private func report(_ failure: ShareStateAnswer?, of groupID: String) {
        guard let failure else { return }
        let now = core.clock()
        let isDue = nextWarning.withLock { next in
            guard next <= now else { return false }
            next = now.advanced(byMilliseconds: 60_000)
            return true
        }
        guard isDue else { return }
        core.brokerLog.log.warning(
            "cannot initialize the state of a share group",
            ["group": groupID, "reason": failure.message ?? "\(failure.code)"])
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
