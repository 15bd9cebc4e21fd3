import Bytes
import ClusterGroups
import Encoding
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A member of a consumer group, which shares the partitions of its topics with the other members.
///
/// It uses the classic protocol, which brokers of all versions support, with the assignor `range`, which all clients
/// offer. It has no thread of its own: heartbeats are sent from ``isCurrent()``.
final class GroupMember {
    private let client: KafkaClient
    private let group: String
    private(set) var membership = GroupMembership()
    /// The partitions that belong to this member.
    private(set) var assignment: [PartitionName] = []
    private var lastHeartbeat = Instant.now()

    private static let assignor = PartitionAssignor.range
    /// The session and rebalance timeout, which is ten heartbeats.
    private static let sessionMs: Int32 = 30_000
    /// The default of Kafka's `heartbeat.interval.ms`.
    private static let heartbeatMs: Int64 = 3000

    init(_ client: KafkaClient, group: String) {
        self.client = client
        self.group = group
    }

    /// Joins the group, or joins it again, and waits for the other members.
    func join(_ topics: [String]) throws {
        let wait = client.wait()
        while true {
            do throws(ClientError) {
                let joined = try ask(request(topics))
                assignment = try synchronize(joined)
                lastHeartbeat = .now()
                return
            } catch {
                switch error {
                case .refused(.unknownMemberId, _, _), .refused(.illegalGeneration, _, _):
                    membership = GroupMembership()
                // Other members are slow to join, or a new one has started another rebalance.
                case .refused(.rebalanceInProgress, _, _), .timedOut(_, .joinGroup): break
                case .refused(.inconsistentGroupProtocol, _, _):
                    guard let failure = otherKindOfGroup() else { throw error }
                    throw failure
                default: throw error
                }
            }
            try wait.check(
                for: "the other members of group \(group) to join",
                advice: "`\(commandLine("group describe", group))` shows them.")
        }
    }

    /// Why it cannot join a group that is not one of consumers; brokers refuse that as they refuse another assignor.
    private func otherKindOfGroup() -> Failure? {
        switch (try? client.describeGroup(group))?.type {
        case "share"?:
            Failure(
                "group \(group) is a share group",
                advice: "Read as its member with --share \(group) in the place of --group.")
        case "streams"?:
            Failure(
                "group \(group) is a streams group",
                advice: "Only its application can join it. Choose another name for --group.")
        default: nil
        }
    }

    /// Whether the assignment still holds; to be asked often, as it keeps the member alive.
    func isCurrent() throws(ClientError) -> Bool {
        guard membership.generation >= 0 else { return false }
        guard Instant.now().milliseconds(since: lastHeartbeat) >= Self.heartbeatMs else {
            return true
        }
        let request: HeartbeatRequest = .init(
            groupId: group, generationId: membership.generation, memberId: membership.id)
        lastHeartbeat = .now()
        return try holds { () throws(ClientError) in
            try client.withCoordinator(of: group) { broker throws(ClientError) in
                let answer = try client.ask(request, of: .broker(broker))
                try client.checkGroup(answer.errorCode, group, nil)
            }
        }
    }

    /// Commits offsets; false if the partitions belong to others by now.
    func commit(_ offsets: [PartitionName: Offset]) throws(ClientError) -> Bool {
        guard !offsets.isEmpty else { return true }
        return try holds { () throws(ClientError) in
            try client.commit(offsets, for: group, as: membership)
        }
    }

    /// Gives the partitions to the other members at once.
    func leave() throws(ClientError) {
        let member: LeaveGroupRequest.Members = .init(memberId: membership.id)
        let request: LeaveGroupRequest = .init(
            groupId: group, memberId: membership.id, members: [member])
        try client.withCoordinator(of: group) { broker throws(ClientError) in
            _ = try client.ask(request, of: .broker(broker))
        }
    }

    /// Whether `body` succeeds: it does not if the group has begun another generation.
    private func holds(_ body: () throws(ClientError) -> Void) throws(ClientError) -> Bool {
        do throws(ClientError) {
            try body()
            return true
        } catch {
            switch error {
            case .refused(.unknownMemberId, _, _), .refused(.illegalGeneration, _, _):
                membership = GroupMembership()
            case .refused(.rebalanceInProgress, _, _): break
            default: throw error
            }
            return false
        }
    }

    private func request(_ topics: [String]) -> JoinGroupRequest {
        let subscription: ConsumerProtocolSubscription = .init(topics: topics)
        var writer = ByteWriter()
        writer.writeVersioned(subscription, version: 0)
        let range: JoinGroupRequest.Protocols = .init(
            name: Self.assignor.rawValue, metadata: writer.intoBuffer().bytes.array)
        return JoinGroupRequest(
            groupId: group, sessionTimeoutMs: Self.sessionMs, rebalanceTimeoutMs: Self.sessionMs,
            protocolType: ConsumerProtocol.type, protocols: [range])
    }

    private func ask(_ request: JoinGroupRequest) throws(ClientError) -> JoinGroupResponse {
        var request = request
        return try client.withCoordinator(of: group) { broker throws(ClientError) in
            request.memberId = membership.id
            var answer = try client.ask(request, of: .broker(broker))
            if ErrorCode(rawValue: answer.errorCode) == .memberIdRequired {
                membership.id = answer.memberId
                request.memberId = answer.memberId
                answer = try client.ask(request, of: .broker(broker))
            }
            try client.checkGroup(answer.errorCode, group, nil)
            membership.id = answer.memberId
            membership.generation = answer.generationId
            return answer
        }
    }

    /// Sends SyncGroup and returns this member's partitions; the group's leader also computes the assignment.
    private func synchronize(_ joined: JoinGroupResponse) throws(ClientError) -> [PartitionName] {
        var request: SyncGroupRequest = .init(
            groupId: group, generationId: joined.generationId, memberId: joined.memberId,
            protocolType: joined.protocolType, protocolName: joined.protocolName)
        if joined.leader == joined.memberId, !joined.skipAssignment {
            request.assignments = try assignments(of: joined.members)
        }
        let answer = try client.withCoordinator(of: group) { broker throws(ClientError) in
            let answer = try client.ask(request, of: .broker(broker))
            try client.checkGroup(answer.errorCode, group, nil)
            return answer
        }
        let assigned = ConsumerProtocol.assignment(answer.assignment)?.assignedPartitions ?? []
        return assigned.flatMap { topic in
            topic.partitions.map { PartitionName(topic.topic, $0) }
        }.sorted()
    }

    private func assignments(
        of members: [JoinGroupResponse.Members]
    ) throws(ClientError) -> [SyncGroupRequest.Assignments] {
        let topics = members.map { member in
            (member, Set(ConsumerProtocol.subscription(member.metadata)?.topics ?? []))
        }
        let names = topics.reduce(into: Set<String>()) { $0.formUnion($1.1) }.sorted()
        let known = names.isEmpty ? [] : try client.metadata(of: names).topics
        // The assignor tells topics apart by ids, which old brokers do not give.
        let ids = Dictionary(
            uniqueKeysWithValues: names.enumerated().map {
                ($1, Uuid(high: 0, low: UInt64($0) + 1))
            })
        var counts: [Uuid: Int32] = [:]
        for topic in known {
            if let id = ids[topic.name ?? ""] { counts[id] = Int32(topic.partitions.count) }
        }
        let shares = Self.assignor.assign(
            topics.map { member, topics in
                PartitionAssignor.Subscriber(
                    name: member.groupInstanceId ?? member.memberId, memberID: member.memberId,
                    topics: Set(topics.compactMap { ids[$0] }), target: PartitionSet())
            }, partitionCounts: counts)
        return shares.map { memberID, share in
            var assignment = ConsumerProtocolAssignment()
            assignment.assignedPartitions = share.sorted.map { topicID, partitions in
                ConsumerProtocolAssignment.AssignedPartitions(
                    topic: names[Int(topicID.low) - 1], partitions: partitions)
            }
            return SyncGroupRequest.Assignments(
                memberId: memberID, assignment: ConsumerProtocol.bytes(assignment, version: 0))
        }
    }
}
