import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterShares
import Configuration
import KafkaProtocol
import Security
import Syscalls

/// An API by which brokers call a share coordinator (KIP-932).
///
/// All these APIs work alike: the call is performed for each partition at once, and the response waits until the state
/// records are committed. A partition whose commit fails or times out gets COORDINATOR_NOT_AVAILABLE.
protocol ShareStateApi: Api where Request: ShareStateRequest {}

extension ShareStateApi {
    package static func authorize(_ request: inout Request, _ access: Access) -> Refusal<
        Request.Response
    >? {
        guard let code = access.refusal(.cluster) else { return nil }
        let keys = request.calls.map { $0.key }
        return .whole(
            .init(
                keys.map { _ in ShareStateAnswer(code, "Cluster authorization failed.") }, of: keys)
        )
    }

    package static func begin(
        _ request: Request, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        // Kafka answers such a request with no results.
        let isEmpty = request.groupId.isEmpty || request.topics.contains { $0.partitions.isEmpty }
        let header = context.replyHeader
        return AwaitedStates.outcome(of: isEmpty ? [] : request.calls, context) {
            header.reply(Request.Response($0, of: $1))
        }
    }
}

/// Answers of the share coordinator that wait for their records to be committed.
private struct AwaitedStates: Waiting {
    typealias Respond = ([ShareStateAnswer], [SharePartitionKey]) -> Reply

    let deadline: Instant
    let keys: [SharePartitionKey]
    let results: [(answer: ShareStateAnswer, goal: CommitGoal?)]
    let respond: Respond

    var watched: [ObjectIdentifier] {
        results.compactMap { $0.goal.map { ObjectIdentifier($0.replica) } }
    }
    var isAwaitedAtStop: Bool { true }
    var allowsPipelining: Bool { true }
    var keptByteCount: Int { 160 * keys.count }

    static func outcome(
        of calls: [ShareStateCall], _ context: RequestContext, respond: @escaping Respond
    ) -> Outcome {
        let loop = context.loop
        let core = context.broker.core
        let image = core.image
        let results = calls.map { call in
            let index =
                image.hasShareGroups && loop.stance != .isWithdrawn
                ? call.key.coordinator(in: image)?.index : nil
            return core.shareCoordinator.perform(call, at: index, in: image, now: loop.wallTime)
        }
        // Only reads return batches, so closing the connection for lack of memory is safe: the caller can retry.
        let batchCount = results.reduce(0) { $0 + $1.answer.state.batches.count }
        guard batchCount == 0 || context.hasRoom(for: batchCount, each: 64) else {
            return .close(.responseSize)
        }
        var awaited = AwaitedStates(
            deadline: loop.now.advanced(byMilliseconds: loop.configuration.shares.writeTimeoutMs),
            keys: calls.map { $0.key }, results: results, respond: respond)
        return awaited.finish(in: loop).map(Outcome.reply) ?? .wait(awaited)
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        if !loop.isDue(deadline),
            results.contains(where: { $0.goal?.watch(tell: loop.mailbox) == true })
        {
            return nil
        }
        return respond(
            results.map {
                $0.goal?.isReached ?? true ? $0.answer : .init(.coordinatorNotAvailable)
            }, keys)
    }
}
