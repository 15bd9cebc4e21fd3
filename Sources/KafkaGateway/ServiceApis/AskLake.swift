import ClusterBroker
import ClusterMetadata
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import LakeService
import ServiceMessages

/// AskLake (key 10067, Strom's own): what `strom lake` asks a broker about tables, and what brokers ask each other.
enum AskLake: Api {
    static let key = ApiKey.askLake
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: AskLakeRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.loop.broker.service(LakeService.self) else {
            return .reply(context.reply(AskLakeResponse(.brokerNotAvailable)))
        }
        var request = request
        if !request.isForwarded, !request.deletion.condition.isEmpty {
            request.deletion.principal = "\(context.connection.principal)"
        }
        // The response has no field for a pause, so a client beyond its quota is refused instead.
        let quota: ClientQuota? =
            request.question == LakeOperation.retiredKeys.rawValue
            ? context.quota(.consumerByteRate) : nil
        if let quota, context.loop.quotas.delay(of: quota, now: context.loop.now) > 0 {
            return .reply(context.reply(AskLakeResponse(.throttlingQuotaExceeded)))
        }
        let header = context.replyHeader
        return context.waitForAnswer(
            AskLakeResponse.self, within: Int64(max(request.timeoutMs, 0)) + 500
        ) { respond in
            service.answer(request, on: context.loop.broker.core) { respond($0) }
        } reply: { [unowned loop = context.loop] response in
            if let quota, let response {
                let size: Int = response.partitions.reduce(response.files.count) {
                    $0 + 8 * $1.runs.count
                }
                _ = loop.quotas.charge(Double(size), to: quota, now: loop.now)
            }
            guard response == nil, loop.endsWaits else {
                return header.reply(response ?? AskLakeResponse(.requestTimedOut))
            }
            // After this code, a broker that has forwarded the request asks the next leader.
            var refusal = AskLakeResponse(.leaderNotAvailable)
            refusal.errorMessage = "broker \(loop.broker.nodeID) is stopping"
            return header.reply(refusal)
        }
    }
}
