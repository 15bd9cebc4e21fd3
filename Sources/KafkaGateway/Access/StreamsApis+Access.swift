import ClusterController
import ClusterGroups
package import KafkaMessages
import KafkaProtocol
import Security

extension StreamsGroupHeartbeatResponse: CodedResponse {}
extension StreamsGroupTopologyDescriptionUpdateResponse: CodedResponse {}

extension StreamsGroupHeartbeat {
    /// A topology may name only topics that the member may describe.
    package static func authorize(
        _ request: inout StreamsGroupHeartbeatRequest, _ access: Access
    ) -> Refusal<StreamsGroupHeartbeatResponse>? {
        var code = access.refusal(.group, request.groupId)
        for part in request.topology?.subtopologies ?? [] {
            for name in part.topicNames where code == nil { code = access.refusal(.topic, name) }
        }
        return Refusal(code)
    }
}

extension StreamsGroupTopologyDescriptionUpdate {
    package static func authorize(
        _ request: inout StreamsGroupTopologyDescriptionUpdateRequest, _ access: Access
    ) -> Refusal<StreamsGroupTopologyDescriptionUpdateResponse>? {
        Refusal(access.refusal(.group, request.groupId))
    }
}

extension StreamsGroupDescribe {
    /// A group is hidden from a client that may not describe all topics of its topology.
    package static func authorize(
        _ request: inout StreamsGroupDescribeRequest, _ access: Access
    ) -> Refusal<StreamsGroupDescribeResponse>? {
        let refused: Refusal<StreamsGroupDescribeResponse>? = access.sort(
            &request.groupIds, into: \.groups
        ) {
            access.refusal(.group, $0)
        } answer: { id, code in
            refusal(id, code, nil)
        }
        return refused.amending { response in
            for (index, group) in response.groups.enumerated() {
                var names: [String] = []
                for part in group.topology?.subtopologies ?? [] {
                    names += part.sourceTopics + part.repartitionSinkTopics
                    names += (part.repartitionSourceTopics + part.stateChangelogTopics).map(\.name)
                }
                if names.allSatisfy({ access.allows(.describe(.topic), $0, isAudited: false) }) {
                    continue
                }
                response.groups[index] = refusal(
                    group.groupId, .topicAuthorizationFailed,
                    "The described group uses topics that the client is not authorized to describe."
                )
            }
        }
    }
}

extension Access {
    /// Why the client may not create all of these topics, by the rules of CreateTopics; nil if it may.
    func objection(toCreating topics: [NewTopic]) -> String? {
        if let objection = objection(to: topics.flatMap(\.configs), isAudited: true) {
            return objection
        }
        guard !allows(.create(.cluster), isAudited: false) else {
            for topic in topics { noteUse(of: .create(.topic), topic.name) }
            return nil
        }
        let refused = topics.map(\.name).filter { !allows(.create(.topic), $0) }
        guard !refused.isEmpty else { return nil }
        return "Unauthorized to CREATE on topics \(refused.joined(separator: ", "))."
    }
}
