package import Bytes
import KafkaMessages
package import Syscalls

/// Converts a running group between the classic and the consumer protocol (KIP-848, online migration).
///
/// Members keep their ids and partitions, so an application can switch protocols with a rolling restart.
extension ConsumerGroup {
    /// How a group of which only classic members are left becomes a classic one.
    enum Downgrade {
        case rebalancing
        /// A static member has come back to a stable group, and leads it from then on.
        case keepingAssignment(leaderID: String)
    }

    /// Upgrades a classic group: its generation becomes the epoch, and its members keep their partitions.
    ///
    /// ``takeRecords()`` then returns the records of the whole group. It throws if a member does not use the consumer
    /// protocol's format, or its assignment has user data of a custom assignor, which the broker cannot produce.
    package init(
        upgrading group: ClassicGroup, settings: Settings, topics: TopicDirectory, now: Instant
    ) throws(GroupError) {
        guard group.protocolType == ConsumerProtocol.type else {
            throw .noUpgrade(
                of: group.id, because: "the group does not use the consumer embedded protocol")
        }
        guard group.members.count <= settings.maxSize else {
            throw .noUpgrade(
                of: group.id, because: "the group size exceeds the consumer group maximum size")
        }
        self.init(id: group.id, settings: settings)
        epoch = group.generation
        assignmentEpoch = group.generation
        for old in group.members {
            let member: Member = try Member(old, of: group, topics)
            members.append(member)
            targets[member.id] = member.assigned
            own(member)
            subscribe(member)
            touch(members.count - 1, now)
            records += [
                .member(member.id, member), .target(member.id, member.assigned),
                .assignment(member.id, member),
            ]
        }
        followMembers()
        _ = refreshSubscriptions(topics)
        records += [.epoch(epoch, subscriptionHash: subscriptionHash), .assignmentEpoch(epoch)]
    }

    /// Whether only classic members are left, and the settings allow a downgrade.
    var mayDowngrade: Bool {
        settings.allowsDowngrade && !members.isEmpty && members.allSatisfy { $0.classic != nil }
    }

    /// Returns the group as a classic group: its epoch becomes the generation.
    ///
    /// All members must rejoin, unless the assignment stays as it is.
    package func downgraded(
        settings: ClassicGroup.Settings, topicName: (Uuid) -> String?, now: Instant,
        wallTime: Timestamp
    ) -> ClassicGroup {
        var group = ClassicGroup(id: id, settings: settings)
        group.generation = epoch
        group.protocolType = ConsumerProtocol.type
        group.stateTimestamp = wallTime
        group.members = members.compactMap { member in
            guard let classic = member.classic else { return nil }
            var kept = ClassicGroup.Member(
                id: member.id, instanceID: member.instanceID, clientID: member.clientID,
                clientHost: member.clientHost, sessionTimeoutMs: Int64(classic.sessionTimeoutMs),
                rebalanceTimeoutMs: Int64(member.rebalanceTimeoutMs),
                protocols: classic.protocols.map { ($0.name, $0.metadata) },
                deadline: now.advanced(byMilliseconds: Int64(classic.sessionTimeoutMs)))
            kept.isNew = false
            kept.assignment = assignmentBytes(of: member, topicName)
            return kept
        }
        group.protocolName = group.selectedProtocol()
        group.state = .stable
        group.effects.mustPersist = true
        if case .keepingAssignment(let leaderID)? = downgrade {
            group.leaderID = leaderID
        } else {
            group.rebalanceOrComplete(because: RebalanceCause(.protocolChanged), now, wallTime)
        }
        return group
    }

    /// The tombstones of everything that was written of the group.
    package var tombstones: [ConsumerGroupRecord] {
        let ofMembers = members.flatMap { member -> [ConsumerGroupRecord] in
            [.assignment(member.id, nil), .target(member.id, nil), .member(member.id, nil)]
        }
        let ofExpressions = matches.keys.sorted().map {
            ConsumerGroupRecord.regularExpression($0, nil)
        }
        return ofMembers + ofExpressions + [
            .assignmentEpoch(nil), .epoch(nil, subscriptionHash: 0),
        ]
    }
}

extension ConsumerGroup.Member {
    /// A member of a classic group, as it was.
    fileprivate init(_ old: ClassicGroup.Member, of group: ClassicGroup, _ topics: TopicDirectory)
        throws(GroupError)
    {
        let malformed: GroupError = .noUpgrade(
            of: group.id, because: "the embedded consumer protocol is malformed")
        let metadata = old.metadata(for: group.protocolName)
        guard let subscription = ConsumerProtocol.subscription(metadata) else { throw malformed }
        var assigned = PartitionSet()
        if !old.assignment.isEmpty {
            guard let share = ConsumerProtocol.assignment(old.assignment) else { throw malformed }
            guard share.userData?.isEmpty ?? true || group.isSticky else {
                throw .noUpgrade(
                    of: group.id,
                    because:
                        "an unsupported custom assignor is in use. Please refer to the documentation or switch to "
                        + "a default assignor before re-attempting the upgrade")
            }
            assigned = PartitionSet(
                share.assignedPartitions.compactMap { topic in
                    topics.topic(topic.topic).map { ($0.id, topic.partitions) }
                })
        }
        self.init(id: old.id, instanceID: old.instanceID)
        rackID = subscription.rackId
        clientID = old.clientID
        clientHost = old.clientHost
        rebalanceTimeoutMs = Int32(clamping: old.rebalanceTimeoutMs)
        subscribe(to: Set(subscription.topics))
        classic = Classic(
            sessionTimeoutMs: Int32(clamping: old.sessionTimeoutMs),
            protocols: old.protocols.map { .init(name: $0.name, metadata: $0.metadata) })
        epoch = group.generation
        previousEpoch = group.generation
        self.assigned = assigned
        assignmentEpochs = AssignmentEpochs(of: assigned, since: group.generation)
    }
}

extension ClassicGroup {
    /// Whether the assignor's user data only lists previous ownership, which the broker knows and can safely drop.
    ///
    /// librdkafka includes such data in the assignments from the second rebalance on.
    fileprivate var isSticky: Bool {
        protocolName == "sticky" || protocolName == "cooperative-sticky"
    }
}
