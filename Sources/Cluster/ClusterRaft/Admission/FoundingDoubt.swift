package import Syscalls

/// Detects that a lone broker has accidentally replaced a voter of another cluster.
///
/// The first node of a cluster that has grown by `--join` knows no other address. With a new disk it founds a new
/// cluster at the address that the old cluster's clients use. The only sign is that the old cluster's nodes keep
/// calling it, and while they do, it serves no clients. A broker that has long had topics goes on serving, because then the
/// callers have the wrong address.
package struct FoundingDoubt: Sendable {
    /// Nil if an earlier process has founded the cluster.
    private let foundedAt: Instant?
    private var lastCall: Instant?

    /// Topics that exist this soon after the founding are assumed to come from the other cluster's clients.
    static let youthMs: Int64 = 30_000

    init(foundedAt: Instant?) {
        self.foundedAt = foundedAt
    }

    /// Notes that another cluster has called this node, as one that belongs to it.
    ///
    /// - Returns: whether the broker must stop serving clients now.
    package mutating func noteCall(hasTopics: Bool, at now: Instant) -> Bool {
        let isNew = lastCall == nil
        let isYoung = foundedAt.map { now.milliseconds(since: $0) <= Self.youthMs } ?? false
        guard !isNew || isYoung || !hasTopics else { return false }
        lastCall = now
        return isNew
    }

    /// Ends the doubt if the calls have ended.
    ///
    /// - Returns: whether the broker may serve clients again now.
    package mutating func expire(at now: Instant) -> Bool {
        guard let lastCall, now.milliseconds(since: lastCall) > NodeRefusals.forgottenAfterMs
        else { return false }
        self.lastCall = nil
        return true
    }
}
