import Bytes
import ClusterShares
package import KafkaMessages
import KafkaProtocol
import Security

extension ShareGroupHeartbeatResponse: CodedResponse {}
extension AlterShareGroupOffsetsResponse: CodedResponse {}
extension DeleteShareGroupOffsetsResponse: CodedResponse {}

extension ShareGroupHeartbeat {
    package static func authorize(
        _ request: inout ShareGroupHeartbeatRequest, _ access: Access
    ) -> Refusal<ShareGroupHeartbeatResponse>? {
        if let code = access.refusal(.group, request.groupId) { return Refusal(code) }
        for name in request.subscribedTopicNames ?? [] {
            if let code = access.refusal(.topic, name) { return Refusal(code) }
        }
        return nil
    }
}

extension ShareGroupDescribe {
    package static func authorize(
        _ request: inout ShareGroupDescribeRequest, _ access: Access
    ) -> Refusal<ShareGroupDescribeResponse>? {
        let refusal: Refusal<ShareGroupDescribeResponse>? = access.sort(
            &request.groupIds, into: \.groups, refusal: { access.refusal(.group, $0) },
            answer: { entry($0, $1) })
        return refusal.amending { response in
            for (place, group) in response.groups.enumerated() {
                let names = group.members.flatMap {
                    $0.subscribedTopicNames + $0.assignment.topicPartitions.map { $0.topicName }
                }
                if Set(names).allSatisfy({ access.allows(.describe(.topic), $0, isAudited: false) })
                {
                    continue
                }
                response.groups[place] = entry(
                    group.groupId, .topicAuthorizationFailed,
                    "The group has described topic(s) that the client is not authorized to describe."
                )
            }
        }
    }
}

extension DescribeShareGroupOffsets {
    package static func authorize(
        _ request: inout DescribeShareGroupOffsetsRequest, _ access: Access
    ) -> Refusal<DescribeShareGroupOffsetsResponse>? {
        let refusal: Refusal<DescribeShareGroupOffsetsResponse>? = access.sort(
            &request.groups, into: \.groups, refusal: { access.refusal(.group, $0.groupId) },
            answer: { entry($0.groupId, $1) })
        var refused: [String: [Entry.Topics]] = [:]
        for (place, group) in request.groups.enumerated() {
            request.groups[place].topics = group.topics?.filter { asked in
                guard let code = access.refusal(.topic, asked.topicName) else { return true }
                refused[group.groupId, default: []].append(
                    topic(asked.topicName, .zero, asked.partitions, code))
                return false
            }
        }
        return refusal.amending { response in
            for (place, group) in response.groups.enumerated() where group.errorCode == 0 {
                response.groups[place].topics =
                    group.topics.filter {
                        access.allows(.describe(.topic), $0.topicName, isAudited: false)
                    }
                    + (refused.removeValue(forKey: group.groupId) ?? [])
            }
        }
    }
}

extension AlterShareGroupOffsets {
    package static func authorize(
        _ request: inout AlterShareGroupOffsetsRequest, _ access: Access
    ) -> Refusal<AlterShareGroupOffsetsResponse>? {
        if let code = access.refusal(.group, request.groupId) { return Refusal(code) }
        access.noteReset(
            of: request.groupId,
            to: request.topics.flatMap { topic in
                topic.partitions.map { "\(topic.topicName):\($0.partitionIndex)=\($0.startOffset)" }
            })
        return access.sort(
            &request.topics, into: \.responses, refusal: { access.refusal(.topic, $0.topicName) },
            answer: { topic, code in
                entry(topic) { _ in ShareStateAnswer(code, "Topic authorization failed.") }
            })
    }
}

extension DeleteShareGroupOffsets {
    package static func authorize(
        _ request: inout DeleteShareGroupOffsetsRequest, _ access: Access
    ) -> Refusal<DeleteShareGroupOffsetsResponse>? {
        if let code = access.refusal(.group, request.groupId) { return Refusal(code) }
        return access.sort(
            &request.topics, into: \.responses, refusal: { access.refusal(.topic, $0.topicName) },
            answer: { entry($0.topicName, ShareStateAnswer($1, "Topic authorization failed.")) })
    }
}
