import KafkaMessages
import KafkaProtocol

/// An API to which a fault can give the errors of a coordinator, which concern the whole request.
protocol CoordinatorApi: FaultableApi {
    /// The response that refuses all of a request.
    static func refusal(of request: Request, _ code: ErrorCode) -> Request.Response

    /// Whether a response reports no error.
    static func isSuccess(_ response: Request.Response) -> Bool
}

extension CoordinatorApi {
    static var errors: [FaultErrors.Row] { FaultErrors.ofCoordinators }

    static func fail(
        _ request: Request, with error: FaultError, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let refused: Request.Response = refusal(of: request, error.code)
        guard error.isApplied else { return .reply(context.reply(refused)) }
        let amended: RequestContext = context.amending { (response: inout Request.Response) in
            if isSuccess(response) { response = refused }
        }
        return beginAllowed(Self.self, request, &frame, amended)
    }
}

extension CoordinatorApi where Request.Response: CodedResponse {
    static func isSuccess(_ response: Request.Response) -> Bool { response.errorCode == 0 }
}

extension OffsetCommit: CoordinatorApi {
    static var namesTopics: Bool { true }

    static func partitions(of request: OffsetCommitRequest, in context: RequestContext)
        -> [RequestedPartition]
    {
        request.topics.flatMap { topic in
            topic.partitions.map {
                (RequestedTopic(topic.name, or: topic.topicId), $0.partitionIndex)
            }
        }
    }

    static func refusal(of request: OffsetCommitRequest, _ code: ErrorCode) -> OffsetCommitResponse
    {
        OffsetCommitResponse(topics: request.topics.map { refusal(of: $0, code) })
    }

    static func isSuccess(_ response: OffsetCommitResponse) -> Bool {
        response.topics.flatMap(\.partitions).allSatisfy { $0.errorCode == 0 }
    }
}

extension TxnOffsetCommit: CoordinatorApi {
    static var namesTopics: Bool { true }

    static func partitions(of request: TxnOffsetCommitRequest, in context: RequestContext)
        -> [RequestedPartition]
    {
        request.topics.flatMap { topic in
            topic.partitions.map {
                (RequestedTopic(topic.name, or: topic.topicId), $0.partitionIndex)
            }
        }
    }

    static func refusal(of request: TxnOffsetCommitRequest, _ code: ErrorCode)
        -> TxnOffsetCommitResponse
    {
        TxnOffsetCommitResponse(topics: request.topics.map { refusal(of: $0, code) })
    }

    static func isSuccess(_ response: TxnOffsetCommitResponse) -> Bool {
        response.topics.flatMap(\.partitions).allSatisfy { $0.errorCode == 0 }
    }
}

extension EndTxn: CoordinatorApi {
    static func refusal(of request: EndTxnRequest, _ code: ErrorCode) -> EndTxnResponse {
        EndTxnResponse(code)
    }
}

extension InitProducerId: CoordinatorApi {
    /// A producer without a transactional id has no coordinator; it can only be told to wait for a block of ids.
    static func canMeet(_ effect: Fault.Effect, _ request: InitProducerIdRequest) -> Bool {
        guard case .error(let code, _) = effect else { return true }
        return request.transactionalId != nil || code == .coordinatorLoadInProgress
    }

    static func refusal(of request: InitProducerIdRequest, _ code: ErrorCode)
        -> InitProducerIdResponse
    {
        refused(code)
    }
}
