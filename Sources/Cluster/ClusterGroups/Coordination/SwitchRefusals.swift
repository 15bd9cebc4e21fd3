import Configuration
import KafkaProtocol
import LogEngine
import Syscalls

/// Keeps an exactly-once application from processing the moved records of a rescaling twice.
///
/// A consumer may still hold records that it fetched from a parent before the switch. If a transaction commits their
/// offsets afterwards, the children give the moved ones again. Nothing in a commit says when its records were fetched. So
/// the first one after the switch is refused, as after a rebalance. The application then aborts, and goes back to its
/// committed offsets. Only the marker of that abort admits the next commit, because the refusal may get lost.
///
/// Nothing of it is stored, so a new coordinator may refuse once more.
struct SwitchRefusals: Sendable {
    private var refusals: [Key: Refusal] = [:]
    /// About what they take, in bytes.
    private(set) var byteCount: Int = 0

    private struct Key: Hashable {
        let group: String
        let parent: TopicPartition
        let switchMs: Int64

        var byteCount: Int { 192 + group.utf8.count + parent.topic.utf8.count }
    }

    private struct Refusal {
        /// Nil once its transaction is aborted.
        var producer: ProducerID?
        let time: Timestamp
        /// Whether the leader of a classic group has been told to rebalance since.
        var isLeaderTold: Bool = false
    }

    /// Far longer than the transaction that follows a refusal, which by default may last 15 minutes.
    private static let retentionMs: Int64 = 3_600_000

    /// Whether a refusal has made the group go back in a parent; if not, it notes that the producer is refused.
    mutating func admits(
        _ producer: ProducerID, in group: String, _ parent: TopicPartition, switchMs: Int64,
        now: Timestamp
    ) -> Bool {
        let key: Key = Key(group: group, parent: parent, switchMs: switchMs)
        if let known = refusals[key], known.producer == nil { return true }
        if refusals.updateValue(Refusal(producer: producer, time: now), forKey: key) == nil {
            byteCount += key.byteCount
        }
        return false
    }

    /// Takes in the end of a transaction, and forgets old refusals.
    mutating func end(_ producer: ProducerID, commits: Bool, now: Timestamp) {
        for (key, refusal) in refusals {
            if refusal.time.rawValue < now.rawValue - Self.retentionMs {
                refusals[key] = nil
                byteCount -= key.byteCount
            } else if refusal.producer == producer, !commits {
                refusals[key]?.producer = nil
            }
        }
    }

    fileprivate mutating func noteLeaderIsTold(in group: String) {
        for key in refusals.keys where key.group == group { refusals[key]?.isLeaderTold = true }
    }

    fileprivate func awaitsLeader(of group: String) -> Bool {
        refusals.contains { $0.group == group && $1.producer != nil && !$1.isLeaderTold }
    }
}

extension OffsetsPartition {
    /// Notes that the leader of a classic group has been told to rebalance for a switch.
    package func noteLeaderIsTold(in group: String) {
        state.withLock { $0.offsets.refusals.noteLeaderIsTold(in: group) }
    }

    /// Whether a transaction has been refused for a switch since the group's leader was last told.
    package func awaitsLeader(of group: String) -> Bool {
        state.withLock { $0.offsets.refusals.awaitsLeader(of: group) }
    }
}

extension OffsetsPartition.State {
    /// Whether a transaction may commit these offsets; see ``SwitchRefusals``.
    mutating func admitsAfterSwitch(
        _ request: CommitRequest, to group: String, by producer: ProducerID, now: Timestamp
    ) -> Bool {
        var admitsAll: Bool = true
        for commit in request.offsets {
            guard let scaling = request.scalings[commit.partition.topic],
                let switchMs = offsets.timeOfSwitch(
                    crossedBy: commit, of: group, scaling, now: now),
                groups.rebalances[group]?.hasJoined(request.memberID, sinceMs: switchMs) != true,
                !offsets.refusals.admits(
                    producer, in: group, commit.partition, switchMs: switchMs, now: now)
            else { continue }
            admitsAll = false
        }
        return admitsAll
    }
}
