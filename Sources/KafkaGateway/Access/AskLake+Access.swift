import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
import LakeService
import Security

extension AskLakeResponse: CodedResponse {}

extension AskLake {
    /// The rights on a table are those on its topic's name: DESCRIBE for its status, READ to flush and to verify, and
    /// DELETE to drop it.
    ///
    /// What brokers ask each other needs CLUSTER_ACTION.
    package static func authorize(
        _ request: inout AskLakeRequest, _ access: Access
    ) -> Refusal<AskLakeResponse>? {
        guard let question = LakeQuestion(rawValue: request.question), !question.isOfBrokers,
            !request.isForwarded
        else { return Refusal(access.refusal(.cluster)) }
        let tables = access.loop.image.lakeTables
        guard question != .status || !request.table.isEmpty else {
            let visible = Set(
                (tables.all.map(\.topicName) + access.loop.image.topics.sortedNames).filter {
                    access.allows(.describe(.topic), $0, isAudited: false)
                })
            return .partial { $0.tables.removeAll { !visible.contains($0.topic) } }
        }
        let right: Right =
            switch question {
            case .status: .describe(.topic)
            case .drop: .delete(.topic)
            default: .read(.topic)
            }
        let table = question == .flush ? nil : tables.named(request.table)
        let isAllowed = access.allows(right, table?.topicName ?? request.table)
        return Refusal(isAllowed ? nil : .topicAuthorizationFailed)
    }
}

extension Access {
    /// Why the client may not give a topic these settings; nil if it may.
    ///
    /// In the mode `schema`, a table shows the fields of any schema whose id a record has.
    func objection(to settings: [(name: String, value: String?)], isAudited: Bool = false)
        -> String?
    {
        let wide = settings.first {
            ["strom.lake.key", "strom.lake.value"].contains($0.name)
                && $0.value?.lowercased().filter(\.isLetter) == "schema"
        }
        guard let wide, !has(.read(.topic), SchemasTopic.name, isAudited: isAudited) else {
            return nil
        }
        return "\(wide.name)=schema needs READ on the topic \(SchemasTopic.name)."
    }

    /// The error code for that.
    func refusal(of settings: [(name: String, value: String?)]) -> ErrorCode? {
        objection(to: settings, isAudited: true) == nil ? nil : .topicAuthorizationFailed
    }
}
