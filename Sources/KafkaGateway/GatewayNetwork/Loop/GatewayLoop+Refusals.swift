internal import EventLoop
internal import KafkaGateway
internal import Syscalls
internal import Telemetry

/// Reports refused requests and clients, each kind at most once in ten seconds.
extension GatewayLoop {
    /// Reports a request that is too large, with the limit.
    func logTooLarge(_ size: Int, largest: Int, from client: ConnectionInfo) {
        guard let count = tooLarge.take(now: events.now) else { return }
        shared.log.warning(
            "a request is too large, or its size is negative; its connection is closed",
            [
                "size": "\(size)", "largestRequest": "\(largest)",
                "peer": "\(client.peerAddress)", "sinceLastTold": "\(count)",
            ])
    }

    /// Reports a client whose TLS handshake failed, and why.
    func logFailedHandshake(_ failure: String, from client: ConnectionInfo) {
        guard let count = failedHandshakes.take(now: events.now) else { return }
        shared.log.warning(
            "the TLS handshake of a client failed",
            [
                "reason": failure, "peer": "\(client.peerAddress)", "listener": client.listener,
                "sinceLastTold": "\(count)",
            ])
    }

    /// Reports a refused client, and why it was refused.
    func logRefused(_ peer: SocketAddress?, because reason: String) {
        guard let count = refusedClients.take(now: events.now) else { return }
        shared.log.warning(
            "a client was refused",
            [
                "peer": peer.map { "\($0)" } ?? "unknown", "reason": reason,
                "sinceLastTold": "\(count)",
            ])
    }
}

/// Allows a log line once in ten seconds, and counts the events in between.
struct LineLimit {
    private var count = 0
    private var next = Instant(nanoseconds: 0)

    /// Keeps a client that retries in a loop from flooding the log.
    private static let pauseMs: Int64 = 10_000

    /// Counts an event.
    ///
    /// - Returns: the number of events since the last line, or nil if no line may be written now.
    mutating func take(now: Instant) -> Int? {
        count += 1
        guard now >= next else { return nil }
        next = now.advanced(byMilliseconds: Self.pauseMs)
        defer { count = 0 }
        return count
    }
}
