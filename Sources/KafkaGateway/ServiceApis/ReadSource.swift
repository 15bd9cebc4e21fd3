import ClusterBroker
import Deriving
import KafkaGateway
import KafkaMessages
import KafkaProtocol

/// ReadSource (key 10074, Strom's own): the leader of a derived log reads the committed records of its source.
enum ReadSource: ClusterApi {
    static let key: ApiKey = .readSource
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: ReadSourceRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.loop.broker.service(DerivingService.self) else {
            return .reply(context.reply(ReadSourceResponse(.brokerNotAvailable)))
        }
        let header: ReplyHeader = context.replyHeader
        return context.waitForAnswer(
            ReadSourceResponse.self, within: Int64(max(request.maxWaitMs, 0)) + 3000
        ) { respond in
            service.answer(request, on: context.loop.broker.core) { respond($0) }
        } reply: {
            header.reply($0 ?? ReadSourceResponse(.requestTimedOut))
        }
    }
}

extension ReadSourceResponse: CodedResponse {}
