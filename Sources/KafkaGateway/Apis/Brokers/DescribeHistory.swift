import ClusterBroker
import Configuration
package import KafkaMessages
package import KafkaProtocol

/// DescribeHistory (key 10069, Strom's own): the last hour of the node that is asked.
package enum DescribeHistory: Api {
    package static let key: ApiKey = .describeHistory
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: DescribeHistoryRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let response: DescribeHistoryResponse = .init(
            isKept: !context.broker.configuration.admin.listeners.isEmpty,
            samples: context.broker.history.samples(sinceMs: request.sinceMs))
        return .reply(context.reply(response))
    }
}
