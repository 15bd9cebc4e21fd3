import KafkaMessages
package import Syscalls
package import Telemetry

/// Logs and counts the connections that the broker closes; all loops share one.
///
/// A client that is disconnected connects again at once. So each client gets one line a minute for each reason, and a
/// routine reason gets one for all clients. Each reason has its own limit of clients, so that a flood hides no other reason.
package final class ClosedConnections: Sendable {
    private let log: Log
    private let limits: [ConnectionEnd: ClientWarnings]
    private let counted: Lock<[ConnectionEnd: Int]> = Lock([:])

    /// So many lines in a minute show what the clients have in common.
    private static let maxClients: Int = 50

    package init(_ log: Log = Logs.silent) {
        self.log = log
        limits = Dictionary(
            uniqueKeysWithValues: ConnectionEnd.allCases.map {
                ($0, ClientWarnings(maxSubjects: Self.maxClients))
            })
    }

    /// How many were closed for each reason.
    package var counts: [ConnectionEnd: Int] { counted.withLock { $0 } }

    /// Notes a connection that has been served, with the client's id and its last request.
    package func note(
        _ connection: ConnectionInfo, because reason: ConnectionEnd, detail: String? = nil,
        now: Instant
    ) {
        let client: ClientSurvey.Connection = connection.facts.describe(connection, now: now)
        let request: String = connection.facts.lastRequest ?? "-"
        note(
            because: reason, detail: detail, now: now,
            subject: "\(client.host) \(client.clientId) \(request) \(detail ?? "")",
            [
                "reason": reason.rawValue, "peer": "\(connection.peerAddress)",
                "listener": connection.listener, "client": client.clientId, "user": client.user,
                "software": client.software, "request": request,
            ])
    }

    /// Notes a connection that was closed before its first byte was read; `peer` is nil if it is not known.
    package func noteRefused(_ peer: SocketAddress?, detail: String, now: Instant) {
        note(
            because: .limit, detail: detail, now: now,
            subject: "\(peer.map { "\($0.ip)" } ?? "") \(detail)",
            ["reason": ConnectionEnd.limit.rawValue, "peer": peer.map { "\($0)" } ?? "unknown"])
    }

    /// Counts connections whose end the caller has logged.
    package func count(_ count: Int, because reason: ConnectionEnd) {
        counted.withLock { $0[reason, default: 0] += count }
    }

    private func note(
        because reason: ConnectionEnd, detail: String?, now: Instant, subject: String,
        _ fields: KeyValuePairs<String, String>
    ) {
        count(1, because: reason)
        let message: String =
            "a connection was closed, because \(reason.explanation)"
            + (detail.map { ": \($0)" } ?? "")
        guard limits[reason]?.isDue(about: reason.isRoutine ? "" : subject, now: now) == true else {
            return log.debug(message, fields)
        }
        if reason.isRoutine { log.info(message, fields) } else { log.warning(message, fields) }
    }
}
