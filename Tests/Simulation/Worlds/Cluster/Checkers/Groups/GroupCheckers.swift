internal import ClusterBroker
import ClusterGroups
internal import ClusterMetadata
internal import KafkaProtocol
internal import SimulationCore
internal import Syscalls

/// GR1: what must hold for the members of groups, and for the offsets that they commit.
///
/// It reports to the checkers of records, whose breaches the world throws.
final class GroupCheckers: Sendable {
    /// The session timeout of all members, and the rebalance timeout of classic ones.
    static let timeoutMs: Int64 = 6_000
    /// So long after a request that was answered no coordinator forgets a member, whatever its clock says.
    private static let safeTime: Int64 = 5_000_000

    private let reports: RecordCheckers
    private let state = Lock(State())

    private struct State {
        /// The owner of each partition in each generation or member epoch.
        var owners: [Share: String] = [:]
        var members: [String: Member] = [:]
        /// When the first node knew of each coordinator, by leader epoch.
        var coordinators: [LeaderEpoch: Int64] = [:]
        var offsets: [Source: Committed] = [:]

        /// Whether a coordinator cannot have given a member up.
        ///
        /// One that began after the member was confirmed gives it the full session time. What an older one has
        /// confirmed meanwhile does not count.
        func isSafe(_ name: String, at epoch: LeaderEpoch, _ now: Int64) -> Bool {
            guard let member = members[name], member.confirmedAt > now - safeTime else {
                return false
            }
            return epoch == member.coordinator
                || epoch > member.coordinator && coordinators[epoch] ?? .min > member.confirmedAt
        }
    }

    private struct Share: Hashable {
        let group: String
        let epoch: Int32
        let partition: Int32
    }

    private struct Source: Hashable, CustomStringConvertible {
        let group: String
        let partition: Int32

        var description: String { "\(group) in partition \(partition)" }
    }

    private struct Committed {
        var offset: Int64
        var coordinator: LeaderEpoch
    }

    private struct Member {
        var group = ""
        var owned: Set<Int32> = []
        /// When the last request was sent by which a coordinator knows the member, and which one that was.
        var confirmedAt = Int64.min
        var coordinator = LeaderEpoch.none
    }

    init(reportingTo reports: RecordCheckers) {
        self.reports = reports
    }

    private func check(_ body: (inout State) throws(Breach) -> Void) {
        do throws(Breach) {
            try state.withLock { state throws(Breach) in try body(&state) }
        } catch {
            reports.report(error.statement, error.details)
        }
    }

    /// Notes which coordinator a node knows of.
    func note(_ image: MetadataImage, at now: Int64) {
        let partition = image.topics[TopicName.consumerOffsets]?.partition(0)
        guard let epoch = partition?.leaderEpoch else { return }
        state.withLock { state in
            if state.coordinators[epoch] == nil { state.coordinators[epoch] = now }
        }
    }

    // MARK: Members

    /// A member has ended; it may still be known for a while.
    func ended(_ member: String) {
        state.withLock { $0.members[member] = nil }
    }

    /// A coordinator answers a member; it knows each member that lives.
    func answered(
        _ answer: GroupAnswer, to call: GroupCall, of name: String, sentAt: Int64,
        by life: SimulatedProcess
    ) {
        let epoch = life.coordinatorEpoch
        // As in Kafka, a coordinator that is loading accepts every heartbeat without knowing the member.
        if case (.done, .heartbeat) = (answer, call),
            (try? life.broker.groups.partition(at: 0)?.list()) == nil
        {
            return
        }
        check { state throws(Breach) in
            guard answer.confirmsMember(after: call) else {
                guard case .refused(.unknownMemberId) = answer else { return }
                return try hold(
                    "GR1", !state.isSafe(name, at: epoch, life.stage.now),
                    "node \(life.node + 1) has forgotten \(name), which lives")
            }
            state.members[name, default: Member()].confirmedAt = sentAt
            state.members[name, default: Member()].coordinator = epoch
        }
    }

    /// A member has got partitions from the coordinator of that leader epoch.
    ///
    /// No other has them in the same generation or member epoch, and none that lives has them at all.
    func holds(
        _ partitions: Set<Int32>, by name: String, in group: String, epoch: Int32,
        from coordinator: LeaderEpoch, now: Int64
    ) {
        check { state throws(Breach) in
            state.members[name, default: Member()].owned = partitions
            state.members[name, default: Member()].group = group
            for partition in partitions.sorted() {
                let share = Share(group: group, epoch: epoch, partition: partition)
                let owner = state.owners[share] ?? name
                try hold(
                    "GR1", owner == name,
                    "\(owner) and \(name) have partition \(partition) of \(group) in epoch \(epoch)"
                )
                state.owners[share] = name
                for (other, member) in state.members.sorted(by: { $0.key < $1.key })
                where other != name && member.group == group {
                    try hold(
                        "GR1",
                        !member.owned.contains(partition)
                            || !state.isSafe(other, at: coordinator, now),
                        "\(name) gets partition \(partition) of \(group), which \(other) has")
                }
            }
        }
    }

    // MARK: Offsets

    /// A coordinator acknowledges an offset, or tells a member of one.
    func check(
        _ answer: GroupAnswer, to call: GroupCall, of group: String, by life: SimulatedProcess
    ) {
        let epoch = life.coordinatorEpoch
        switch (call, answer) {
        case (.commit(let partition, let offset, _), .done):
            check(offset, epoch, Source(group: group, partition: partition), isCommit: true)
        case (.fetchOffset(let partition), .offset(let offset)):
            check(offset ?? 0, epoch, Source(group: group, partition: partition), isCommit: false)
        default: break
        }
    }

    private func check(
        _ offset: Int64, _ epoch: LeaderEpoch, _ source: Source, isCommit: Bool
    ) {
        check { state throws(Breach) in
            let last = state.offsets[source]
            // A coordinator that is cut off does not know the newest offsets.
            guard let last, epoch >= last.coordinator else {
                if last == nil, isCommit {
                    state.offsets[source] = Committed(offset: offset, coordinator: epoch)
                }
                return
            }
            try hold(
                "GR1", offset >= last.offset,
                "the offset of \(source) was \(last.offset), and is \(offset)")
            if isCommit { state.offsets[source] = Committed(offset: offset, coordinator: epoch) }
        }
    }
}

extension SimulatedProcess {
    /// The leader epoch in which this broker coordinates groups, as far as it knows.
    fileprivate var coordinatorEpoch: LeaderEpoch {
        broker.image.topics[TopicName.consumerOffsets]?.partition(0)?.leaderEpoch ?? .none
    }
}
