import Bytes
import KafkaMessages
import KafkaProtocol

/// An API whose requests can meet a fault; it tells what they name, and how they fail.
protocol FaultableApi: Api {
    /// Whether a fault can be limited to a topic, and to a group.
    static var namesTopics: Bool { get }
    static var namesGroups: Bool { get }

    /// The errors that a fault can give.
    static var errors: [FaultErrors.Row] { get }

    static func partitions(of request: Request, in context: RequestContext) -> [RequestedPartition]

    static func groups(of request: Request) -> [String]

    /// Whether Kafka could do that to this request; if not, the fault passes it over.
    static func canMeet(_ effect: Fault.Effect, _ request: Request) -> Bool

    /// Begins a request that gets one of ``errors``.
    static func fail(
        _ request: Request, with error: FaultError, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome
}

/// A partition as a request names it.
typealias RequestedPartition = (topic: RequestedTopic, index: Int32)

/// The error that a fault gives to a request.
struct FaultError {
    let code: ErrorCode
    let isApplied: Bool
    let fault: Fault

    /// Puts the error in the place of a success; a real error stays.
    func replace(_ errorCode: inout Int16) {
        if errorCode == ErrorCode.none.rawValue { errorCode = code.rawValue }
    }
}

extension FaultableApi {
    static var namesTopics: Bool { false }

    static var namesGroups: Bool { false }

    static var errors: [FaultErrors.Row] { [] }

    static func partitions(of request: Request, in context: RequestContext) -> [RequestedPartition]
    {
        []
    }

    static func groups(of request: Request) -> [String] { [] }

    static func canMeet(_ effect: Fault.Effect, _ request: Request) -> Bool { true }

    static func fail(
        _ request: Request, with error: FaultError, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        preconditionFailure("\(key) has no errors")
    }
}

/// A request for one group.
protocol GroupRequest {
    var groupId: String { get }
}

extension FaultableApi where Request: GroupRequest {
    static var namesGroups: Bool { true }

    static func groups(of request: Request) -> [String] { [request.groupId] }
}

extension RequestedTopic {
    /// A topic of a request that has either its name or its id, depending on the version.
    init(_ name: String, or id: Uuid) {
        self = id.isZero ? .name(name) : .id(id)
    }
}

// MARK: - The APIs without errors

extension Fetch: FaultableApi {
    static var namesTopics: Bool { true }

    /// A request of a session also reads the partitions that earlier ones have named.
    static func partitions(of request: FetchRequest, in context: RequestContext)
        -> [RequestedPartition]
    {
        let earlier: [FetchTarget] =
            request.sessionEpoch > 0 ? context.loop.sessions.targets(of: request.sessionId) : []
        return earlier.map { ($0.topic, $0.partition) }
            + request.topics.flatMap { topic in
                topic.partitions.map {
                    (RequestedTopic(topic.topic, or: topic.topicId), $0.partition)
                }
            }
    }
}

extension ListOffsets: FaultableApi {
    static var namesTopics: Bool { true }

    static func partitions(of request: ListOffsetsRequest, in context: RequestContext)
        -> [RequestedPartition]
    {
        request.topics.flatMap { topic in
            topic.partitions.map { (.name(topic.name), $0.partitionIndex) }
        }
    }
}

extension OffsetFetch: FaultableApi {
    static var namesGroups: Bool { true }

    static func groups(of request: OffsetFetchRequest) -> [String] {
        [request.groupId] + request.groups.map(\.groupId)
    }
}

extension FindCoordinator: FaultableApi {
    static var namesGroups: Bool { true }

    static func groups(of request: FindCoordinatorRequest) -> [String] {
        request.keyType == 0 ? [request.key] + request.coordinatorKeys : []
    }
}

extension ShareFetch: FaultableApi {
    static var namesGroups: Bool { true }

    static func groups(of request: ShareFetchRequest) -> [String] { [request.groupId ?? ""] }
}

extension ShareAcknowledge: FaultableApi {
    static var namesGroups: Bool { true }

    static func groups(of request: ShareAcknowledgeRequest) -> [String] { [request.groupId ?? ""] }
}

extension Metadata: FaultableApi {}
extension AddPartitionsToTxn: FaultableApi {}
extension AddOffsetsToTxn: FaultableApi {}
extension JoinGroup: FaultableApi {}
extension SyncGroup: FaultableApi {}
extension Heartbeat: FaultableApi {}
extension LeaveGroup: FaultableApi {}
extension ConsumerGroupHeartbeat: FaultableApi {}
extension ShareGroupHeartbeat: FaultableApi {}
extension StreamsGroupHeartbeat: FaultableApi {}

extension AddOffsetsToTxnRequest: GroupRequest {}
extension JoinGroupRequest: GroupRequest {}
extension SyncGroupRequest: GroupRequest {}
extension HeartbeatRequest: GroupRequest {}
extension LeaveGroupRequest: GroupRequest {}
extension ConsumerGroupHeartbeatRequest: GroupRequest {}
extension ShareGroupHeartbeatRequest: GroupRequest {}
extension StreamsGroupHeartbeatRequest: GroupRequest {}
extension OffsetCommitRequest: GroupRequest {}
extension TxnOffsetCommitRequest: GroupRequest {}
