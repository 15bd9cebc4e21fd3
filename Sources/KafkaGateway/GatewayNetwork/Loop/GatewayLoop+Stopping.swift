internal import EventLoop
internal import KafkaGateway
internal import Syscalls

/// The shutdown of a loop: it stops accepting, answers the waiting requests, and ends within a second.
extension GatewayLoop {
    /// How long a stopping loop waits for records to reach the disk; half of ``stopLimitMs``, so that the replies can
    /// still be sent.
    private static let stopTimeoutMs: Int64 = 400
    /// When the remaining connections are closed, so that ``Gateway/stop()`` takes less than a second.
    private static let stopLimitMs: Int64 = 800

    func stop() {
        guard !isStopping else { return }
        isStopping = true
        for listener in listeners {
            listener.stop()
        }
        listeners = []
        memoryQueue.leave()
        askAll(isLast: false)
        let now = events.now
        events.schedule(at: now.advanced(byMilliseconds: Self.stopTimeoutMs)) { [unowned self] in
            self.askAll(isLast: true)
        }
        events.schedule(at: now.advanced(byMilliseconds: Self.stopLimitMs)) { [unowned self] in
            for connection in self.connections.values {
                connection.close(because: .stop)
            }
            self.events.stop()
        }
        if connections.isEmpty { events.stop() }
    }

    /// Makes every connection answer its waiting requests with what is available.
    private func askAll(isLast: Bool) {
        for connection in connections.values {
            connection.stop(isLast: isLast)
        }
    }
}
