import Telemetry

/// What a step has changed in the rebalances of a group, for the log.
///
/// It is noted while the group is locked, and written afterwards.
struct RebalanceEvent: Sendable {
    let groupID: String
    let causes: [RebalanceCause]
    /// How far a rebalance of the classic protocol has come.
    let progress: (message: String, generation: Int32, members: Int)?

    /// Nil if there is nothing to tell.
    init?(_ change: GroupChange) {
        groupID = change.id
        causes = change.causes
        progress = change.group?.classic.flatMap { group in
            Self.message(from: change.before?.classic, to: group).map {
                ($0, group.generation, group.members.count)
            }
        }
        if causes.isEmpty, progress == nil { return nil }
    }

    private static func message(from before: ClassicGroup?, to group: ClassicGroup) -> String? {
        let isNew = group.generation != before?.generation ?? 0
        switch (before?.state, group.state) {
        case (_, .completingRebalance) where isNew: return "the members have joined"
        case (.completingRebalance, .stable): return "the rebalance is complete"
        case (_, .empty) where isNew: return "the group has become empty"
        default: return nil
        }
    }

    func write(to log: Log) {
        for cause in causes { cause.write(to: log, for: groupID) }
        guard let (message, generation, members) = progress else { return }
        log.debug(
            message, ["group": groupID, "generation": "\(generation)", "members": "\(members)"])
    }
}

extension Group {
    fileprivate var classic: ClassicGroup? {
        if case .classic(let group) = self { group } else { nil }
    }
}
