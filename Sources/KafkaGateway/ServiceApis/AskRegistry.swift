import ClusterBroker
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import SchemaService

/// AskRegistry (key 10065, Strom's own): what the schema registry of one broker asks that of another.
enum AskRegistry: ClusterApi {
    static let key = ApiKey.askRegistry
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: AskRegistryRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.loop.broker.service(RegistryService.self) else {
            return .reply(context.reply(AskRegistryResponse(.notLeaderOrFollower)))
        }
        let header = context.replyHeader
        return context.waitForAnswer(
            AskRegistryResponse.self, within: RegistryService.maxAnswerMs
        ) { respond in
            service.answer(request, on: context.loop.broker.core) { respond($0) }
        } reply: { response in
            header.reply(response ?? AskRegistryResponse(.requestTimedOut))
        }
    }
}
