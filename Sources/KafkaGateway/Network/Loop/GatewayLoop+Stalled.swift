internal import EventLoop
internal import KafkaGateway
internal import Syscalls

/// While clients of any loop wait for memory, who keeps some and moves nothing is let go.
extension GatewayLoop {
    /// A connection that keeps others waiting for memory is let go after so long without a byte.
    static let stalledMs: Int64 = 5000
    /// Where no connection is stalled, none is looked for again before so long.
    private static let pauseMs: Int64 = 250

    /// Starts a search that closes the connection that keeps most, of all loops; one at a time,
    /// since what it gives back may be enough.
    func closeStalled() {
        guard !isSeekingStalled else { return }
        isSeekingStalled = true
        join(StalledSearch(hops: 2 * shared.doors.count))
    }

    /// Does this loop's part in a search, and passes it on.
    func join(_ search: StalledSearch) {
        guard search.hops > 0 else {
            end(search)
            return
        }
        var search = search
        if search.hops > shared.doors.count {
            search.note(stalled?.stall, on: index)
        } else if let found = search.found, found.loop == index, let stalled,
            stalled.stall == found.stall
        {
            // Another loop's search may have closed it meanwhile: then that may be enough.
            stalled.connection.close(because: .memory)
        }
        search.hops -= 1
        shared.doors[(index + 1) % shared.doors.count].arrivals.post(.stalled(search))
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

    /// The connection of this loop that is to go first.
    private var stalled: (stall: Stall, connection: ClientConnection)? {
        connections.values.lazy
            .compactMap { connection in connection.stall.map { ($0, connection) } }
            .max { $0.0 < $1.0 }
    }
}

/// Goes round all loops twice: first each says what is stalled there, then the one that has the
/// greatest closes it.
struct StalledSearch: Sendable {
    /// How often it is passed on yet.
    var hops: Int
    /// The greatest so far.
    private(set) var found: (stall: Stall, loop: Int)?

    init(hops: Int) {
        self.hops = hops
    }

    fileprivate mutating func note(_ stall: Stall?, on loop: Int) {
        guard let stall else { return }
        if let found, found.stall >= stall { return }
        found = (stall, loop)
    }
}

/// What a connection keeps that moves nothing; the greatest goes first.
struct Stall: Comparable, Sendable {
    let cause: Cause
    let byteCount: Int

    /// Why it moves nothing; the last cause is closed first.
    enum Cause: Int {
        /// The broker does not read it: it waits for memory itself, is throttled, or waits for an answer.
        case unread
        /// The client could have moved a byte, or has sent much behind a request that waits.
        case silent
        /// The client has gone.
        case gone
    }

    static func < (left: Stall, right: Stall) -> Bool {
        (left.cause.rawValue, left.byteCount) < (right.cause.rawValue, right.byteCount)
    }
}

extension ClientConnection {
    /// A client with so many bytes behind a request that waits counts as silent.
    private static let manyBytesBehind = 16 << 10

    /// What it keeps from others; nil where it has moved a byte lately, or waits for a disk.
    ///
    /// One whose request is whole, and waits only for memory, has twice as long: by then all those
    /// have gone that had stalled when it began to wait, or soon after.
    fileprivate var stall: Stall? {
        let byteCount = charged + outgoingCharged
        let timeoutMs = GatewayLoop.stalledMs * (isPutOff ? 2 : 1)
        guard byteCount > 0, loop.events.now.milliseconds(since: lastActive) > timeoutMs,
            let cause = stallCause(byteCount)
        else { return nil }
        return Stall(cause: cause, byteCount: byteCount)
    }

    private func stallCause(_ byteCount: Int) -> Stall.Cause? {
        guard endedAt == nil else { return .gone }
        guard waits.isEmpty else {
            // What waits for a disk alone is soon over.
            guard !waits.allSatisfy(\.waiting.isAwaitedAtStop) else { return nil }
            return byteCount < Self.manyBytesBehind ? .unread : .silent
        }
        return outgoingCharged == 0 && (isThirsty || muteTimer != nil) ? .unread : .silent
    }
}
