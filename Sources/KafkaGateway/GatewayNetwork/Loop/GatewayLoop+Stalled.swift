internal import EventLoop
internal import KafkaGateway
internal import Syscalls

/// Closes connections that hold memory without making progress while other clients wait for memory.
extension GatewayLoop {
    /// A connection counts as stalled after this time without a byte; a working client is much faster.
    static let stalledMs: Int64 = 5000
    /// The pause after a search that found nothing, because each search visits every connection.
    private static let pauseMs: Int64 = 250

    /// Starts a search over all loops for the worst stalled connection, and closes it.
    ///
    /// Only one is closed at a time, since its memory may be enough.
    func closeStalled() {
        guard !isSeekingStalled else { return }
        isSeekingStalled = true
        join(StalledSearch(hops: 2 * shared.inboxes.count))
    }

    /// Does this loop's part in a search, and passes it on.
    func join(_ search: StalledSearch) {
        guard search.hops > 0 else {
            end(search)
            return
        }
        var search = search
        if search.hops > shared.inboxes.count {
            search.note(stalled?.stall, on: index)
        } else if let found = search.found, found.loop == index, let stalled,
            stalled.stall == found.stall
        {
            // Only the stall that was found is closed. If another search has closed it, enough memory may be free.
            stalled.connection.close(because: .memory)
        }
        search.hops -= 1
        shared.inboxes[(index + 1) % shared.inboxes.count].arrivals.post(.stalled(search))
    }

    /// The search is back where it began.
    private func end(_ search: StalledSearch) {
        guard search.found == nil else {
            isSeekingStalled = false
            return
        }
        events.schedule(at: events.now.advanced(byMilliseconds: Self.pauseMs)) { [unowned self] in
            self.isSeekingStalled = false
        }
    }

    /// The connection of this loop that would be closed first.
    private var stalled: (stall: Stall, connection: ClientConnection)? {
        connections.values.lazy
            .compactMap { connection in connection.stall.map { ($0, connection) } }
            .max { $0.0 < $1.0 }
    }
}

/// A search for the worst stalled connection, which is passed around the ring of loops twice.
///
/// In the first round each loop adds its candidate. In the second, the loop that has the worst one closes it. So no
/// loop touches the connections of another.
struct StalledSearch: Sendable {
    /// How many more times it is passed on.
    var hops: Int
    /// The worst stall so far, and its loop.
    private(set) var found: (stall: Stall, loop: Int)?

    fileprivate mutating func note(_ stall: Stall?, on loop: Int) {
        guard let stall else { return }
        if let found, found.stall >= stall { return }
        found = (stall, loop)
    }
}

/// Why a connection makes no progress and how much memory it holds; the greatest is closed first.
struct Stall: Comparable, Sendable {
    let cause: Cause
    let byteCount: Int

    /// Why the connection makes no progress; later cases are closed first.
    enum Cause: Int {
        /// The broker does not read it: it waits for memory itself, is throttled, or waits for an answer.
        case unread
        /// The client could send or receive but does not, or has sent many bytes after a request that waits.
        case silent
        /// The client has gone.
        case gone
    }

    static func < (left: Stall, right: Stall) -> Bool {
        (left.cause.rawValue, left.byteCount) < (right.cause.rawValue, right.byteCount)
    }
}

extension ClientConnection {
    /// A client that has sent this many bytes after a waiting request counts as silent.
    private static let manyBytesBehind = 16 << 10

    /// The connection's stall; nil if it was active lately, or waits only for a disk.
    ///
    /// A complete request that waits only for memory gets twice the time. By then the connections that were stalled
    /// when it began to wait have been closed.
    fileprivate var stall: Stall? {
        let byteCount = charged + outgoingCharged
        let timeoutMs = GatewayLoop.stalledMs * (isPostponed ? 2 : 1)
        guard byteCount > 0, loop.events.now.milliseconds(since: lastActive) > timeoutMs,
            let cause = stallCause(byteCount)
        else { return nil }
        return Stall(cause: cause, byteCount: byteCount)
    }

    private func stallCause(_ byteCount: Int) -> Stall.Cause? {
        guard endedAt == nil else { return .gone }
        guard waits.isEmpty else {
            // Requests that wait only for a disk finish soon, and free their memory themselves.
            guard !waits.allSatisfy(\.waiting.isAwaitedAtStop) else { return nil }
            return byteCount < Self.manyBytesBehind ? .unread : .silent
        }
        return outgoingCharged == 0 && (isWaitingForMemory || muteTimer != nil) ? .unread : .silent
    }
}
