package import ClusterPeers
package import KafkaProtocol
package import Raft
package import Syscalls
import Telemetry

/// The nodes that this one refuses, and those that refuse it: each is reported in the log and as an alert.
///
/// Refused nodes ask again and again. A refusal is reported when it has lasted a second, because a single one can be
/// that of a late request from a process that has ended. The alert ends when the refusals do.
package final class NodeRefusals: Sendable {
    private enum Subject: Hashable {
        /// A node that this one refuses; nil if its requests do not name it.
        case sender(Int32?)
        /// A node that refuses this one.
        case receiver(ConnectionKey.End)

        var name: String {
            switch self {
            case .sender(let id?), .receiver(.node(let id)): "node \(id)"
            case .sender(nil): "a node"
            case .receiver(.server(let address)): "the node at \(address)"
            }
        }

        /// The subject of the alert.
        var key: String { if case .sender = self { name } else { "by \(name)" } }
    }

    private struct Entry {
        let refusal: NodeRefusal
        let since: Instant
        var last: Instant
    }

    private struct State {
        var entries: [Subject: Entry] = [:]
        /// From when to when all nodes that answered have called this process a duplicate.
        var duplicate: (since: Instant, last: Instant)?
    }

    private let state = Lock(State())
    private let brokerLog: BrokerLog
    private let clock: @Sendable () -> Instant

    /// A refusal is reported once it has lasted this long; a single one may be due to a late request.
    static let reportedAfterMs: Int64 = 1_000
    /// A refusal that has not recurred for this long is over, and its alert ends.
    static let forgottenAfterMs: Int64 = 10_000
    /// Senders choose their ids, so the table needs a limit.
    private static let maxSenders = 16

    init(brokerLog: BrokerLog, clock: @escaping @Sendable () -> Instant) {
        self.brokerLog = brokerLog
        self.clock = clock
    }

    /// Notes that this node has refused a request.
    package func noteRefusal(of sender: Int32?, _ refusal: NodeRefusal) {
        note(refusal, .sender(sender))
    }

    /// Notes how another node has answered a request of the quorum; `code` is the error of the whole response.
    package func noteAnswer(
        of receiver: ConnectionKey.End, to request: RaftRequest, _ code: ErrorCode
    ) {
        let subject = Subject.receiver(receiver)
        guard let refusal = NodeRefusal(code) else {
            guard code == .none else { return }
            let wasRefused = state.withLock { state in
                let wasRefused = state.entries.removeValue(forKey: subject) != nil
                // A bootstrap server that never refused may be this process itself.
                if case .server = receiver, !wasRefused { return false }
                state.duplicate = nil
                return wasRefused
            }
            if wasRefused { brokerLog.alerts.clear(.refusedNode, subject: subject.key) }
            return
        }
        note(refusal, subject)
        // A leader has a majority, whatever one voter says.
        if case .beginEpoch = request { return }
        guard refusal == .duplicate else { return }
        let now = clock()
        state.withLock { state in
            let isRecent =
                state.duplicate.map { now.milliseconds(since: $0.last) <= Self.forgottenAfterMs }
            state.duplicate = (isRecent == true ? state.duplicate?.since ?? now : now, now)
        }
    }

    /// Reports that a leader, which has not compared the histories, asks to cut committed records.
    package func noteConflict(at position: String) {
        raise(
            NodeAlert(
                .refusedNode, subject: "by the leader",
                problem: NodeRefusal.diverged.problem(refusedBy: "the leader of the quorum")
                    + ", and takes no part until it is restarted (position \(position))",
                advice: NodeRefusal.diverged.advice))
    }

    /// Whether the node has said that its metadata is not this node's: then its controller is not either.
    package func isForeign(to node: Int32) -> Bool {
        let refusal = state.withLock { $0.entries[.receiver(.node(node))]?.refusal }
        return refusal == .otherCluster || refusal == .diverged
    }

    /// Whether a node has said that it has another cluster's id or mark.
    package var hasMetOtherCluster: Bool {
        state.withLock { $0.entries.values.contains { $0.refusal == .otherCluster } }
    }

    /// For how long the other nodes have said that another process has this node's id; nil if they do not.
    package var duplicateMs: Int64? {
        state.withLock { $0.duplicate }.map { $0.last.milliseconds(since: $0.since) }
    }

    /// Ends the alerts of refusals that have not recurred.
    package func expire(at now: Instant) {
        let ended = state.withLock { state in
            let ended = state.entries.filter {
                now.milliseconds(since: $0.value.last) > Self.forgottenAfterMs
            }.map(\.key)
            for subject in ended { state.entries[subject] = nil }
            return ended
        }
        for subject in ended { brokerLog.alerts.clear(.refusedNode, subject: subject.key) }
    }

    private func note(_ refusal: NodeRefusal, _ subject: Subject) {
        let now = clock()
        expire(at: now)
        let isLasting = state.withLock { state in
            let known = state.entries[subject]
            if case .sender = subject, known == nil, state.entries.count >= Self.maxSenders {
                return false
            }
            let since = known.flatMap { $0.refusal == refusal ? $0.since : nil } ?? now
            state.entries[subject] = Entry(refusal: refusal, since: since, last: now)
            return now.milliseconds(since: since) >= Self.reportedAfterMs
        }
        guard isLasting else { return }
        let problem =
            if case .sender = subject {
                refusal.problem(refusing: subject.name)
            } else {
                refusal.problem(refusedBy: subject.name)
            }
        raise(
            NodeAlert(.refusedNode, subject: subject.key, problem: problem, advice: refusal.advice))
    }

    private func raise(_ alert: NodeAlert) {
        guard brokerLog.alerts.raise(alert) else { return }
        brokerLog.log.error(alert.problem, ["advice": alert.advice])
    }
}
