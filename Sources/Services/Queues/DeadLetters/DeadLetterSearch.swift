import ClusterBroker
import ClusterMetadata
import ClusterShares
import Configuration
import KafkaProtocol
import Syscalls

/// Finds the share partitions for which an earlier leader may have left dead letters unwritten.
///
/// A leader learns of a group from its fetches, and the group may have no consumer left. So a new leader asks the share
/// coordinators about each group that has a dead-letter topic.
final class DeadLetterSearch: Sendable {
    private struct State {
        weak var broker: LocalBroker?
        var isAsking: Bool = false
    }

    private let state: Lock<State> = Lock(State())
    private let noted: ImageNotes<PartitionKey> = ImageNotes()

    /// Bounds the calls that are under way, unless there are more groups.
    private static let maxCalls: Int = 500

    func attach(to broker: LocalBroker) { state.withLock { $0.broker = broker } }

    /// Notes a partition that this broker leads.
    func add(_ partition: PartitionKey, in image: MetadataImage) { noted.add(partition, in: image) }

    /// Asks about the next partitions; `open` gets each share partition that has state, and returns false to be called again.
    func proceed(_ open: @escaping @Sendable (SharePartitionKey, LocalBroker) -> Bool) {
        guard !noted.isEmpty, let broker = state.withLock({ $0.isAsking ? nil : $0.broker }),
            broker.core.isServing
        else { return }
        let image: MetadataImage = broker.image
        let groups: [String] =
            image.topics[TopicName.shareGroupState] == nil ? [] : image.groupsWithDeadLetters
        var partitions: [PartitionKey] = noted.keys(in: image)
        if !groups.isEmpty {
            partitions = Array(partitions.sorted().prefix(max(1, Self.maxCalls / groups.count)))
        }
        for partition in partitions { noted.remove(partition, in: image) }
        let keys: [SharePartitionKey] = partitions.filter {
            image.topics[partition: $0]?.leader == broker.nodeID
        }
        .flatMap { partition in
            groups.map {
                SharePartitionKey(
                    groupID: $0, topicID: partition.topic, partition: partition.partition)
            }
        }
        guard !keys.isEmpty else { return }
        state.withLock { $0.isAsking = true }
        broker.shareStates.ask(all: keys.map { ShareStateCall(.summarize, $0) }) {
            [self, weak broker] answers in
            for (key, answer) in zip(keys, answers) {
                guard let broker else { return }
                let isDone: Bool =
                    answer.code == .none
                    ? answer.state.startOffset < 0 || open(key, broker)
                    : answer.code != .coordinatorNotAvailable
                if !isDone {
                    add(PartitionKey(topic: key.topicID, partition: key.partition), in: image)
                }
            }
            state.withLock { $0.isAsking = false }
        }
    }
}

extension MetadataImage {
    fileprivate var groupsWithDeadLetters: [String] {
        configs.keys.filter {
            $0.kind == .group && overrides(of: $0)[GroupSettings.deadLetterTopic] != nil
        }
        .map(\.name).sorted()
    }
}
