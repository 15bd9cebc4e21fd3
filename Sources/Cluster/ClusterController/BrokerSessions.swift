package import ClusterMetadata
package import KafkaProtocol
package import Syscalls

/// The sessions of the brokers: when each sent its last heartbeat, and how far it has replayed the metadata (KIP-631).
///
/// Sessions exist only in memory. A new controller gives every broker a full session timeout.
package struct BrokerSessions: Sendable {
    private var sessions: [Int32: Session] = [:]

    private struct Session {
        /// The broker's epoch: what an earlier incarnation of it says does not count.
        var epoch: Int64
        var lastHeartbeat: Instant
        /// The last record of the metadata log that the broker has replayed.
        var metadataOffset = Offset(rawValue: -1)
        /// What the others must have replayed before the broker may end; nil while it does not want to.
        var shutdownOffset: Offset?
        /// Whether the connection of its last heartbeat is open.
        var isConnected = false
    }

    package init() {}

    /// How many brokers it watches.
    package var count: Int { sessions.count }

    // MARK: Heartbeats

    /// Renews a broker's session as soon as its heartbeat arrives.
    ///
    /// The rest of the heartbeat may have to wait for the controller's lock, and that wait must not end the session.
    package mutating func renew(_ broker: Int32, epoch: Int64, at now: Instant) {
        guard let session = sessions[broker], session.epoch == epoch else { return }
        sessions[broker]?.lastHeartbeat = max(now, session.lastHeartbeat)
    }

    /// Notes what a registered broker has replayed; its session begins if there is none.
    package mutating func note(
        _ broker: Int32, epoch: Int64, metadataOffset: Offset, at now: Instant
    ) {
        begin(broker, epoch: epoch, at: now)
        sessions[broker]?.metadataOffset = metadataOffset
        sessions[broker]?.isConnected = true
        renew(broker, epoch: epoch, at: now)
    }

    /// Begins a session for an incarnation of a broker that has none.
    package mutating func begin(_ broker: Int32, epoch: Int64, at now: Instant) {
        guard sessions[broker]?.epoch != epoch else { return }
        sessions[broker] = Session(epoch: epoch, lastHeartbeat: now)
    }

    /// Ends the session of a broker, whose next incarnation may then register at once.
    package mutating func end(_ broker: Int32) { sessions[broker] = nil }

    /// Forgets all brokers but these.
    package mutating func keep(only brokers: some Collection<Int32>) {
        guard sessions.keys.contains(where: { !brokers.contains($0) }) else { return }
        sessions = sessions.filter { brokers.contains($0.key) }
    }

    /// Gives every broker a full session timeout, after a pause in which the controller could receive no heartbeats.
    package mutating func renewAll(at now: Instant) {
        for broker in sessions.keys { sessions[broker]?.lastHeartbeat = now }
    }

    // MARK: Silence

    /// Whether this incarnation of a broker has sent a heartbeat within the session timeout.
    package func isAlive(
        _ broker: Int32, epoch: Int64, at now: Instant, timeoutMs: Int64
    ) -> Bool {
        guard let session = sessions[broker], session.epoch == epoch else { return false }
        return now <= session.lastHeartbeat.advanced(byMilliseconds: timeoutMs)
    }

    /// Returns the session state of a broker; an unfenced broker without a session yet counts as disconnected, not
    /// ended.
    package func state(of broker: BrokerImage, at now: Instant, timeoutMs: Int64) -> SessionState {
        guard let session = sessions[broker.id], session.epoch == broker.epoch else {
            return broker.isFenced ? .ended : .disconnected
        }
        guard isAlive(broker.id, epoch: broker.epoch, at: now, timeoutMs: timeoutMs) else {
            return .ended
        }
        return session.isConnected ? .connected : .disconnected
    }

    /// Whether the controller would notice the end of the broker's process: it has a connection with heartbeats.
    package func isConnected(_ broker: Int32) -> Bool { sessions[broker]?.isConnected ?? false }

    /// Notes that the connection of a broker's heartbeats has ended.
    package mutating func disconnect(_ broker: Int32) { sessions[broker]?.isConnected = false }

    // MARK: Controlled shutdown

    /// Makes a broker wait until the others have replayed all up to `offset`; the first call counts.
    package mutating func awaitShutdown(of broker: Int32, until offset: Offset) {
        guard let session = sessions[broker], session.shutdownOffset == nil else { return }
        sessions[broker]?.shutdownOffset = offset
    }

    /// Whether a broker is in a controlled shutdown.
    package func isShuttingDown(_ broker: Int32) -> Bool {
        sessions[broker]?.shutdownOffset != nil
    }

    /// The last offset of the metadata that all of these brokers have reported; nil if there are none.
    package func metadataOffset(ofAll brokers: some Sequence<Int32>) -> Offset? {
        brokers.map { sessions[$0]?.metadataOffset ?? Offset(rawValue: -1) }.min()
    }

    /// Whether a broker that shuts down may end: all of `others` know who leads in its place.
    package func mayEnd(_ broker: Int32, others: some Sequence<Int32>) -> Bool {
        guard let goal = sessions[broker]?.shutdownOffset else { return false }
        return metadataOffset(ofAll: others.filter { $0 != broker && !isShuttingDown($0) }) ?? goal
            >= goal
    }
}
