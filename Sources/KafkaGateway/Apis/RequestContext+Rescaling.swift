import ClusterBroker
import ClusterGroups
import ClusterMetadata
import ClusterTransactions
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// What the coordinators do about the switch of a rescaling.
///
/// Kafka's protocol cannot tell a client of new partitions, and clients ask for metadata only every five minutes. But they
/// all ask at once when a connection ends. So a coordinator ends the connection of a client that has missed a switch.
extension RequestContext {
    /// By this time after a switch, clients with default settings have asked by themselves.
    private static let refreshMs: Int64 = 300_000
    /// A leader that has connected again gets this time to rebalance.
    private static let rebalanceMs: Int64 = 2000
    /// An assignment that is so much younger than a switch may lack the children on purpose.
    private static let assigningMs: Int64 = 10_000

    /// Whether clients may not have noticed a switch at this time yet.
    func isRecent(switchMs: Int64) -> Bool { switchMs > loop.wallTime.rawValue - Self.refreshMs }

    private var hasRecentSwitch: Bool { image.switchTimesMs.values.contains(where: isRecent) }

    /// Answers the leader of a classic group that has partitions of a topic, and none of those of its recent switch.
    ///
    /// Its connection ends. It must also join again, which makes the group rebalance, because librdkafka does not do that
    /// for the metadata that it gets in this way.
    func replyIfSwitchIsMissed(by request: HeartbeatRequest) -> Reply? {
        let first: Instant = connection.firstHeartbeat ?? loop.now
        connection.firstHeartbeat = first
        guard hasRecentSwitch, loop.now.milliseconds(since: first) >= Self.rebalanceMs,
            let partition = try? groups(of: request.groupId),
            let mustRebalance = missedSwitch(
                of: request.groupId, ledBy: request.memberId, partition)
        else { return nil }
        var response: HeartbeatResponse = HeartbeatResponse()
        if mustRebalance {
            response.errorCode = ErrorCode.rebalanceInProgress.rawValue
            partition.noteLeaderIsTold(in: request.groupId)
        }
        let last: Reply = reply(response)
        last.end = .rescaling
        return last
    }

    /// Gives the refusal of a transaction after a switch; a leader that is yet to hear of the rebalance hears that first.
    ///
    /// The application goes back to its committed offsets at the refusal. If the rebalance came a moment later, it would
    /// fall among the records that the application is polling again, and those would come a third time.
    func refusing(
        _ request: TxnOffsetCommitRequest, in partition: OffsetsPartition, with refusal: Reply
    ) -> Outcome {
        guard missedSwitch(of: request.groupId, ledBy: request.memberId, partition) == true else {
            return .reply(refusal)
        }
        return .wait(HeldRefusal(refusal, to: request.groupId, in: partition, now: loop.now))
    }

    /// Whether a classic group that has missed a switch must rebalance; nil if it has missed none, or another member leads it.
    private func missedSwitch(of group: String, ledBy member: String, _ partition: OffsetsPartition)
        -> Bool?
    {
        guard let (partitions, time) = partition.classicAssignment(of: group, ledBy: member) else {
            return nil
        }
        return timeOfSwitch(missedBy: partitions).map {
            time.milliseconds(since: Timestamp(rawValue: $0)) < Self.assigningMs
        }
    }

    /// Calls `abort`, and ends the connection without an answer if the transaction has missed a recent switch.
    ///
    /// The producer then has the new partitions before it gets the answer to its repeated request. If they came during its
    /// next transaction, that would fail too.
    func aborting(_ id: String, _ abort: () -> Outcome) -> Outcome {
        func open() -> Transaction? {
            (try? transactions(of: id).describe(id)).flatMap { $0.state == .ongoing ? $0 : nil }
        }
        guard hasRecentSwitch, let partitions = open()?.partitions,
            timeOfSwitch(missedBy: Array(partitions)) != nil
        else { return abort() }
        let outcome: Outcome = abort()
        return open() == nil ? .close(.rescaling) : outcome
    }

    /// The time of a recent switch of a topic, if there are partitions of that topic and none of its children.
    private func timeOfSwitch(missedBy partitions: [TopicPartition]) -> Int64? {
        Dictionary(grouping: partitions, by: \.topic).compactMap { topic, used in
            guard let step = image.topics[topic]?.scaling?.steps.last,
                isRecent(switchMs: step.timeMs),
                used.allSatisfy({ $0.partition.rawValue < step.children.lowerBound })
            else { return nil }
            return step.timeMs
        }.max()
    }

    /// Whether one of these topics is being rescaled, so that a commit of its offsets needs the latest metadata.
    ///
    /// A consumer passes over a parent's moved keys as soon as its leader knows of the switch. A coordinator that did not
    /// know yet would let the children inherit that offset, and the group would skip those keys. The controller
    /// does not switch while a coordinator has lost it, so only a topic that is already closed for its switch waits then.
    func isRescaling(_ topics: some Sequence<String>) -> Bool {
        !image.derivedTopics.isEmpty
            && topics.contains { topic in
                guard let attempt = image.topics[topic]?.scaling?.attempt, attempt.hidesMovedKeys
                else { return false }
                return attempt.phase == .closed || !loop.broker.core.hasLostController
            }
    }

    /// Calls `commit` when the broker has the latest metadata, or with false if that cannot be confirmed.
    func withLatestMetadata(keptByteCount: Int, commit: @escaping (_ isCurrent: Bool) -> Outcome)
        -> Outcome
    {
        var latest: LatestMetadata = LatestMetadata(in: loop)
        if let isCurrent = latest.proceed(in: loop) { return commit(isCurrent) }
        return .wait(
            DelayedWrite(after: latest, keptByteCount: keptByteCount) { isCurrent, _ in
                commit(isCurrent)
            })
    }
}

/// Waits until the broker has all changes of the metadata that were acknowledged before.
private struct LatestMetadata: Prerequisite {
    let deadline: Instant
    private let answer: Answer<Bool>

    init(in loop: LoopContext) {
        deadline = loop.now.advanced(byMilliseconds: loop.configuration.requests.timeoutMs)
        answer = Answer(to: loop)
        loop.broker.core.catchUpMetadata(answer.give)
    }

    var watched: [ObjectIdentifier] { [ObjectIdentifier(answer)] }

    mutating func proceed(in loop: LoopContext) -> Bool? {
        answer.current ?? (loop.isDue(deadline) ? false : nil)
    }
}

/// A refusal that waits until a heartbeat has told the group's leader to rebalance.
private struct HeldRefusal: Waiting {
    private(set) var deadline: Instant
    let watched: [ObjectIdentifier] = []
    private let end: Instant
    private let reply: Reply
    private let group: String
    private let partition: OffsetsPartition

    /// Two heartbeats take six seconds by default, and a transaction of Kafka Streams may take ten.
    private static let maxMs: Int64 = 7000
    private static let pollMs: Int64 = 100

    init(_ reply: Reply, to group: String, in partition: OffsetsPartition, now: Instant) {
        (self.reply, self.group, self.partition) = (reply, group, partition)
        deadline = now.advanced(byMilliseconds: Self.pollMs)
        end = now.advanced(byMilliseconds: Self.maxMs)
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        guard !loop.isDue(end), partition.awaitsLeader(of: group) else { return reply }
        deadline = loop.now.advanced(byMilliseconds: Self.pollMs)
        return nil
    }
}
