package import KafkaClient
import KafkaProtocol
package import Text

/// Plans and commits new offsets for a group.
package struct OffsetReset {
    package let group: String
    private let client: KafkaClient
    private var committed: [PartitionName: Int64] = [:]

    /// Asks for the present offsets.
    package init(of group: String, by client: KafkaClient) throws(ClientError) {
        (self.group, self.client) = (group, client)
        for offset in try client.committedOffsets(of: group) {
            committed[offset.place] = offset.offset.rawValue
        }
    }

    /// Those with a committed offset, in order.
    package var partitions: [PartitionName] { committed.keys.sorted() }

    /// The change of one partition; nil if there is no offset to shift.
    package func step(of partition: PartitionName, to target: ResetTarget) throws(ClientError)
        -> ResetStep?
    {
        try ResetStep(target, of: partition, from: committed[partition], by: client)
    }

    /// Commits the new offsets; fails if a member has joined meanwhile.
    package func commit(_ steps: [ResetStep]) throws {
        var offsets: [PartitionName: Offset] = [:]
        for step in steps { offsets[step.partition] = Offset(rawValue: step.to) }
        do {
            try client.commit(offsets, for: group)
        } catch {
            if case .refused(.unknownMemberId, _, _) = error { throw Failure.hasMembers(group) }
            throw error
        }
    }
}

extension KafkaClient {
    /// Whether members keep a group's offsets from being changed; a new group is created by its first offset.
    package func hasMembers(_ group: String, mayBeNew: Bool) throws -> Bool {
        do {
            return try !describeGroup(group).isEmpty
        } catch ClientError.noSuchGroup where mayBeNew {
            return false
        }
    }
}

extension Failure {
    /// Why the offsets of a group cannot be changed.
    package static func hasMembers(_ group: String) -> Failure {
        Failure(
            "group \(group) has members",
            advice: "Stop them first; `strom group describe \(group)` shows where they run.")
    }
}
