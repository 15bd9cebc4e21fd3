import Bytes
import ClusterController
import ClusterMetadata
import KafkaMessages
import LogTier
import Syscalls

/// What the metadata log says of the marks that this cluster has left in the object store.
///
/// A copy or a backup of the disks has the cluster's name there too, but another history. So the controller draws
/// numbered marks, commits each to the metadata log, and only then stores it. A mark in the store that the log does not
/// have is that of another history.
struct TierHistory {
    /// The number of the last mark of each controller process.
    let marks: [Uuid: Int64]
    /// The name of another history that owns the metadata backup because it was there first; nil if there is none.
    let leader: String?

    fileprivate static let markPrefix = "strom.tier.mark."
    fileprivate static let leaderKey = "strom.tier.behind"

    init(_ image: MetadataImage) {
        let facts = image.overrides(of: .cluster)
        var marks: [Uuid: Int64] = [:]
        for (name, value) in facts where name.hasPrefix(Self.markPrefix) {
            guard let id = Uuid(String(name.dropFirst(Self.markPrefix.count))) else { continue }
            marks[id] = Int64(value)
        }
        self.marks = marks
        leader = facts[Self.leaderKey]
    }

    /// Whether the metadata backup belongs to another history.
    static func isBehind(_ image: MetadataImage) -> Bool {
        image.overrides(of: .cluster)[leaderKey] != nil
    }

    /// Names the cluster from which this one was restored; older builds did not write it.
    static let originKey = "strom.tier.restored.from"

    var lastNumber: Int64 { marks.values.max() ?? 0 }

    /// Whether a stored mark is of this history.
    func has(_ mark: MetadataBackup.Version) -> Bool {
        mark.numbers.first ?? 0 <= marks[mark.id] ?? -1
    }
}

extension Controller {
    /// Draws the next mark for a process, and forgets the marks of others that the store no longer has.
    func drawTierMark(
        for process: Uuid, forgetting others: [Uuid], now: Timestamp
    ) throws(ClusterError) -> Decision<Int64> {
        try decide(now: now) { draft in
            let number = TierHistory(draft.image).lastNumber + 1
            draft.note("\(TierHistory.markPrefix)\(process)", "\(number)")
            for id in others { draft.note("\(TierHistory.markPrefix)\(id)", nil) }
            return number
        }
    }

    /// Sets ``TierHistory/leader``, unless another controller has drawn a mark after this one.
    func leaveBackup(to leader: String?, atMark number: Int64, now: Timestamp) throws(ClusterError)
    {
        _ = try decide(now: now) { draft in
            guard TierHistory(draft.image).lastNumber == number else { return }
            draft.note(TierHistory.leaderKey, leader)
        }
    }
}

extension Draft {
    fileprivate mutating func note(_ name: String, _ value: String?) {
        add(.config(ConfigRecord(.cluster, name: name, value: value)))
    }
}
