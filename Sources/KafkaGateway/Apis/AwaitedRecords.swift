import ClusterCoordination
import ClusterReplication
import Configuration
import KafkaMessages
import KafkaProtocol
import Syscalls

/// A coordinator's response, delayed until the records on which it depends are committed.
struct AwaitedRecords<Response: ResponseMessage>: Waiting {
    let deadline: Instant
    private let goals: [CommitGoal]
    private let header: ReplyHeader
    private let response: Response
    /// The response if the records are not committed in time, or if a leader epoch has changed.
    private let late: Response

    var watched: [ObjectIdentifier] { goals.map { ObjectIdentifier($0.replica) } }
    var isAwaitedAtStop: Bool { true }

    /// One request for each upload would be too few for asynchronous commits, and for the transactions of a broker.
    var allowsPipelining: Bool { goals.first?.replica.commitsSlowly == true }

    /// Answers at once where everything is committed, else waits for it, as long as
    /// `offsets.commit.timeout.ms` lets it.
    static func outcome(
        _ response: Response, after offset: Offset, in partition: some CoordinatedPartition,
        late: Response, _ context: RequestContext
    ) -> Outcome {
        outcome(response, after: [partition.goal(offset)], late: late, context)
    }

    /// As ``outcome(_:after:in:late:_:)``, for an answer out of several partitions.
    static func outcome(
        _ response: Response, after goals: [CommitGoal], late: Response, _ context: RequestContext
    ) -> Outcome {
        let timeout = context.loop.configuration.offsets.commitTimeoutMs
        var awaited = AwaitedRecords(
            deadline: context.loop.now.advanced(byMilliseconds: timeout), goals: goals,
            header: context.replyHeader, response: response, late: late)
        return awaited.finish(in: context.loop).map(Outcome.reply) ?? .wait(awaited)
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        for goal in goals {
            guard !goal.replica.watch(before: goal.offset, tell: loop.mailbox) else {
                return loop.isDue(deadline) ? header.reply(late) : nil
            }
            guard goal.isReached else { return header.reply(late) }
        }
        return header.reply(response)
    }
}
