import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import ClusterReplication
import ClusterTransactions
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import LogEngine
import Security
import ServiceMessages
import Syscalls

/// ControlSwitch (key 10078, Strom's own): the steps of `strom mirror switch` and `strom mirror reuse` (decision 38).
enum ControlSwitch: Api {
    static let key: ApiKey = .controlSwitch
    static let versions: ClosedRange<Int16> = 0...0

    /// The changes of so many topics fit into one batch of the metadata log.
    private static let maxTopics: Int = 1000
    /// A cluster's id has 22 characters unless its operator has chosen another.
    private static let maxPeerBytes: Int = 255

    static func authorize(_ request: inout ControlSwitchRequest, _ access: Access) -> Refusal<
        ControlSwitchResponse
    >? {
        let onlyDescribes: Bool = request.action == SwitchAction.describe.rawValue
        return Refusal(
            access.allows(.clusterAction) || onlyDescribes && access.allows(.describe(.cluster))
                ? nil : .clusterAuthorizationFailed)
    }

    static func isForController(_ request: ControlSwitchRequest) -> Bool {
        SwitchAction(rawValue: request.action).map { $0 != .describe && $0 != .inspect } ?? false
    }

    static func isRefusedByBroker(_ request: ControlSwitchRequest, in context: RequestContext)
        -> Bool
    {
        context.loop.image.clusterVersion < ClusterClosure.clusterLevel
    }

    static func begin(
        _ request: ControlSwitchRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        do throws(ClusterError) {
            guard let action = SwitchAction(rawValue: request.action),
                request.topics.count <= maxTopics, request.peer.utf8.count <= maxPeerBytes
            else { throw .invalidRequest("The action is unknown, or the request is too large.") }
            guard isForController(request) else {
                var response: ControlSwitchResponse = description(
                    for: request, in: context.loop.image)
                if action == .inspect { inspect(&response, in: context) }
                return .reply(context.reply(response))
            }
            guard !isRefusedByBroker(request, in: context) else {
                throw .policyViolation("It needs `strom cluster upgrade`.")
            }
            let now: Timestamp = context.loop.wallTime
            let decision = try context.loop.broker.controller.decide(now: now) {
                draft -> Result<ControlSwitchResponse, ClusterError> in
                Result { () throws(ClusterError) in
                    var trial: Draft = draft
                    try take(action, of: request, in: &trial, now: now)
                    guard trial.room >= 0 else {
                        throw .invalidRequest("The request is too large.")
                    }
                    if !request.validateOnly { draft = trial }
                    return description(for: request, in: draft.image)
                }
            }
            return AwaitedImage.outcome(
                try decision.value.get(), at: decision.offset,
                late: ControlSwitchResponse(.requestTimedOut), in: context)
        } catch {
            var refusal: ControlSwitchResponse = ControlSwitchResponse(error.code)
            refusal.errorMessage = error.message
            return .reply(context.reply(refusal))
        }
    }

    private static func take(
        _ action: SwitchAction, of request: ControlSwitchRequest, in draft: inout Draft,
        now: Timestamp
    ) throws(ClusterError) {
        guard
            action == .confirm || action == .noteForks
                || !request.id.isZero && !request.peer.isEmpty
        else { throw .invalidRequest("A switch needs an id and a peer.") }
        func closure(_ phase: ClusterClosure.Phase) -> ClusterClosure {
            ClusterClosure(id: request.id, phase: phase, peer: request.peer)
        }
        switch action {
        case .describe, .inspect, .confirm: break
        case .drain: try draft.advance(to: closure(.draining))
        case .close: try draft.advance(to: closure(.closed))
        case .replace: try draft.advance(to: closure(.replaced))
        case .standBy: try draft.advance(to: closure(.standby))
        case .reopen: try draft.reopen(closure: request.id)
        case .follow:
            for topic in request.topics {
                try draft.follow(topic.originalId, with: topic.name, closure: request.id, now: now)
            }
        case .decideToOpen, .decideToStay:
            try draft.decide(
                SwitchDecision(id: request.id, isOpening: action == .decideToOpen),
                about: request.peer, after: request.previousId)
        case .noteForks:
            for topic in request.topics {
                guard topic.ends.count == draft.image.topics[topic.name]?.partitions.count,
                    let fork = TopicFork(
                        original: topic.originalId, ends: topic.ends, stableEnds: topic.stableEnds,
                        timeMs: now.rawValue)
                else { throw .invalidRequest("The topic \(topic.name) has other partitions.") }
                draft.note(fork, of: topic.name)
            }
        }
    }

    private static func description(for request: ControlSwitchRequest, in image: MetadataImage)
        -> ControlSwitchResponse
    {
        let decision: SwitchDecision = SwitchDecision(about: request.peer, in: image)
        var response: ControlSwitchResponse = .init(
            id: image.closure?.id ?? .zero, phase: image.closure?.phase.rawValue ?? "",
            peer: image.closure?.peer ?? "", decidedId: decision.id, isOpening: decision.isOpening)
        guard request.action == SwitchAction.confirm.rawValue else { return response }
        response.forks = Set(request.topics.map(\.name)).sorted().compactMap { name in
            TopicFork(of: name, in: image).map {
                .init(
                    name: name, originalId: $0.original, ends: $0.ends, stableEnds: $0.stableEnds,
                    timeMs: $0.timeMs)
            }
        }
        return response
    }

    /// Adds the unfinished transactions, and the topics that the switch waits for with the partitions that are ready here.
    ///
    /// A partition of `__transaction_state` is ready once it holds new transactions back, and has listed the others.
    private static func inspect(_ response: inout ControlSwitchResponse, in context: RequestContext)
    {
        let broker: LocalBroker = context.loop.broker
        let image: MetadataImage = context.loop.image
        var holding: [Int32] = []
        for coordinator in broker.transactions.all {
            let holds: Bool = coordinator.replica.closure == image.closure
            guard let listed = try? coordinator.listUnfinished() else { continue }
            response.transactions += listed.map {
                .init(id: $0.id, isPrepared: $0.preparedTime != nil)
            }
            if holds { holding.append(coordinator.replica.partition.partition.rawValue) }
        }
        guard let closure = image.closure else { return }
        for topic in image.topics.all.sorted(by: { $0.name < $1.name }) {
            let isOfTransactions: Bool = topic.name == TopicName.transactionState
            guard isOfTransactions || closure.freezes(topic.name) else { continue }
            let count: Int32 = Int32(topic.partitions.count)
            let settled: [Int32] =
                isOfTransactions
                ? holding
                : (0..<count).filter {
                    broker.replica(of: topic.id, $0)?.isSettled(for: closure) == true
                }
            response.topics.append(.init(name: topic.name, partitionCount: count, settled: settled))
        }
    }
}

extension ControlSwitchResponse: CodedResponse {}
