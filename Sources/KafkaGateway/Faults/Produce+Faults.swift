import KafkaMessages
import KafkaProtocol

extension Produce: FaultableApi {
    static var namesTopics: Bool { true }

    static var errors: [FaultErrors.Row] { FaultErrors.ofProduce }

    static func partitions(of request: ProduceRequest, in context: RequestContext)
        -> [RequestedPartition]
    {
        request.topicData.flatMap { topic in
            topic.partitionData.map { (RequestedTopic(topic, version: context.version), $0.index) }
        }
    }

    /// With acks=0 there is no response, and only acks=all needs replicas or waits after the append.
    static func canMeet(_ effect: Fault.Effect, _ request: ProduceRequest) -> Bool {
        switch effect {
        case .loseRequest: true
        case .status: false
        case .loseResponse, .hold: request.acks != 0
        case .error(let code, let isApplied):
            request.acks == -1 || !isApplied && code != .notEnoughReplicas
        }
    }

    /// Fails the partitions that the fault names, and serves the others.
    static func fail(
        _ request: ProduceRequest, with error: FaultError, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let failing: [RequestedPartition] = partitions(of: request, in: context).filter {
            context.names($0, as: error.fault)
        }
        guard !error.isApplied else {
            let amended: RequestContext = context.amending { (response: inout ProduceResponse) in
                for (index, topic) in response.responses.enumerated() {
                    let named: RequestedTopic = RequestedTopic(topic.name, or: topic.topicId)
                    for (place, entry) in topic.partitionResponses.enumerated()
                    where failing.contains(where: { $0 == (named, entry.index) }) {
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
            let named: RequestedTopic = RequestedTopic(topic, version: context.version)
            var (failed, spared): (ProduceRequest.TopicData, ProduceRequest.TopicData) = (
                topic, topic
            )
            failed.partitionData.removeAll { each in !failing.contains { $0 == (named, each.index) }
            }
            spared.partitionData.removeAll { each in failing.contains { $0 == (named, each.index) }
            }
            if !spared.partitionData.isEmpty { rest.topicData.append(spared) }
            if !failed.partitionData.isEmpty {
                refused.append(refuse(failed, error.code, frame.bytes, context))
            }
        }
        let amended: RequestContext = context.amending { (response: inout ProduceResponse) in
            for topic in refused {
                let place: Int? = response.responses.firstIndex {
                    $0.name == topic.name && $0.topicId == topic.topicId
                }
                guard let place else {
                    response.responses.append(topic)
                    continue
                }
                response.responses[place].partitionResponses += topic.partitionResponses
            }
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
