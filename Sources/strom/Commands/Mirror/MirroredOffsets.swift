import KafkaClient
import KafkaProtocol

/// Copies or compares the offsets of one group that is no share group.
struct MirroredOffsets {
    private let group: String
    private let target: KafkaClient
    /// The offsets in copied partitions, capped at the end of the copy so that no consumer starts beyond it.
    let wanted: [CommittedOffset]

    /// `end` says where the copy of a partition ends; nil leaves the partition out.
    init(
        of group: String, from source: KafkaClient, to target: KafkaClient,
        end: (PartitionName) -> Offset?
    ) throws(ClientError) {
        self.group = group
        self.target = target
        let originals = try MirrorSide.old.needing("DESCRIBE on group \(group)") {
            () throws(ClientError) in try source.committedOffsets(of: group)
        }
        wanted = originals.compactMap { offset in
            end(offset.place).map { end in
                CommittedOffset(
                    topic: offset.topic, partition: offset.partition,
                    offset: min(offset.offset, end), metadata: offset.metadata)
            }
        }
    }

    /// Commits the offsets that differ if `copying`, and returns a sentence if one remains missing or behind.
    ///
    /// A group that has members in the new cluster refuses the commit. That does no harm if they have read further.
    func gaps(copying: Bool) throws(ClientError) -> [String] {
        guard !wanted.isEmpty else { return [] }
        return try MirrorSide.new.needing("READ on group \(group) and on its topics") {
            () throws(ClientError) in
            let present = try target.committedOffsets(of: group)
            let missing = wanted.filter { !present.contains($0) }
            if copying, !missing.isEmpty {
                do throws(ClientError) {
                    try target.commit(missing, for: group)
                    return []
                } catch {
                    guard case .refused(.unknownMemberId, _, _) = error else { throw error }
                }
            }
            let behind = missing.first { offset in
                !present.contains { $0.place == offset.place && $0.offset >= offset.offset }
            }
            guard let behind else { return [] }
            return [
                "offsets of group \(group) are not copied, such as that in \(behind.place): "
                    + "stop its members in both clusters, and run `strom mirror` before the topic is opened"
            ]
        }
    }
}
