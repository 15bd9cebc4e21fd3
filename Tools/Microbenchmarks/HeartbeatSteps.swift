import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterReplication
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import Syscalls

extension Microbenchmarks {
    /// A heartbeat costs the same beside many members, topics and groups as beside few.
    static func heartbeatSteps(in directory: String) throws -> [Step] {
        let world = try HeartbeatWorld(in: directory, topics: 500)
        return [
            try world.classic(members: 1), try world.classic(members: 1000),
            try world.consumers(1, by: .names(1)), try world.consumers(200, by: .names(500)),
            try world.consumers(200, by: .pattern), try world.besideGroups(5000),
        ]
    }
}

/// A broker with groups whose members send heartbeats for which there is nothing to do.
private final class HeartbeatWorld {
    private let world: World
    private let topicNames: [String]

    init(in directory: String, topics: Int) throws {
        world = try World(in: directory)
        topicNames = (0..<topics).map { "topic-\($0)" }
        for name in topicNames { try world.create(name, partitions: 1, durability: "async") }
        try world.createCoordinators()
    }

    private func partition(of group: String) throws -> OffsetsPartition {
        try world.broker.groups.partition(of: group, in: world.context.image)
    }

    /// Serves the heartbeat again and again; it must write nothing.
    private func step<Request: RequestMessage>(
        _ name: String, allows allowed: Double, _ request: Request, of group: String
    ) throws -> Step {
        let frame = HeldFrame(Frames.frame(request, version: Request.versions.upperBound))
        let replica = try partition(of: group).replica
        return Step(
            name, allows: allowed, because: "strings of the request, the answer and its buffer"
        ) { [world] meter in
            let end = replica.status.endOffset
            _ = meter.measure { world.answer(&frame.bytes) }
            precondition(replica.status.endOffset == end, "the heartbeat changed the group")
        }
    }

    // MARK: The classic protocol

    func classic(members: Int) throws -> Step {
        let group = "classic-\(members)"
        var join = JoinRequest()
        join.sessionTimeoutMs = 600_000
        join.rebalanceTimeoutMs = 600_000
        join.protocolType = "consumer"
        join.protocols = [("range", [UInt8](repeating: 7, count: 100))]
        let topics = world.broker.groupDriver.topicDirectory(of: world.context.image)
        for number in 0..<members {
            join.clientID = "member-\(number)"
            join.freshSuffix = "1"
            _ = try partition(of: group).join(
                join, to: group, topics: topics, now: .now(), wallTime: .now())
        }
        var request = HeartbeatRequest()
        request.groupId = group
        request.memberId = "member-\(members - 1)-1"
        return try step(
            "Heartbeat, members: \(members)", allows: 3, request, of: group)
    }

    // MARK: KIP-848

    enum Subscription {
        case names(Int)
        case pattern
    }

    func consumers(_ count: Int, by subscription: Subscription) throws -> Step {
        var join = ConsumerHeartbeat()
        let name: String
        switch subscription {
        case .names(let topics):
            join.topicNames = Set(topicNames.prefix(topics))
            name = "members: \(count), topics by name: \(topics)"
        case .pattern:
            join.topicNames = []
            join.topicRegex = "topic-.*"
            name = "members: \(count), topics by pattern: \(topicNames.count)"
        }
        let group = "group with \(name)"
        let member = try gather(count, in: group, join)
        return try step(
            "ConsumerGroupHeartbeat, \(name)", allows: 8, Self.heartbeat(of: member, in: group),
            of: group)
    }

    func besideGroups(_ count: Int) throws -> Step {
        var join = ConsumerHeartbeat()
        join.topicNames = [topicNames[0]]
        for number in 0..<count { _ = try gather(1, in: "other-\(number)", join) }
        let member = try gather(1, in: "one of many", join)
        return try step(
            "ConsumerGroupHeartbeat, other groups: \(count)", allows: 8,
            Self.heartbeat(of: member, in: "one of many"), of: "one of many")
    }

    private struct Member {
        let id: String
        var epoch: Int32 = 0
        var given = PartitionSet()
    }

    private static func heartbeat(
        of member: Member, in group: String
    ) -> ConsumerGroupHeartbeatRequest {
        var request = ConsumerGroupHeartbeatRequest()
        request.groupId = group
        request.memberId = member.id
        request.memberEpoch = member.epoch
        return request
    }

    /// Lets so many members join, and confirm what they are given until nothing moves.
    private func gather(
        _ count: Int, in group: String, _ join: ConsumerHeartbeat
    ) throws -> Member {
        var members = (0..<count).map { Member(id: "member-\($0)") }
        var isMoving = true
        while isMoving {
            isMoving = false
            for place in members.indices {
                let before = members[place].epoch
                try beat(&members[place], in: group, join)
                isMoving = isMoving || members[place].epoch != before
            }
        }
        return members[count - 1]
    }

    private func beat(_ member: inout Member, in group: String, _ join: ConsumerHeartbeat) throws {
        var request = member.epoch == 0 ? join : ConsumerHeartbeat()
        request.memberID = member.id
        request.epoch = member.epoch
        request.owned = member.given
        request.rebalanceTimeoutMs = member.epoch == 0 ? 600_000 : nil
        request.clientID = "microbenchmarks"
        request.clientHost = "/127.0.0.1"
        let image = world.context.image
        let answer = try partition(of: group).heartbeat(
            request, of: group,
            settings: world.broker.groupDriver.consumerGroupSettings(of: group, in: image),
            topics: world.broker.groupDriver.topicDirectory(of: image), now: .now(),
            wallTime: .now()
        ).value
        member.epoch = answer.epoch
        member.given = answer.assignment ?? member.given
    }
}
