import ClusterBroker
import ClusterMetadata
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import KeyIndex
import Security
import ServiceMessages

/// LookUpKeys (key 10063, Strom's own): the newest records of keys, or the keys with a prefix or a field's value.
///
/// The answer counts against the client's quota for fetches.
enum LookUpKeys: Api {
    static let key: ApiKey = .lookUpKeys
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: LookUpKeysRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.loop.broker.service(IndexService.self) else {
            return .reply(context.reply(LookUpKeysResponse(.brokerNotAvailable)))
        }
        let quota = context.quota(.consumerByteRate)
        var kept = context
        kept.forgetClient()
        return context.waitForAnswer(LookUpKeysResponse.self, within: request.waitMs + 1000) {
            respond in
            service.answer(request, on: context.loop.broker.core) { respond($0) }
        } reply: { response in
            let response = response ?? LookUpKeysResponse(.requestTimedOut)
            if let quota {
                let listed = response.keys.reduce(32) { $0 + $1.key.count }
                let size = response.hits.reduce(listed) { (sum: Int, hit) in
                    sum + 32 + hit.body.count + (hit.key?.count ?? 0)
                }
                kept.throttle(kept.loop.quotas.charge(Double(size), to: quota, now: kept.loop.now))
            }
            return kept.reply(response)
        }
    }
}

extension LookUpKeysResponse: CodedResponse {}

extension LookUpKeys {
    static func authorize(_ request: inout LookUpKeysRequest, _ access: Access) -> Refusal<
        LookUpKeysResponse
    >? {
        guard request.followerOffset < 0 else {
            return Refusal(access.allows(.clusterAction) ? nil : .clusterAuthorizationFailed)
        }
        return Refusal(
            access.allows(.read(.topic), request.topic) ? nil : .topicAuthorizationFailed)
    }
}
