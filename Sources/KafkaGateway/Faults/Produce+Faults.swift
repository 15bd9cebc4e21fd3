import KafkaMessages
import KafkaProtocol

extension Produce: FaultableApi {
    static var namesTopics: Bool { true }

    static var errors: [FaultErrors.Row] { FaultErrors.ofProduce }

    static func topics(of request: ProduceRequest, in context: RequestContext) -> [RequestedTopic] {
        request.topicData.map { RequestedTopic($0, version: context.version) }
    }

    /// With acks=0 there is no response, and only acks=all needs replicas or waits after the append.
    static func canMeet(_ effect: Fault.Effect, _ request: ProduceRequest) -> Bool {
        switch effect {
        case .loseRequest: true
        case .loseResponse, .hold: request.acks != 0
        case .error(let code, let isApplied):
            request.acks == -1 || !isApplied && code != .notEnoughReplicas
        }
    }

    /// Fails the partitions of the fault's topic, and serves those of other topics.
    static func fail(
        _ request: ProduceRequest, with error: FaultError, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let failing: [RequestedTopic] = topics(of: request, in: context).filter { named in
            error.topic.map { context.isTopic(named, $0) } ?? true
        }
        guard !error.isApplied else {
            let amended: RequestContext = context.amending { (response: inout ProduceResponse) in
                for (index, topic) in response.responses.enumerated()
                where failing.contains(RequestedTopic(topic.name, or: topic.topicId)) {
                    for place in topic.partitionResponses.indices {
                        error.replace(
                            &response.responses[index].partitionResponses[place].errorCode)
                    }
                }
            }
            return beginAllowed(Self.self, request, &frame, amended)
        }
        var rest: ProduceRequest = request
        rest.topicData = []
        var refused: [ProduceResponse.Responses] = []
        for topic in request.topicData {
            if failing.contains(RequestedTopic(topic, version: context.version)) {
                refused.append(refuse(topic, error.code, frame.bytes, context))
            } else {
                rest.topicData.append(topic)
            }
        }
        let amended: RequestContext = context.amending { (response: inout ProduceResponse) in
            response.responses += refused
        }
        let outcome: Outcome = beginAllowed(Self.self, rest, &frame, amended)
        // With acks=0, only the end of the connection can report an error.
        if case .silence = outcome { return .close(.fault) }
        return outcome
    }

    /// Refuses batches as the log does, so that no later batch of an idempotent producer overtakes them.
    private static func refuse(
        _ topic: ProduceRequest.TopicData, _ code: ErrorCode, _ frame: RawSpan,
        _ context: RequestContext
    ) -> ProduceResponse.Responses {
        let found = context.loop.find(RequestedTopic(topic, version: context.version))
        var answer: ProduceResponse.Responses = .init(name: topic.name, topicId: topic.topicId)
        for partition in topic.partitionData {
            let batch: SequencedBatch? = SequencedBatch(partition, of: topic, found, in: frame)
            var entry: Pending.Entry = Pending.Entry()
            entry.index = partition.index
            entry.errorCode =
                (batch?.note(ProduceRefusal(code), in: context.loop).code ?? code).rawValue
            entry.baseOffset = -1
            answer.partitionResponses.append(entry)
        }
        return answer
    }
}
