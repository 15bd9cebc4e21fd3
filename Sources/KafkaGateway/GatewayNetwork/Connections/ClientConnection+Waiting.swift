internal import EventLoop
internal import KafkaGateway
internal import KafkaProtocol
internal import Syscalls
import Telemetry

/// Tracks the requests that wait; the loop identifies each by the connection's token and its ticket in the reply queue.
extension ClientConnection {
    /// An estimate of a wait's own memory: its table entries, its timer and a small response.
    private static let waitByteCount = 512

    /// Keeps a place for the answer of a request that waits.
    func hold(for waiting: any Waiting, of api: ApiKey) {
        guard let token else { return }
        let ticket = replies.enter()
        let place = WaitKey(connection: token, ticket: ticket)
        let watched = waiting.watched
        let entry = enter(place, of: api, watching: watched)
        let deadline = waiting.deadline
        let kept = Self.waitByteCount + waiting.keptByteCount
        loop.memory.enter(kept, in: waiting.account)
        waits.append(
            PendingWait(
                ticket: ticket, waiting: waiting, watched: watched, entry: entry,
                timer: loop.events.schedule(at: deadline, onDeadline), deadline: deadline,
                charged: kept,
                api: api, begun: loop.events.now))
        if endedAt != nil { endWaits() }
    }

    /// Asks the requests whose time is up; each is answered, or gets a later deadline.
    func finishDue() {
        let now: Instant = loop.events.now
        while let due = waits.first(where: { $0.deadline <= now })?.ticket { finish(due) }
        proceed()
    }

    /// Tries to complete a waiting request, because an object that it watches has advanced or its time is up.
    func finish(_ ticket: ReplyQueue<Reply>.Ticket) {
        guard let token, let index = waits.firstIndex(where: { $0.ticket == ticket }) else {
            return
        }
        let appends = loop.context.appends
        loop.waits.takeMoved(by: waits[index].entry) { waits[index].waiting.noteMove(of: $0) }
        let answer: Reply? =
            loop.context.holds(waits[index].api, on: info)
            ? nil : waits[index].waiting.finish(in: loop.context)
        noteAppends(since: appends)
        _ = loop.memory.endWork()
        if exchange(&loop.memory.isAwaited, with: false) { loop.closeStalled() }
        if let reply = answer {
            let wait = waits.remove(at: index)
            forget(wait)
            loop.meter.waited(wait.api, from: wait.begun, to: loop.events.now)
            loop.meter.answered(wait.api, reply, on: metered)
            lastActive = loop.events.now
            if reply.throttleMs > 0 { mute(milliseconds: Int64(reply.throttleMs)) }
            if reply.end != .login { end = end ?? reply.end }
            replies.fill(ticket, with: reply)
        } else {
            waitOn(index, token: token)
        }
    }

    /// Updates the watches, the memory and the timer of a request that goes on waiting.
    private func waitOn(_ index: Int, token: ChannelToken) {
        let key = WaitKey(connection: token, ticket: waits[index].ticket)
        let watched = waits[index].waiting.watched
        if watched != waits[index].watched {
            loop.waits.remove(waits[index].entry, watching: waits[index].watched)
            waits[index].entry = loop.waits.add(key, watching: watched)
            waits[index].watched = watched
        }
        let kept = Self.waitByteCount + waits[index].waiting.keptByteCount
        loop.memory.enter(kept - waits[index].charged, in: waits[index].waiting.account)
        waits[index].charged = kept
        let deadline: Instant = max(waits[index].waiting.deadline, loop.context.earliestRetry)
        guard deadline != waits[index].deadline else { return }
        loop.events.cancel(waits[index].timer)
        waits[index].timer = loop.events.schedule(at: deadline, onDeadline)
        waits[index].deadline = deadline
    }

    /// Takes a request out of the loop's tables.
    func forget(_ wait: PendingWait) {
        loop.memory.enter(-wait.charged, in: wait.waiting.account)
        loop.events.cancel(wait.timer)
        guard !isClosed, wait.watched.count > 1, wait.watched == info.nextWatched else {
            return loop.waits.remove(wait.entry, watching: wait.watched)
        }
        removeSpareEntry()
        loop.waits.pass(wait.entry, to: nil)
        loop.memory.enter(wait.watched.count * Self.spareWatchByteCount, in: .fetches)
        spareEntry = (wait.entry, wait.watched)
    }

    private func enter(_ key: WaitKey, of api: ApiKey, watching watched: [ObjectIdentifier])
        -> LoopWaits.Token
    {
        guard spareEntry?.watched == watched, let spare = takeSpareEntry() else {
            if api == .fetch { removeSpareEntry() }
            return loop.waits.add(key, watching: watched)
        }
        loop.waits.pass(spare.entry, to: key)
        return spare.entry
    }

    func removeSpareEntry() {
        if let spare = takeSpareEntry() { loop.waits.remove(spare.entry, watching: spare.watched) }
    }

    private func takeSpareEntry() -> (entry: LoopWaits.Token, watched: [ObjectIdentifier])? {
        guard let spare = spareEntry.take() else { return nil }
        loop.memory.enter(-spare.watched.count * Self.spareWatchByteCount, in: .fetches)
        return spare
    }

    /// About what a partition of ``spareEntry`` takes in the loop's table.
    private static let spareWatchByteCount: Int = 80
}
