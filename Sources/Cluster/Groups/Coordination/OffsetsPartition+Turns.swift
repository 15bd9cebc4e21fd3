package import ClusterMetadata
import ClusterReplication
package import EventLoop
import KafkaProtocol
import Syscalls

/// How a request stands that waits for other members of its group.
package enum GroupTurn<Answer: Sendable>: Sendable {
    /// The others have yet to do their part.
    case waits
    /// There is an answer, but the records that it rests on are not committed yet.
    case isFiled
    case answered(Result<Answer, GroupError>)
}

/// Whom to tell when the answer to a waiting request has been filed: only the loop that has its connection, and there
/// only that request.
package struct TurnWatch: Sendable {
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
    struct Turn: Sendable {
        var filed: Filed?
        var watch: TurnWatch?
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
    package func takeJoined(_ ticket: GroupTicket, tell watch: TurnWatch) -> GroupTurn<JoinAnswer> {
        take(ticket, tell: watch) { answer in
            guard case .joined(let joined) = answer else {
                preconditionFailure("a join is answered as a sync")
            }
            return joined
        }
    }

    /// As ``takeJoined(_:tell:)``, for a SyncGroup.
    package func takeSynced(_ ticket: GroupTicket, tell watch: TurnWatch) -> GroupTurn<SyncAnswer> {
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
        _ ticket: GroupTicket, tell watch: TurnWatch,
        _ read: (Answer) -> Result<Value, GroupError>
    ) -> GroupTurn<Value> {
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
        let isCommitted = replica.hasCommitted(filed.goal)
        return .answered(isCommitted ? read(filed.answer) : .failure(.notCoordinator))
    }

    /// Tells loops that answers were filed; called without the lock.
    func tell(_ watches: [TurnWatch]) {
        for watch in watches {
            watch.mailbox.post(.advanced(watch.object))
        }
    }
}

extension OffsetsPartition.State {
    /// Files what waiting requests are answered; those whose connections are gone are not.
    ///
    /// - Returns: whom to tell.
    mutating func file(_ effects: ClassicGroup.Effects, goal: Offset) -> [TurnWatch] {
        effects.joined.compactMap { ticket, answer in
            file(.init(answer: .joined(answer), goal: goal), under: ticket)
        }
            + effects.synced.compactMap { ticket, answer in
                file(.init(answer: .synced(answer), goal: goal), under: ticket)
            }
    }

    private mutating func file(
        _ filed: OffsetsPartition.Filed, under ticket: GroupTicket
    ) -> TurnWatch? {
        waiting[ticket]?.filed = filed
        return waiting[ticket]?.watch
    }
}
