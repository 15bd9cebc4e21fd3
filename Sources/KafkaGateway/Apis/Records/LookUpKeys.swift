import ClusterBroker
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import KeyIndex

/// LookUpKeys (key 10063, Strom's own): the newest records of keys, or the keys with a prefix or a field's value.
///
/// The answer counts against the client's quota for fetches.
package enum LookUpKeys: Api {
    package static let key: ApiKey = .lookUpKeys
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: LookUpKeysRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.broker.service(IndexService.self) else {
            return .reply(context.reply(LookUpKeysResponse(.brokerNotAvailable)))
        }
        let quota = context.quota(.consumerByteRate)
        var kept = context
        kept.forgetClient()
        return AwaitedAnswer<LookUpKeysResponse>.outcome(in: context, within: request.waitMs + 1000)
        { answer in
            service.answer(request, on: context.broker.core) { answer.give($0) }
        } reply: { response in
            let response = response ?? LookUpKeysResponse(.requestTimedOut)
            if let quota {
                let listed = response.keys.reduce(32) { $0 + $1.key.count }
                let size = response.hits.reduce(listed) { $0 + 32 + $1.body.count }
                kept.throttle(kept.loop.quotas.charge(Double(size), to: quota, now: kept.loop.now))
            }
            return kept.reply(response)
        }
    }
}
