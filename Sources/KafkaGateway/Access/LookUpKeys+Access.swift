package import KafkaMessages
import KafkaProtocol
import Security

extension LookUpKeysResponse: CodedResponse {}

extension LookUpKeys {
    package static func authorize(_ request: inout LookUpKeysRequest, _ access: Access) -> Refusal<
        LookUpKeysResponse
    >? {
        Refusal(access.allows(.read(.topic), request.topic) ? nil : .topicAuthorizationFailed)
    }
}
