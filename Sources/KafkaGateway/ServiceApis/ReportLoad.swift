import BalanceService
import ClusterBroker
import KafkaGateway
import KafkaMessages
import KafkaProtocol

/// ReportLoad (key 10061, Strom's own): a broker tells the balancer of its disks and partitions.
enum ReportLoad: ClusterApi {
    static let key = ApiKey.reportLoad
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: ReportLoadRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let response = context.loop.broker.service(BalanceService.self)?.answer(
            request, at: context.loop.broker.core)
        return .reply(context.reply(response ?? ReportLoadResponse(.notController)))
    }
}
