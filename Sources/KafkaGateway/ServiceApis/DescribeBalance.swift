import BalanceService
import ClusterBroker
import KafkaGateway
import KafkaMessages
import KafkaProtocol

/// DescribeBalance (key 10062, Strom's own): what the balancer does, and its plan.
///
/// It goes to the controller only while the balancer runs, so never to one that does not know it.
enum DescribeBalance: ClusterApi {
    static let key = ApiKey.describeBalance
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: DescribeBalanceRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.loop.broker.service(BalanceService.self) else {
            return .reply(context.reply(DescribeBalanceResponse(.unsupportedVersion)))
        }
        guard let response = service.answer(request, at: context.loop.broker.core) else {
            return .forward
        }
        return .reply(context.reply(response))
    }
}
