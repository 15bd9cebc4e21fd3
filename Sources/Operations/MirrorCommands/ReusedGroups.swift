import Commands
import KafkaClient
import KafkaProtocol

/// Takes back what the groups of an old primary have done after its fork.
///
/// A mirror sets no group back. One that stayed further on than in the new primary would, after the next switch, skip
/// input whose output was lost in the failover.
struct ReusedGroups {
    let old: KafkaClient
    let new: KafkaClient
    /// The topics that have become copies.
    let topics: Set<String>

    /// Sets each group back to the new primary's position, or deletes the position if the mirror must bring it.
    func setBack(timeoutMs: Int64) throws {
        let known: Set<String> = Set(try new.groups().map(\.id))
        for group in try old.groups() {
            let wait: Wait = Wait(limitMs: timeoutMs + Self.sessionMs, tell: old.whileWaiting)
            while try !setBack(group, isKnown: known.contains(group.id)) {
                try wait.pause(
                    for: "the members of group \(group.id) to leave the old primary",
                    advice: "Stop them, and run this command again.")
            }
        }
    }

    /// For so long, by default, a broker that has started again keeps the members that it had.
    private static let sessionMs: Int64 = 45_000

    /// Returns false if the group's members prevent it.
    private func setBack(_ group: GroupListing, isKnown: Bool) throws(ClientError) -> Bool {
        func positions(in client: KafkaClient) throws(ClientError) -> [CommittedOffset] {
            try client.committedOffsets(of: group.id, isShare: group.isShare).filter {
                topics.contains($0.topic) && $0.offset >= .zero
            }
        }
        let theirs: [PartitionName: CommittedOffset] = Dictionary(
            isKnown ? try positions(in: new).map { ($0.place, $0) } : []
        ) { $1 }
        let ours: [CommittedOffset] = try positions(in: old)
        // Records after a share group's start may be acknowledged, so all its state goes.
        let lower: [CommittedOffset] = ours.compactMap { own in
            theirs[own.place].flatMap { $0.offset < own.offset && !group.isShare ? $0 : nil }
        }
        let unknown: [CommittedOffset] = ours.filter { group.isShare || theirs[$0.place] == nil }
        do throws(ClientError) {
            if !lower.isEmpty { try old.commit(lower, for: group.id) }
            if !unknown.isEmpty {
                try old.deleteOffsets(unknown, of: group.id, isShare: group.isShare)
            }
            return true
        } catch {
            guard case .refused(let code, _, _) = error,
                [.unknownMemberId, .nonEmptyGroup, .groupSubscribedToTopic].contains(code)
            else { throw error }
            return false
        }
    }
}
