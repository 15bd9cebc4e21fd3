import KafkaClient
import KafkaProtocol

/// The offsets that one group, which is no share group, had in the old cluster at one moment.
struct MirroredOffsets {
    let group: String
    let originals: [CommittedOffset]

    /// Reads the offsets in these topics.
    init(of group: String, in topics: Set<String>, from source: KafkaClient) throws(ClientError) {
        self.group = group
        originals = try MirrorSide.old.needing("DESCRIBE on group \(group)") {
            () throws(ClientError) in try source.committedOffsets(of: group)
        }.filter { topics.contains($0.topic) }
    }

    /// Returns what the new cluster lacks, without a change; `end` says where the copy of a partition ends.
    func compare(with target: KafkaClient, end: (PartitionName) -> Offset?) throws(ClientError)
        -> MirrorGaps
    {
        var copied: [PartitionName: Offset] = [:]
        return try follow(in: target, end: end, copied: &copied, commits: false)
    }

    /// Commits the offsets that differ, and returns what the new cluster lacks afterwards.
    ///
    /// An offset is capped at the end of the copy, so that no consumer starts beyond it. It is lowered only if it is still
    /// the one in `copied`, which this command has put or found there. Any other may be the group's own.
    ///
    /// A group that has members in the new cluster refuses the commit. That does no harm if they have read further.
    func follow(
        in target: KafkaClient, end: (PartitionName) -> Offset?,
        copied: inout [PartitionName: Offset], commits: Bool = true
    ) throws(ClientError) -> MirrorGaps {
        let wanted: [CommittedOffset] = originals.compactMap { offset in
            end(offset.place).map { end in
                CommittedOffset(
                    topic: offset.topic, partition: offset.partition,
                    offset: min(offset.offset, end), metadata: offset.metadata)
            }
        }
        guard !wanted.isEmpty else { return MirrorGaps() }
        return try MirrorSide.new.needing("READ on group \(group) and on its topics") {
            () throws(ClientError) in
            let present = Dictionary(try target.committedOffsets(of: group).map { ($0.place, $0) })
            {
                $1
            }
            var gaps: MirrorGaps = MirrorGaps()
            var missing: [CommittedOffset] = []
            for offset in wanted {
                let own: Offset = present[offset.place]?.offset ?? Offset.none
                if present[offset.place] == offset {
                    copied[offset.place] = own
                } else if own <= offset.offset || own == copied[offset.place] {
                    missing.append(offset)
                } else if gaps.doubts.isEmpty {
                    gaps.doubts = [
                        "group \(group) is further on in the new cluster, as in \(offset.place), and stays there"
                    ]
                }
            }
            if commits, !missing.isEmpty, try commit(missing, in: target) {
                for offset in missing { copied[offset.place] = offset.offset }
            } else if let behind = missing.first(where: {
                present[$0.place]?.offset ?? Offset.none < $0.offset
            }) {
                gaps.losses = [
                    "offsets of group \(group) are not copied, such as that in \(behind.place): "
                        + "stop its members in both clusters, and run `strom mirror` before the topic is opened"
                ]
            }
            return gaps
        }
    }

    /// Returns false if the group has members.
    private func commit(_ offsets: [CommittedOffset], in target: KafkaClient) throws(ClientError)
        -> Bool
    {
        do throws(ClientError) {
            try target.commit(offsets, for: group)
            return true
        } catch {
            guard case .refused(.unknownMemberId, _, _) = error else { throw error }
            return false
        }
    }
}
