package import Security
package import Syscalls
package import Telemetry

/// Logs refused requests and changes.
///
/// Clients can repeat both at any rate. The same refusal is logged once a minute, and each kind is logged up to
/// a maximum per second.
package final class AuditLog {
    private let log: Log
    private var refusals = LineBudget()
    private var changes = LineBudget()
    private var resets: LineBudget = LineBudget()
    /// Until when a series of commits goes on, by its hash.
    private var committing: [Int: Instant] = [:]
    /// Until when a refusal is not logged again.
    private var mutedUntil: [String: Instant] = [:]

    private static let muteMs: Int64 = 60_000
    private static let maxMuted = 1000
    private static let maxCommitting: Int = 20_000

    /// The lines of one kind in one second.
    private struct LineBudget {
        var second = Instant(nanoseconds: 0)
        var lines = 0
        var leftOut = 0

        static let maxLines = 100

        /// Returns whether a line may be logged; the first call in a second reports how many were dropped before.
        mutating func take(for kind: String, now: Instant, _ log: Log) -> Bool {
            if now.milliseconds(since: second) >= 1000 {
                let count = leftOut
                if count > 0 { log.warning("\(kind) were not logged", ["count": "\(count)"]) }
                second = now
                lines = 0
                leftOut = 0
            }
            guard lines < Self.maxLines else {
                leftOut += 1
                return false
            }
            lines += 1
            return true
        }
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
        if let end = mutedUntil[subject], now < end { return }
        guard refusals.take(for: "refusals", now: now, log) else { return }
        if mutedUntil.count >= Self.maxMuted { mutedUntil.removeAll(keepingCapacity: true) }
        mutedUntil[subject] = now.advanced(byMilliseconds: Self.muteMs)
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
        guard changes.take(for: "changes", now: now, log) else { return }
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
        if let series {
            if committing.count >= Self.maxCommitting { committing.removeAll() }
            let end: Instant? = committing.updateValue(
                now.advanced(byMilliseconds: Self.muteMs), forKey: [series, group].hashValue)
            if let end, now < end { return }
        }
        guard resets.take(for: "resets", now: now, log) else { return }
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
