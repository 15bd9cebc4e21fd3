import ClusterGroups
import Configuration
import Syscalls

/// A JoinGroup that waits for the rebalance to end, or a SyncGroup that waits for the leader's assignment.
///
/// The request holds a ticket, under which the coordinator stores its result.
struct DelayedJoin<Answer: Sendable>: Waiting {
    /// The object that the loop watches; it advances when the answer is ready.
    private final class Filing {}

    let groupID: String
    let partition: OffsetsPartition
    let ticket: GroupTicket
    /// Takes the answer that is filed under the ticket.
    let take: (OffsetsPartition, GroupTicket, GroupRequestWatch) -> GroupRequestStatus<Answer>
    /// Encodes the result as a reply.
    let reply: (Result<Answer, GroupError>) -> Reply
    private let filing = Filing()
    private var isFiled = false
    /// When the first rebalance of the group ends, or when the time for the commit of its answer is up.
    private(set) var deadline = Instant.distantFuture

    init(
        for groupID: String, in partition: OffsetsPartition, ticket: GroupTicket,
        take:
            @escaping (OffsetsPartition, GroupTicket, GroupRequestWatch) -> GroupRequestStatus<
                Answer
            >,
        reply: @escaping (Result<Answer, GroupError>) -> Reply
    ) {
        self.groupID = groupID
        self.partition = partition
        self.ticket = ticket
        self.take = take
        self.reply = reply
    }

    /// The request watches its own ticket until the result is stored, and then the replica until the
    /// records are committed.
    ///
    /// Commits of other groups therefore do not wake it during the rebalance.
    var watched: [ObjectIdentifier] {
        [isFiled ? ObjectIdentifier(partition.replica) : ObjectIdentifier(filing)]
    }

    /// The outcome of a request that waits: its reply, if the answer is there already.
    func outcome(in loop: LoopContext) -> Outcome {
        var waiting = self
        return waiting.finish(in: loop).map(Outcome.reply) ?? .wait(waiting)
    }

    mutating func finish(in loop: LoopContext) -> Reply? {
        if let answer = takeAnswer(in: loop) { return reply(answer) }
        guard !loop.endsWaits, !isFiled || loop.now < deadline else {
            // The broker is stopping or cannot commit, or the client has gone. A live member looks up its coordinator again.
            abandon()
            return reply(.failure(.notAvailable))
        }
        guard !isFiled else { return nil }
        if loop.now >= deadline {
            partition.endInitialRebalance(of: groupID, now: loop.now, wallTime: loop.wallTime)
            if let answer = takeAnswer(in: loop) { return reply(answer) }
        }
        // A deadline in the past means that the rebalance could not be written; a periodic task retries it.
        let next = partition.initialRebalanceDeadline(of: groupID)
        deadline = next > loop.now ? next : .distantFuture
        return nil
    }

    private mutating func takeAnswer(in loop: LoopContext) -> Result<Answer, GroupError>? {
        switch take(partition, ticket, GroupRequestWatch(loop.mailbox, for: filing)) {
        case .waits: return nil
        case .isFiled:
            if !exchange(&isFiled, with: true) {
                deadline = loop.now.advanced(
                    byMilliseconds: loop.configuration.offsets.commitTimeoutMs)
            }
            return nil
        case .answered(let answer): return answer
        }
    }

    func abandon() {
        partition.abandon(ticket)
    }
}
