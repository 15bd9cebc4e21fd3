import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterPeers
package import ClusterShares
import Configuration
import KafkaMessages
package import KafkaProtocol
import Syscalls

/// Brings calls to the share coordinators, on this broker or on others.
///
/// A call that finds its coordinator away or loading is repeated in each round of periodic tasks, until
/// `share.coordinator.write.timeout.ms` is over; only ``ShareGroupDriver`` repeats a deletion. No answer is given from
/// within the call that asks for it.
///
/// Any thread may call it, and no call blocks. `then` is called once, on any thread and with no lock held; it must not
/// wait. After `coordinatorNotAvailable` a write may or may not have taken effect.
package final class ShareStateClient: Sendable {
    private struct Pending {
        let call: ShareStateCall
        let deadline: Instant
        let then: @Sendable (ShareStateAnswer) -> Void
    }

    /// What the calls of one request have in common.
    private struct Route: Hashable {
        let node: Int32
        let groupID: String
        let kind: ShareStateCall.Kind
    }

    /// The calls that wait until a request of their route is answered; they then share the next one.
    private struct Queue {
        var waiting: [Pending] = []
        var requestCount: Int = 0
    }

    /// The requests in flight on one route; further calls wait, and are batched.
    private static let maxRequestsOfRoute: Int = 2
    /// Bounds the size of one request.
    private static let maxCallsOfRequest: Int = 500
    /// A call that is younger does not wait for the usual round: its coordinator's topic may be about to appear.
    private static let hasteMs: Int64 = 500

    private let core: BrokerCore
    private let commits: CommitWaits
    private let topicCreator: AutoTopicCreator
    private let queues: Lock<[Route: Queue]> = Lock([:])
    private let postponed: Lock<[Pending]> = Lock([])
    private let callCount: Lock<Int64> = Lock(0)

    init(_ core: BrokerCore, commits: CommitWaits, topicCreator: AutoTopicCreator) {
        self.core = core
        self.commits = commits
        self.topicCreator = topicCreator
    }

    /// Replaces the state by a start offset, unless its state epoch is higher or the partition has a later leader.
    package func initialize(
        _ key: SharePartitionKey, stateEpoch: Int32, startOffset: Int64, leaderEpoch: Int32,
        then: @escaping @Sendable (ErrorCode) -> Void
    ) {
        let state = ShareState(stateEpoch: stateEpoch, startOffset: startOffset)
        var call: ShareStateCall = ShareStateCall(.initialize, key, state: state)
        call.rewindEpoch = leaderEpoch
        ask(call) { then($0.code) }
    }

    /// Reads the committed state, and fences the leaders of earlier epochs.
    ///
    /// The answer is `invalidRequest` if the group's coordinator has not initialized the state.
    package func read(
        _ key: SharePartitionKey, leaderEpoch: Int32,
        then: @escaping @Sendable (ErrorCode, ShareState) -> Void
    ) {
        ask(ShareStateCall(.read, key, leaderEpoch: leaderEpoch)) { answer in
            // Kafka's response lacks the count.
            var state = answer.state
            state.deliveryCompleteCount = state.finishedCount
            then(answer.code, state)
        }
    }

    /// Tells the epoch of the leader that has last read the state; 0 if none has.
    package func lastLeaderEpoch(
        of key: SharePartitionKey, then: @escaping @Sendable (ErrorCode, Int32) -> Void
    ) {
        ask(ShareStateCall(.summarize, key)) { then($0.code, $0.leaderEpoch) }
    }

    /// Merges a change into the state, and answers when it is committed.
    ///
    /// The start offset never goes back, and a finished record stays finished.
    package func write(
        _ state: ShareState, of key: SharePartitionKey, leaderEpoch: Int32,
        then: @escaping @Sendable (ErrorCode) -> Void
    ) {
        ask(ShareStateCall(.write, key, leaderEpoch: leaderEpoch, state: state)) { then($0.code) }
    }

    /// Makes several calls; `then` gets the answers in their order.
    package func ask(
        all calls: [ShareStateCall], then: @escaping @Sendable ([ShareStateAnswer]) -> Void
    ) {
        let gathering = ResponseCollector(count: calls.count, then: then)
        for (place, call) in calls.enumerated() { ask(call) { gathering.give($0, at: place) } }
    }

    var tasks: [PeriodicTask] {
        [
            PeriodicTask(loading: core.shareCoordinator, core.brokerLog),
            PeriodicTask { [self] _ in
                for pending in postponed.withLock({ exchange(&$0, with: []) }) { route(pending) }
            },
            PeriodicTask(everyMs: 1000) { [core] round in
                guard core.isServing, core.image.hasShareGroups else { return }
                core.shareCoordinator.tidy(
                    image: { core.image }, now: round.now, wallTime: round.wallTime)
            },
        ]
    }

    /// Makes one call.
    func ask(_ call: ShareStateCall, then: @escaping @Sendable (ShareStateAnswer) -> Void) {
        let deadline = core.clock().advanced(
            byMilliseconds: core.configuration.shares.writeTimeoutMs)
        var call: ShareStateCall = call
        call.sequence = callCount.withLock { count in
            count += 1
            return count
        }
        route(Pending(call: call, deadline: deadline, then: then))
    }

    private func route(_ pending: Pending) {
        let image = core.image
        let call = pending.call
        guard image.hasShareGroups else {
            return finish(pending, .init(.unsupportedVersion), after: nil)
        }
        let place = call.key.coordinator(in: image)
        if let node = place?.leader, node >= 0, node != core.nodeID {
            let route = Route(node: node, groupID: call.key.groupID, kind: call.kind)
            return sendNext(of: route) { $0.waiting.append(pending) }
        }
        if place == nil {
            // If it cannot be made, the call ends without a coordinator.
            _ = try? topicCreator.createAutomatically(TopicName.shareGroupState, now: core.wallTime)
        }
        let (answer, goal) = core.shareCoordinator.perform(
            call, at: place?.index, in: image, now: core.wallTime)
        finish(pending, answer, after: goal)
    }

    private func finish(_ pending: Pending, _ answer: ShareStateAnswer, after goal: CommitGoal?) {
        commits.after(goal) { [weak self] in self?.finish(pending, $0 ? answer : nil) }
    }

    /// Tells the answer, unless there is none or a later attempt may get a better one.
    private func finish(_ pending: Pending, _ answer: ShareStateAnswer?) {
        if let answer {
            switch answer.code {
            case .notCoordinator, .coordinatorNotAvailable, .coordinatorLoadInProgress: break
            // The coordinator has an older image.
            case .unknownTopicOrPartition where pending.call.key.exists(in: core.image): break
            default: return pending.then(answer)
            }
        }
        guard pending.call.kind == .delete || core.clock() >= pending.deadline else {
            postponed.withLock { $0.append(pending) }
            let leftMs = pending.deadline.milliseconds(since: core.clock())
            let ageMs = core.configuration.shares.writeTimeoutMs - leftMs
            if ageMs < Self.hasteMs { core.signal.hasten() }
            return
        }
        commits.after(nil) { _ in pending.then(.init(.coordinatorNotAvailable)) }
    }

    // MARK: Other brokers

    private func sendNext(of route: Route, after change: (inout Queue) -> Void) {
        let batch: [Pending] = queues.withLock { queues in
            var queue = queues.removeValue(forKey: route) ?? Queue()
            defer { if queue.requestCount > 0 { queues[route] = queue } }
            change(&queue)
            guard queue.requestCount < Self.maxRequestsOfRoute, !queue.waiting.isEmpty else {
                return []
            }
            // A response names each key once.
            var keys: Set<SharePartitionKey> = []
            let batch = Array(
                queue.waiting.prefix {
                    keys.count < Self.maxCallsOfRequest && keys.insert($0.call.key).inserted
                })
            queue.waiting.removeFirst(batch.count)
            queue.requestCount += 1
            return batch
        }
        guard !batch.isEmpty else { return }
        switch route.kind {
        case .initialize: send(batch, as: InitializeShareGroupStateRequest.self, route)
        case .read: send(batch, as: ReadShareGroupStateRequest.self, route)
        case .write: send(batch, as: WriteShareGroupStateRequest.self, route)
        case .delete: send(batch, as: DeleteShareGroupStateRequest.self, route)
        case .summarize: send(batch, as: ReadShareGroupStateSummaryRequest.self, route)
        }
    }

    private func send<Request: ShareStateRequest>(
        _ batch: [Pending], as type: Request.Type, _ route: Route
    ) {
        core.askBroker(
            route.node, Request(batch.map { $0.call }), over: .shareState,
            timeoutMs: core.configuration.shares.writeTimeoutMs
        ) { [weak self] result in
            self?.take(try? result.get().answers(of: route.groupID), to: batch, route)
        }
    }

    private func take(
        _ answers: [SharePartitionKey: ShareStateAnswer]?, to batch: [Pending], _ route: Route
    ) {
        // Those who wait for a node that does not answer look for their coordinator again.
        var stranded: [Pending] = []
        for pending in batch { finish(pending, answers?[pending.call.key]) }
        sendNext(of: route) { queue in
            queue.requestCount -= 1
            if answers == nil { swap(&stranded, &queue.waiting) }
        }
        for pending in stranded { finish(pending, nil) }
    }
}
