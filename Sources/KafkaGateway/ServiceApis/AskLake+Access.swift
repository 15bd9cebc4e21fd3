import ClusterMetadata
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import LakeService
import Security
import ServiceMessages

extension AskLakeResponse: CodedResponse {}

extension AskLake {
    /// The permissions on a table are those on its `resourceNames`: DESCRIBE for its status, READ to flush, to verify and to
    /// list keys, ALTER to settle a loss, and DELETE to drop it.
    ///
    /// Deleting rows needs DELETE and READ, because its counts tell what the rows hold.
    /// What brokers ask each other needs CLUSTER_ACTION.
    static func authorize(
        _ request: inout AskLakeRequest, _ access: Access
    ) -> Refusal<AskLakeResponse>? {
        guard let question = LakeOperation(rawValue: request.question), !question.isOfBrokers,
            !request.isForwarded
        else { return Refusal(access.refusal(.cluster)) }
        let image = access.loop.image
        let tables = image.lakeTables
        guard question != .status || !request.table.isEmpty else {
            func shows(_ name: String) -> Bool {
                access.allows(.describe(.topic), name, isAudited: false)
            }
            let visible = Set(
                (tables.all.map(\.topicName) + image.topics.sortedNames).filter(shows))
            let closed = tables.all.filter {
                $0.state != .dropped && !$0.resourceNames(in: image).allSatisfy(shows)
            }
            let hidden = Set(closed.flatMap(\.views).map(\.name))
            return .partial {
                $0.tables.removeAll { !visible.contains($0.topic) || hidden.contains($0.name) }
            }
        }
        if question == .delete || question == .hide {
            var reading = AskLakeRequest(.verify, table: request.table, timeoutMs: 0)
            if let refusal = authorize(&reading, access) { return refusal }
        }
        let permission: RequiredPermission =
            switch question {
            case .status: .describe(.topic)
            case .settle: .alter(.topic)
            case .drop, .delete, .hide: .delete(.topic)
            default: .read(.topic)
            }
        let namesTopic: Bool = [.flush, .settle, .retiredKeys, .hide, .matches].contains(question)
        let table = namesTopic ? nil : tables.named(request.table)
        let names = table?.resourceNames(in: image) ?? [request.table]
        let isAllowed = names.allSatisfy { access.allows(permission, $0) }
        return Refusal(isAllowed ? nil : .topicAuthorizationFailed)
    }
}
