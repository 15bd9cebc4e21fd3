internal import EventLoop
internal import KafkaGateway
internal import Syscalls

/// The connections of a loop that wait for memory, in the order of their arrival.
///
/// Any loop can release memory, and the ledger sends no notification. So the queue retries on a timer.
final class MemoryWaitQueue {
    private var queue: [ClientConnection] = []
    /// Since when the queue has not been empty.
    private var since = Instant.distantFuture

    /// Short enough to add little latency; the timer runs only while a connection waits.
    private static let retryMs: Int64 = 5

    /// Whether nobody waits.
    var isEmpty: Bool { queue.isEmpty }

    /// Puts a connection at the end.
    func add(_ connection: ClientConnection) {
        if queue.isEmpty {
            since = connection.loop.events.now
            retryLater(on: connection.loop)
        }
        queue.append(connection)
    }

    private func retryLater(on loop: GatewayLoop) {
        let next = loop.events.now.advanced(byMilliseconds: Self.retryMs)
        loop.events.schedule(at: next) { [unowned self, unowned loop] in
            self.retry(on: loop)
        }
    }

    private func retry(on loop: GatewayLoop) {
        let waiting = queue
        queue = []
        let since = since
        var isAnyPostponed = false
        for connection in waiting {
            // If one request got no memory, those after it would be decoded in vain.
            guard !(isAnyPostponed && connection.isPostponed && !connection.isClosed) else {
                queue.append(connection)
                continue
            }
            connection.retryReading()
            // Only a connection that is queued again counts, because it has set the timer for the others.
            isAnyPostponed =
                isAnyPostponed
                || connection.isPostponed && connection.isWaitingForMemory && !connection.isClosed
        }
        guard !queue.isEmpty else { return }
        // Idle buffers only save time, and would add to the memory when it is at its highest.
        loop.pool.removeLarge()
        loop.memory.note(buffers: 0)
        self.since = since
        if loop.events.now.milliseconds(since: since) > GatewayLoop.stalledMs {
            loop.closeStalled()
        }
    }

    /// Empties the queue when the broker stops.
    func leave() {
        for connection in queue {
            connection.isWaitingForMemory = false
        }
        queue = []
    }
}
