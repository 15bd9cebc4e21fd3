package import Security
package import Syscalls
package import Telemetry

/// Logs refused requests and changes.
///
/// Clients can repeat both at any rate. The same refusal is logged once a minute, and each kind is logged up to
/// a maximum per second.
package final class AuditLog: Sendable {
    private let log: Log
    private let state: Lock<State> = Lock(State())

    private struct State {
        var refusals: LineBudget = LineBudget()
        var changes: LineBudget = LineBudget()
        var resets: LineBudget = LineBudget()
        /// Until when a series of commits goes on, by its hash.
        var committing: [Int: Instant] = [:]
        /// Until when a refusal is not logged again.
        var mutedUntil: [String: Instant] = [:]
    }

    private static let muteMs: Int64 = 60_000
    private static let maxMuted = 1000
    private static let maxCommitting: Int = 20_000

    /// The lines of one kind in one second.
    private struct LineBudget {
        var second = Instant(nanoseconds: 0)
        var lines = 0
        var leftOut = 0

        static let maxLines = 100

        /// Returns nil if no line may be logged; the first call in a second returns how many were dropped before.
        mutating func take(now: Instant) -> Int? {
            var dropped: Int = 0
            if now.milliseconds(since: second) >= 1000 {
                dropped = leftOut
                self = LineBudget(second: now)
            }
            guard lines < Self.maxLines else {
                leftOut += 1
                return nil
            }
            lines += 1
            return dropped
        }
    }

    /// Whether a line may be logged, by the result of ``LineBudget/take(now:)``; it reports the dropped ones.
    private func admits(_ kind: String, _ take: @Sendable (inout State) -> Int?) -> Bool {
        guard let dropped = state.withLock({ take(&$0) }) else { return false }
        if dropped > 0 { log.warning("\(kind) were not logged", ["count": "\(dropped)"]) }
        return true
    }

    /// Writes to a part of this log.
    package init(_ log: Log) {
        self.log = log.part("authorizer")
    }

    /// Logs a refusal; `request` names the API or the route.
    package func refused(
        _ permission: RequiredPermission, _ name: String, _ client: Requester, request: String,
        now: Instant
    ) {
        let fields = fields(permission, name, client, request: request)
        let subject = fields.dropLast().map { $0.value }.joined(separator: " ")
        let isAdmitted: Bool = admits("refusals") { state in
            if let end = state.mutedUntil[subject], now < end { return nil }
            guard let dropped = state.refusals.take(now: now) else { return nil }
            if state.mutedUntil.count >= Self.maxMuted {
                state.mutedUntil.removeAll(keepingCapacity: true)
            }
            state.mutedUntil[subject] = now.advanced(byMilliseconds: Self.muteMs)
            return dropped
        }
        guard isAdmitted else { return }
        log.warning(
            permission == .clusterAction
                ? "access denied to a broker; if it is one of this cluster, add its principal to super.users on "
                    + "all nodes" : "access denied", fields)
    }

    /// Logs that a client may make a change; other lines say whether it was made.
    package func allowed(
        _ permission: RequiredPermission, _ name: String, _ client: Requester, request: String,
        now: Instant
    ) {
        guard admits("changes", { $0.changes.take(now: now) }) else { return }
        log.info("change requested", fields(permission, name, client, request: request))
    }

    /// Logs what an administrator has changed, such as an ACL; there is no maximum, so that no change hides behind others.
    package func changed(_ message: String, _ subject: String, _ client: Requester) {
        log.info(
            message,
            [
                "principal": cut("\(client.principal)"), "address": "\(client.address)",
                "subject": cut(subject, toBytes: 3000),
            ])
    }

    /// Logs that a client sets the offsets of a group without being its member.
    ///
    /// A consumer that assigns itself partitions commits in the same way. So of the commits that name the same
    /// `series`, only those after a minute without one are logged.
    package func reset(
        _ group: String, to offsets: @autoclosure () -> String, _ client: Requester,
        series: String?, now: Instant
    ) {
        let isAdmitted: Bool = admits("resets") { state in
            if let series {
                if state.committing.count >= Self.maxCommitting { state.committing.removeAll() }
                let end: Instant? = state.committing.updateValue(
                    now.advanced(byMilliseconds: Self.muteMs), forKey: [series, group].hashValue)
                if let end, now < end { return nil }
            }
            return state.resets.take(now: now)
        }
        guard isAdmitted else { return }
        log.info(
            "offsets set from outside the group",
            [
                "principal": cut("\(client.principal)"), "address": "\(client.address)",
                "group": cut(group), "offsets": cut(offsets(), toBytes: 3000),
            ])
    }

    private func fields(
        _ permission: RequiredPermission, _ name: String, _ client: Requester, request: String
    ) -> KeyValuePairs<String, String> {
        [
            "principal": cut("\(client.principal)"), "address": "\(client.address)",
            "operation": "\(permission.operation)", "resource": cut("\(permission.type) \(name)"),
            "request": request,
        ]
    }

    /// Shortens a name for the log, since clients can send names of any length.
    ///
    /// It counts scalars, because one `Character` can have any number of combining marks.
    private func cut(_ text: String, toBytes limit: Int = 300) -> String {
        text.utf8.count > limit ? "\(String(text.unicodeScalars.prefix(limit / 3)))…" : text
    }
}

extension RequiredPermission {
    /// Whether its use is logged, and not only refusals.
    package var isAdministrative: Bool {
        [.create, .delete, .alter, .alterConfigs, .createTokens].contains(operation)
    }
}
