import Syscalls

/// A share group (KIP-932): several members may have the same partition, and none waits for another to let go.
///
/// A pure state machine. Members, sessions and epochs are those of a consumer group, so it keeps them in one.
///
/// Source: `ShareGroup` and `GroupMetadataManager` of Kafka 4.2.
package struct ShareGroup: Sendable {
    package internal(set) var roster: ConsumerGroup
    package internal(set) var partitions: SharedPartitions = SharedPartitions()
    /// Whether a ``ShareStatePlan`` is under way; there is one at a time, so that none overtakes another.
    var hasPlan: Bool = false
    /// Whether the last plan has failed for some partitions.
    var hasFailed: Bool = false
    /// Whether all that is subscribed to is initialized and in the targets.
    var isSettled: Bool = false

    /// What ListGroups tells as its type and its protocol type.
    static let type: String = "share"
    /// The heartbeat interval of a member that waits for a topic, or for further partitions.
    private static let shortIntervalMs: Int32 = 50
    /// The heartbeat interval of a member whose first partitions are being initialized; it has no work until then.
    private static let minIntervalMs: Int32 = 10

    init(id: String) {
        roster = ConsumerGroup(id: id, settings: .init())
    }

    /// The name of its state that ShareGroupDescribe and ListGroups tell.
    package var stateName: String { roster.members.isEmpty ? "Empty" : "Stable" }

    mutating func use(_ settings: ShareGroupSettings) {
        roster.settings.sessionTimeoutMs = settings.sessionTimeoutMs
        roster.settings.heartbeatIntervalMs = settings.heartbeatIntervalMs
        roster.settings.maxSize = settings.maxSize
    }

    /// Takes in a member that joins or stays, and gives it its target at once.
    mutating func heartbeat(
        _ request: ConsumerHeartbeat, topics: TopicDirectory, now: Instant
    ) throws(ConsumerGroupError) -> ConsumerHeartbeatAnswer {
        let count: Int = roster.members.count
        let place =
            request.epoch == 0
            ? try roster.join(request) : try roster.validated(request.memberID, instanceID: nil)
        let before = roster.members[place]
        guard [0, before.epoch, before.previousEpoch].contains(request.epoch) else {
            throw .fencedMemberEpoch
        }
        let hasNewSubscription = roster.takeIn(request, at: place)
        meetSubscribedTopics(topics, isYounger: false)
        roster.touch(place, now)
        let hasChanged: Bool = roster.refreshSubscriptions(topics)
        if hasNewSubscription {
            roster.rebalance(
                because: roster.members.count > count ? .joined : .subscriptionChanged, at: place)
        } else if hasChanged || !isSettled && hasUnassignedPartitions {
            roster.rebalance(because: hasChanged ? .topicsChanged : .partitionsReady, at: place)
        }
        if roster.assignmentEpoch < roster.epoch { computeTargets() }
        isSettled = true
        if before.epoch != roster.assignmentEpoch {
            var member = roster.members[place]
            member.previousEpoch = before.epoch
            member.epoch = roster.assignmentEpoch
            member.assigned = roster.targets[member.id] ?? PartitionSet()
            roster.members[place] = member
            roster.records.append(.assignment(member.id, member))
        }
        let assigned = roster.members[place].assigned
        // A member in its previous epoch has missed an answer.
        let isTold =
            request.topicNames != nil || request.epoch != before.epoch
            || assigned != before.assigned
        return ConsumerHeartbeatAnswer(
            memberID: before.id, epoch: roster.assignmentEpoch,
            heartbeatIntervalMs: roster.settings.heartbeatIntervalMs,
            assignment: isTold ? assigned : nil)
    }

    /// Shortens the heartbeat interval of a member that waits for partitions, since only a response can assign them.
    func hasten(_ answer: ConsumerHeartbeatAnswer) -> ConsumerHeartbeatAnswer {
        let isIdle = roster.targets[answer.memberID]?.isEmpty ?? true
        guard !hasFailed, hasPlan || isIdle else { return answer }
        var answer = answer
        answer.heartbeatIntervalMs = min(
            answer.heartbeatIntervalMs,
            hasPlan && isIdle ? Self.minIntervalMs : Self.shortIntervalMs)
        return answer
    }

    private var hasUnassignedPartitions: Bool {
        var assigned = PartitionSet()
        for target in roster.targets.values {
            for (id, indexes) in target.topics { assigned.insert(contentsOf: indexes, of: id) }
        }
        return partitions.initialized.topics.contains { id, indexes in
            roster.subscriptions.topicNames[partitions.names[id] ?? ""] != nil
                && assigned[id] != indexes
        }
    }

    private mutating func computeTargets() {
        let members = roster.members
        let previous = members.map { roster.targets[$0.id] ?? PartitionSet() }
        let assignment = SimpleAssignment(of: partitions.initialized, previous: previous) { id in
            let name = partitions.names[id] ?? ""
            return members.indices.filter { members[$0].topicNames.contains(name) }
        }
        roster.setTargets(assignment.targets)
    }
}
