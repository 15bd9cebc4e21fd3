import BalanceService
import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// DescribeBalance (key 10062, Strom's own): what the balancer does, and its plan.
///
/// It goes to the controller only while the balancer runs, so never to one that does not know it.
package enum DescribeBalance: Api {
    package static let key = ApiKey.describeBalance
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: DescribeBalanceRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.broker.service(BalanceService.self) else {
            return .reply(context.reply(DescribeBalanceResponse(.unsupportedVersion)))
        }
        guard let response = service.answer(request, at: context.broker.core) else {
            return .forward
        }
        return .reply(context.reply(response))
    }
}
