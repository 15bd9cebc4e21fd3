import KafkaProtocol
package import LogEngine

/// How far a group has read a partition.
package struct GroupPosition: Sendable {
    package let group: String
    package let partition: TopicPartition
    package let committed: CommittedOffset

    package init(group: String, partition: TopicPartition, committed: CommittedOffset) {
        self.group = group
        self.partition = partition
        self.committed = committed
    }

    /// Orders positions by group, then by partition.
    package static func isInOrder(_ left: GroupPosition, _ right: GroupPosition) -> Bool {
        (left.group, left.partition) < (right.group, right.partition)
    }
}

extension GroupCoordinator {
    /// What all groups that are coordinated here have committed, in order.
    package var positions: [GroupPosition] {
        let groups = all.flatMap { partition -> [(String, [TopicPartition: CommittedOffset])] in
            let found = try? partition.read { state in
                state.offsets.groups.map { ($0, state.offsets[$0]) }
            }
            return found ?? []
        }
        var positions: [GroupPosition] = []
        positions.reserveCapacity(groups.reduce(0) { $0 + $1.1.count })
        // Sorting the positions themselves would compare and copy their names many times.
        for (group, offsets) in groups.sorted(by: { $0.0 < $1.0 }) {
            let topics = Dictionary(grouping: offsets.keys) { $0.topic }
            for (topic, keys) in topics.sorted(by: { $0.key < $1.key }) {
                for index in keys.map({ $0.partition.rawValue }).sorted() {
                    let key = TopicPartition(
                        topic: topic, partition: PartitionIndex(rawValue: index))
                    guard let committed = offsets[key] else { continue }
                    positions.append(
                        GroupPosition(group: group, partition: key, committed: committed))
                }
            }
        }
        return positions
    }

    /// The topics that the members of each group subscribe to; none for a share group.
    package var subscriptions: [(group: String, topics: Set<String>)] {
        all.flatMap { partition -> [(String, Set<String>)] in
            let found = try? partition.read { state in
                state.groups.all.map { ($0.id, $0.group.subscribedTopics ?? []) }
            }
            return found ?? []
        }
    }
}

extension OffsetsPartition {
    /// What the groups of this partition have committed.
    package func positions() throws(GroupError) -> [GroupPosition] {
        try read { state in
            state.offsets.groups.flatMap { group in
                state.offsets[group].map { partition, committed in
                    GroupPosition(group: group, partition: partition, committed: committed)
                }
            }
        }
    }
}
