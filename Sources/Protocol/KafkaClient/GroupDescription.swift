import KafkaMessages

/// The description of a group of any type.
package struct GroupDescription: Sendable {
    package let id: String
    /// `classic`, `consumer`, `share` or `streams`.
    package let type: String
    package let state: String
    package let protocolType: String
    /// The name of the assignor; empty while none is chosen.
    package let assignor: String
    /// The group epoch; classic groups do not report one.
    package let epoch: Int32?
    package let coordinator: Int32
    package let members: [Member]

    /// One consumer of the group.
    package struct Member: Sendable {
        package let id: String
        /// The name of a static member (KIP-345).
        package let instanceID: String?
        package let clientID: String
        package let host: String
        package let epoch: Int32?
        /// The type of group whose protocol it speaks.
        package let type: String
        package let assignment: [GroupPartitions]
        /// The topics that it has subscribed to by name; a classic member of librdkafka tells only of those that exist.
        package var subscription: [String] = []
        /// Nil outside a streams group.
        package var tasks: Tasks?
    }

    /// The tasks of a member of a streams group, named as in Kafka Streams: `0_3` is partition 3 of subtopology 0.
    package struct Tasks: Sendable {
        /// The instance of the application whose thread the member is.
        package let process: String
        package var active: [String] = []
        package var standby: [String] = []
        package var warmup: [String] = []
    }

    package var isShare: Bool { type == "share" }

    /// Whether its offsets may be changed from outside.
    package var isEmpty: Bool { members.isEmpty && (state == "Empty" || state == "Dead") }
}

/// Why a group has begun a rebalance.
package struct GroupRebalance: Sendable {
    /// In milliseconds since 1970.
    package let timeMs: Int64
    /// A name for programs, such as `session-expired`.
    package let cause: String
    /// The cause in words.
    package let explanation: String
    /// The member that has caused it; nil, like its other names, if none has.
    package let memberID: String?
    package let instanceID: String?
    package let clientID: String?
    package let host: String?
    /// What the member's client gave as its reason (KIP-800).
    package let reason: String?

    init(_ row: DescribeGroupsResponse.Groups.Rebalances) {
        timeMs = row.timeMs
        cause = row.cause
        explanation = row.explanation
        memberID = row.memberId
        instanceID = row.instanceId
        clientID = row.clientId
        host = row.clientHost.map(GroupDescription.host)
        reason = row.reason
    }
}

/// Partitions of one topic.
package struct GroupPartitions: Equatable, Sendable {
    package let topic: String
    package let partitions: [Int32]

    package init(topic: String, partitions: [Int32]) {
        self.topic = topic
        self.partitions = partitions.sorted()
    }
}

extension GroupDescription {
    /// A classic group, as DescribeGroups tells of it.
    init(classic group: DescribeGroupsResponse.Groups, coordinator: Int32) {
        id = group.groupId
        type = "classic"
        state = group.groupState
        protocolType = group.protocolType
        assignor = group.protocolData
        epoch = nil
        self.coordinator = coordinator
        let isOfConsumers = group.protocolType == "consumer"
        members = group.members.map { member in
            Member(
                id: member.memberId, instanceID: member.groupInstanceId,
                clientID: member.clientId, host: Self.host(member.clientHost), epoch: nil,
                type: "classic",
                assignment: isOfConsumers ? Self.partitions(member.memberAssignment) : [],
                subscription: isOfConsumers
                    ? ConsumerProtocolSubscription(versioned: member.memberMetadata)?.topics ?? []
                    : [])
        }
    }

    /// A group of KIP-848, as ConsumerGroupDescribe tells of it.
    init(consumer group: ConsumerGroupDescribeResponse.Groups, coordinator: Int32) {
        id = group.groupId
        type = "consumer"
        state = group.groupState
        protocolType = "consumer"
        assignor = group.assignorName
        epoch = group.groupEpoch
        self.coordinator = coordinator
        members = group.members.map { member in
            Member(
                id: member.memberId, instanceID: member.instanceId, clientID: member.clientId,
                host: Self.host(member.clientHost), epoch: member.memberEpoch,
                type: member.memberType == 0 ? "classic" : "consumer",
                assignment: member.assignment.topicPartitions.map { topic in
                    GroupPartitions(topic: topic.topicName, partitions: topic.partitions)
                }, subscription: member.subscribedTopicNames)
        }
    }

    /// A share group (KIP-932).
    init(share group: ShareGroupDescribeResponse.Groups, coordinator: Int32) {
        let members = group.members.map { member in
            Member(
                id: member.memberId, instanceID: nil, clientID: member.clientId,
                host: Self.host(member.clientHost), epoch: member.memberEpoch, type: "share",
                assignment: member.assignment.topicPartitions.map {
                    GroupPartitions(topic: $0.topicName, partitions: $0.partitions)
                }, subscription: member.subscribedTopicNames)
        }
        self.init(
            id: group.groupId, type: "share", state: group.groupState, protocolType: "share",
            assignor: group.assignorName, epoch: group.groupEpoch, coordinator: coordinator,
            members: members)
    }

    /// A streams group (KIP-1071); a member has the partitions that its active tasks read.
    init(streams group: StreamsGroupDescribeResponse.Groups, coordinator: Int32) {
        func names(_ subtopology: String, _ partitions: [Int32]) -> [String] {
            partitions.sorted().map { "\(subtopology)_\($0)" }
        }
        let members = group.members.map { member in
            var tasks = Tasks(process: member.processId)
            var assignment: [GroupPartitions] = []
            for task in member.assignment.activeTasks {
                tasks.active += names(task.subtopologyId, task.partitions)
                for part in group.topology?.subtopologies ?? []
                where part.subtopologyId == task.subtopologyId {
                    for topic in part.sourceTopics + part.repartitionSourceTopics.map(\.name) {
                        assignment.append(
                            GroupPartitions(topic: topic, partitions: task.partitions))
                    }
                }
            }
            for task in member.assignment.standbyTasks {
                tasks.standby += names(task.subtopologyId, task.partitions)
            }
            for task in member.assignment.warmupTasks {
                tasks.warmup += names(task.subtopologyId, task.partitions)
            }
            return Member(
                id: member.memberId, instanceID: member.instanceId, clientID: member.clientId,
                host: Self.host(member.clientHost), epoch: member.memberEpoch,
                type: member.isClassic ? "classic" : "streams", assignment: assignment, tasks: tasks
            )
        }
        self.init(
            id: group.groupId, type: "streams", state: group.groupState, protocolType: "streams",
            assignor: group.assignorName ?? "", epoch: group.groupEpoch, coordinator: coordinator,
            members: members)
    }

    /// Brokers write `/` before an address.
    fileprivate static func host(_ text: String) -> String {
        text.hasPrefix("/") ? String(text.dropFirst()) : text
    }

    /// Decodes the assignment of a member of a classic group; the result is empty if it cannot be read.
    private static func partitions(_ assignment: [UInt8]) -> [GroupPartitions] {
        let told = ConsumerProtocolAssignment(versioned: assignment)
        return (told?.assignedPartitions ?? []).map { topic in
            GroupPartitions(topic: topic.topic, partitions: topic.partitions)
        }
    }
}
