import ClusterBroker
package import KafkaMessages
package import KafkaProtocol
import SchemaService

/// AskRegistry (key 10065, Strom's own): what the schema registry of one broker asks that of another.
package enum AskRegistry: Api {
    package static let key = ApiKey.askRegistry
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: AskRegistryRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        guard let service = context.broker.service(RegistryService.self) else {
            return .reply(context.reply(AskRegistryResponse(.notLeaderOrFollower)))
        }
        let header = context.replyHeader
        return AwaitedAnswer<AskRegistryResponse>.outcome(
            in: context, within: RegistryService.longestAnswerMs
        ) { answer in
            service.answer(request, on: context.broker.core) { answer.give($0) }
        } reply: { response in
            header.reply(response ?? AskRegistryResponse(.requestTimedOut))
        }
    }
}
