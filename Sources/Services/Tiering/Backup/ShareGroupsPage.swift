import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterShares
import KafkaProtocol
import LogEngine
import Syscalls

/// The start offsets of share groups, as a ``GroupsPage`` with a section for each partition of `__share_group_state`.
enum ShareGroupsPage {
    static let prefix: String = "shares-"

    /// The sections of the partitions that a broker serves.
    static func sections(of broker: BrokerCore, in image: MetadataImage) -> [GroupsPage.Section] {
        broker.shareCoordinator.served.map { served in
            let positions = served.summaries.compactMap { key, summary -> GroupPosition? in
                guard let topic = image.topics[key.topicID], summary.state.startOffset >= 0 else {
                    return nil
                }
                var start = CommittedOffset(
                    offset: summary.state.startOffset, commitTimestamp: Timestamp(rawValue: 0))
                start.topicID = topic.id
                let partition = TopicPartition(
                    topic: topic.name, partition: PartitionIndex(rawValue: key.partition))
                return GroupPosition(group: key.groupID, partition: partition, committed: start)
            }
            return GroupsPage.Section(
                partition: served.index, epoch: served.epoch.rawValue, positions: positions)
        }
    }

    /// Recreates a share group with these start offsets.
    ///
    /// The broker must be the only one, and must have `__consumer_offsets` and `__share_group_state`.
    static func restore(
        _ group: String, at starts: [(partition: TopicPartition, offset: Int64)],
        on broker: LocalBroker, now: Timestamp
    ) throws(ClusterError) {
        let image = broker.image
        var chosen = PartitionSet()
        var offsets: [SharePartitionKey: Int64] = [:]
        for (partition, offset) in starts {
            guard let topic = image.topics[partition.topic]?.id else { continue }
            chosen.insert(partition.partition.rawValue, of: topic)
            offsets[
                SharePartitionKey(
                    groupID: group, topicID: topic, partition: partition.partition.rawValue)] =
                offset
        }
        let topics = broker.groupDriver.topicDirectory(of: image)
        do throws(GroupError) {
            let partition = try broker.groups.partition(of: group, in: image)
            guard
                let plan = try partition.plan(
                    .reset(chosen), of: group, topics: topics, wallTime: now
                ).value
            else { throw .loading }
            for key in chosen.keys(of: group) {
                let state = ShareState(
                    stateEpoch: plan.stateEpoch ?? 0, startOffset: offsets[key] ?? -1)
                let (answer, _) = broker.core.shareCoordinator.perform(
                    ShareStateCall(.initialize, key, state: state),
                    at: key.coordinator(in: image)?.index, in: image, now: now)
                guard answer.code == .none else { throw .notAvailable }
            }
            _ = try partition.complete(plan, for: chosen, of: group, topics: topics, wallTime: now)
        } catch {
            throw .storage("the share group \(group) cannot be stored: \(error)")
        }
    }
}
