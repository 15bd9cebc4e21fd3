import BalanceService
import ClusterBroker
package import KafkaMessages
package import KafkaProtocol

/// ReportLoad (key 10061, Strom's own): a broker tells the balancer of its disks and partitions.
package enum ReportLoad: Api {
    package static let key = ApiKey.reportLoad
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: ReportLoadRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let response = context.broker.service(BalanceService.self)?.answer(
            request, at: context.broker.core)
        return .reply(context.reply(response ?? ReportLoadResponse(.notController)))
    }
}
