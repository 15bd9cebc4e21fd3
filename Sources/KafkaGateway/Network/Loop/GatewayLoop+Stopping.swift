internal import EventLoop
internal import Syscalls

/// The end: no more connections, answers for what waits, and nothing left after a second.
extension GatewayLoop {
    /// What is on its way to the disk when the broker stops is waited for so long.
    private static let stopTimeoutMs: Int64 = 400
    /// When a stopping broker ends what connections are left.
    private static let stopLimitMs: Int64 = 800

    func stop() {
        guard !isStopping else { return }
        isStopping = true
        for listener in listeners {
            listener.stop()
        }
        listeners = []
        line.leave()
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

    /// Makes every connection answer what waits, with what there is.
    private func askAll(isLast: Bool) {
        for connection in connections.values {
            connection.stop(isLast: isLast)
        }
    }
}
