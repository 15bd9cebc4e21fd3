internal import EventLoop
internal import Syscalls

/// Connections of a loop that wait for room in the ledger of memory in flight, in order.
///
/// Memory is given back on any loop, and nobody tells: the line is tried again every few
/// milliseconds.
final class MemoryWaitQueue {
    private var line: [ClientConnection] = []
    /// Since when somebody has stood here.
    private var since = Instant.distantFuture

    private static let retryMs: Int64 = 5

    /// Whether nobody waits.
    var isEmpty: Bool { line.isEmpty }

    /// Puts a connection at the end.
    func add(_ connection: ClientConnection) {
        if line.isEmpty {
            since = connection.loop.events.now
            retryLater(on: connection.loop)
        }
        line.append(connection)
    }

    private func retryLater(on loop: GatewayLoop) {
        let next = loop.events.now.advanced(byMilliseconds: Self.retryMs)
        loop.events.schedule(at: next) { [unowned self, unowned loop] in
            self.retry(on: loop)
        }
    }

    private func retry(on loop: GatewayLoop) {
        let waiting = line
        line = []
        let since = since
        var isAnyPutOff = false
        for connection in waiting {
            // Where one request found no memory, those behind it would be decoded in vain.
            guard !(isAnyPutOff && connection.isPutOff && !connection.isClosed) else {
                line.append(connection)
                continue
            }
            connection.retryReading()
            // Only one that stands in line again: with it there is a timer for the others.
            isAnyPutOff =
                isAnyPutOff
                || connection.isPutOff && connection.isThirsty && !connection.isClosed
        }
        guard !line.isEmpty else { return }
        self.since = since
        if loop.events.now.milliseconds(since: since) > GatewayLoop.stalledMs {
            loop.closeStalled()
        }
    }

    /// Empties the queue: the broker stops, and nobody is read any more.
    func leave() {
        for connection in line {
            connection.isThirsty = false
        }
        line = []
    }
}
