package import ClusterMetadata
import ClusterReplication
package import EventLoop
import KafkaProtocol
import Syscalls

/// The status of a JoinGroup or SyncGroup request that waits for other members of its group.
///
/// The request holds a ticket and blocks no thread. Whichever step completes the rebalance phase stores ("files") the
/// answer under the ticket and wakes the request's event loop. The answer is released only when the group's records are
/// committed, so a member never sees a state that a failover could undo.
package enum GroupRequestStatus<Answer: Sendable>: Sendable {
    /// There is no answer yet, because other members have yet to join or sync.
    case waits
    /// There is an answer, but the records that it rests on are not committed yet.
    case isFiled
    case answered(Result<Answer, GroupError>)
}

/// Identifies the event loop and the request to wake when the response to a waiting request is ready.
package struct GroupRequestWatch: Sendable {
    let mailbox: Mailbox<LoopEvent>
    let object: ObjectIdentifier

    /// The loop of the mailbox is told that `object` has advanced.
    package init(_ mailbox: Mailbox<LoopEvent>, for object: AnyObject) {
        self.mailbox = mailbox
        self.object = ObjectIdentifier(object)
    }
}

extension OffsetsPartition {
    /// A request that waits.
    struct PendingRequest: Sendable {
        var filed: Filed?
        var watch: GroupRequestWatch?
    }

    /// An answer, and what must be committed before it may be given.
    struct Filed: Sendable {
        let answer: Answer
        let goal: Offset
    }

    enum Answer: Sendable {
        case joined(Result<JoinAnswer, GroupError>)
        case synced(Result<SyncAnswer, GroupError>)
    }

    /// The answer to a JoinGroup that waits, if it is there and committed.
    ///
    /// `watch` is told when an answer has been filed, and its mailbox when the records have been committed. If these
    /// cannot be committed any more, the answer is a refusal.
    package func takeJoined(_ ticket: GroupTicket, tell watch: GroupRequestWatch)
        -> GroupRequestStatus<JoinAnswer>
    {
        take(ticket, tell: watch) { answer in
            guard case .joined(let joined) = answer else {
                preconditionFailure("a join is answered as a sync")
            }
            return joined
        }
    }

    /// As ``takeJoined(_:tell:)``, for a SyncGroup.
    package func takeSynced(_ ticket: GroupTicket, tell watch: GroupRequestWatch)
        -> GroupRequestStatus<SyncAnswer>
    {
        take(ticket, tell: watch) { answer in
            guard case .synced(let synced) = answer else {
                preconditionFailure("a sync is answered as a join")
            }
            return synced
        }
    }

    /// Forgets a request whose connection is gone; an answer that comes later is not kept.
    package func abandon(_ ticket: GroupTicket) {
        state.withLock { $0.waiting[ticket] = nil }
    }

    /// How many requests wait, or have an answer that was not taken yet.
    package var waitingCount: Int { state.withLock { $0.waiting.count } }

    private func take<Value>(
        _ ticket: GroupTicket, tell watch: GroupRequestWatch,
        _ read: (Answer) -> Result<Value, GroupError>
    ) -> GroupRequestStatus<Value> {
        let (filed, isServing) = state.withLock { state -> (Filed?, Bool) in
            state.waiting[ticket]?.watch = watch
            return (state.waiting[ticket]?.filed, state.phase == .serving)
        }
        guard let filed else {
            guard !isServing else { return .waits }
            abandon(ticket)
            return .answered(.failure(.notCoordinator))
        }
        guard !replica.watch(before: filed.goal, tell: watch.mailbox) else { return .isFiled }
        abandon(ticket)
        let isCommitted = replica.hasCommitted(filed.goal, inEpoch: epoch)
        return .answered(isCommitted ? read(filed.answer) : .failure(.notCoordinator))
    }

    /// Tells loops that answers were filed; called without the lock.
    func tell(_ watches: [GroupRequestWatch]) {
        for watch in watches {
            watch.mailbox.post(.advanced(watch.object))
        }
    }
}

extension OffsetsPartition.State {
    /// Stores the answers of waiting requests, except for requests that were abandoned.
    ///
    /// - Returns: the watches to wake.
    mutating func file(_ effects: ClassicGroup.Effects, goal: Offset) -> [GroupRequestWatch] {
        effects.joined.compactMap { ticket, answer in
            file(.init(answer: .joined(answer), goal: goal), under: ticket)
        }
            + effects.synced.compactMap { ticket, answer in
                file(.init(answer: .synced(answer), goal: goal), under: ticket)
            }
    }

    private mutating func file(
        _ filed: OffsetsPartition.Filed, under ticket: GroupTicket
    ) -> GroupRequestWatch? {
        waiting[ticket]?.filed = filed
        return waiting[ticket]?.watch
    }
}
