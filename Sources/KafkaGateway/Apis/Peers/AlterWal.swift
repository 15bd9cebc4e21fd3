import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// AlterWal (key 10072, Strom's own): a broker reports on its write-ahead log, and gives up diskless partitions.
///
/// The broker learns the outcome from its images, so the response does not wait for the commit.
package enum AlterWal: Api {
    package static let key: ApiKey = .alterWal
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: AlterWalRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            try context.broker.controller.alterWal(request, now: context.loop.wallTime)
            return .reply(context.reply(AlterWalResponse()))
        } catch {
            return .reply(context.reply(AlterWalResponse(error.code)))
        }
    }
}
