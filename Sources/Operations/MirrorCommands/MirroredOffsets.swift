import KafkaClient
import KafkaProtocol

/// The offsets that one group, which is no share group, had in the old cluster at one moment.
///
/// The requests name many groups at once. A group that they refuse is then asked for alone, which follows a
/// coordinator that has moved, or names the reason.
struct MirroredOffsets {
    let group: String
    let originals: [CommittedOffset]

    /// Reads the offsets in the topics that are `included`; `gaps` gets the groups that cannot be read.
    static func read(
        _ groups: [GroupListing], in included: (String) -> Bool, from source: KafkaClient,
        noting gaps: inout MirrorGaps
    ) -> [MirroredOffsets] {
        let groups: [GroupListing] = groups.filter { !$0.isShare }
        var found: [String: [CommittedOffset]] = [:]
        gaps.add(or: "offsets of groups are not copied") { () throws(ClientError) in
            for (broker, groups) in Dictionary(grouping: groups, by: \.coordinator) {
                found.merge(try source.committedOffsets(of: groups, at: broker)) { $1 }
            }
            return MirrorGaps()
        }
        for group in groups.map(\.id) where found[group] == nil {
            gaps.add(or: "offsets of group \(group) are not copied") { () throws(ClientError) in
                found[group] = try MirrorSide.old.needing("DESCRIBE on group \(group)") {
                    () throws(ClientError) in try source.committedOffsets(of: group)
                }
                return MirrorGaps()
            }
        }
        return found.sorted { $0.key < $1.key }.map { group, offsets in
            MirroredOffsets(
                group: group,
                originals: offsets.filter { included($0.topic) }.sorted { $0.place < $1.place })
        }.filter { !$0.originals.isEmpty }
    }

    /// Commits the offsets that differ, unless `commits` is false, and returns what the new cluster lacks afterwards.
    ///
    /// An offset is capped at the `end` of the copy, so that no consumer starts beyond it. It is lowered only if it is still
    /// the one in `copied`, which this command has put or found there. Any other may be the group's own.
    ///
    /// A group that has members in the new cluster refuses the commit. That does no harm if they have read further.
    static func follow(
        _ groups: [MirroredOffsets], in target: KafkaClient, end: (PartitionName) -> Offset?,
        copied: inout [String: [PartitionName: Offset]], commits: Bool = true
    ) -> MirrorGaps {
        let wanted: [String: [CommittedOffset]] = groups.reduce(into: [:]) { wanted, group in
            let offsets: [CommittedOffset] = group.capped(at: end)
            if !offsets.isEmpty { wanted[group.group] = offsets }
        }
        var gaps: MirrorGaps = MirrorGaps()
        var done: Set<String> = []
        gaps.add(or: "offsets of groups are not copied") { () throws(ClientError) in
            var found: MirrorGaps = MirrorGaps()
            for (broker, ids) in try target.coordinators(of: .group, Array(wanted.keys)) {
                var changes: [String: Difference] = [:]
                for (id, present) in try target.committedOffsets(ofGroups: ids, at: broker) {
                    changes[id] = Difference(
                        id, wanted[id] ?? [], present, &copied[id, default: [:]])
                }
                let due: [(group: String, offsets: [CommittedOffset])] =
                    changes
                    .filter { commits && !$1.missing.isEmpty }.map { ($0, $1.missing) }
                let taken: Set<String> = Set(try target.commit(each: due, at: broker))
                for (id, change) in changes.sorted(by: { $0.key < $1.key })
                where taken.contains(id) || change.missing.isEmpty || !commits {
                    found.add(change.gaps(isCommitted: commits, &copied[id, default: [:]]))
                    done.insert(id)
                }
            }
            return found
        }
        for (id, offsets) in wanted.sorted(by: { $0.key < $1.key }) where !done.contains(id) {
            gaps.add(or: "offsets of group \(id) are not copied") { () throws(ClientError) in
                try MirrorSide.new.needing("READ on group \(id) and on its topics") {
                    () throws(ClientError) in
                    let change: Difference = Difference(
                        id, offsets, try target.committedOffsets(of: id), &copied[id, default: [:]])
                    let isCommitted: Bool = commits ? try change.commit(in: target) : false
                    return change.gaps(isCommitted: isCommitted, &copied[id, default: [:]])
                }
            }
        }
        return gaps
    }

    private func capped(at end: (PartitionName) -> Offset?) -> [CommittedOffset] {
        originals.compactMap { offset in
            end(offset.place).map { end in
                CommittedOffset(
                    topic: offset.topic, partition: offset.partition,
                    offset: min(offset.offset, end), metadata: offset.metadata)
            }
        }
    }

    /// How the offsets of a group in the new cluster differ from those that it should have.
    private struct Difference {
        let group: String
        var missing: [CommittedOffset] = []
        var ahead: PartitionName?
        var behind: PartitionName?

        init(
            _ group: String, _ wanted: [CommittedOffset], _ present: [CommittedOffset],
            _ copied: inout [PartitionName: Offset]
        ) {
            self.group = group
            let present: [PartitionName: CommittedOffset] = Dictionary(
                present.map { ($0.place, $0) }
            ) { $1 }
            for offset in wanted {
                let own: Offset = present[offset.place]?.offset ?? Offset.none
                if present[offset.place] == offset {
                    copied[offset.place] = own
                } else if own <= offset.offset || own == copied[offset.place] {
                    missing.append(offset)
                    if own < offset.offset { behind = behind ?? offset.place }
                } else {
                    ahead = ahead ?? offset.place
                }
            }
        }

        /// Returns false if the group has members.
        func commit(in target: KafkaClient) throws(ClientError) -> Bool {
            do throws(ClientError) {
                if !missing.isEmpty { try target.commit(missing, for: group) }
                return true
            } catch {
                guard case .refused(.unknownMemberId, _, _) = error else { throw error }
                return false
            }
        }

        /// Notes the offsets that were committed, and returns what the group still lacks.
        func gaps(isCommitted: Bool, _ copied: inout [PartitionName: Offset]) -> MirrorGaps {
            var gaps: MirrorGaps = MirrorGaps()
            for offset in missing where isCommitted { copied[offset.place] = offset.offset }
            if let ahead {
                gaps.doubts = [
                    "group \(group) is further on in the new cluster, as in \(ahead), and stays there"
                ]
            }
            if let behind, !isCommitted {
                gaps.losses = [
                    "offsets of group \(group) are not copied, such as that in \(behind): "
                        + "stop its members in both clusters, and run `strom mirror` before the topic is opened"
                ]
            }
            return gaps
        }
    }
}
