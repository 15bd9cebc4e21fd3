internal import EventLoop
internal import Syscalls

/// Connections that exceed the `connection_creation_rate` of their address.
///
/// A client whose connection is closed at once would reconnect at once. So each is kept unread for a while, and closed
/// then.
final class RefusedConnections {
    private var count = 0

    /// Bounds the descriptors that refused connections hold; further ones are closed at once.
    private static let maxCount = 1000

    /// Closes a connection after so long.
    func hold(_ client: ClientSocket, milliseconds: Int64, on events: EventLoop) {
        guard count < Self.maxCount else { return }
        count += 1
        events.schedule(at: events.now.advanced(byMilliseconds: milliseconds)) { [self] in
            count -= 1
            withExtendedLifetime(client) {}
        }
    }
}
