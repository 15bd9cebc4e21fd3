import Bytes
import ClusterMetadata
import ClusterPeers
import ClusterReplication
package import ClusterShares
import Configuration
import KafkaMessages
package import KafkaProtocol
import LogEngine
import Syscalls

/// Where a share group stands in a partition.
package struct SharePosition: Sendable {
    /// Why the start offset or the lag is not known, though there may be one.
    package var code: ErrorCode = .none
    package var startOffset: Int64 = -1
    package var leaderEpoch: Int32 = 0
    /// Records that are not finished (KIP-1226); -1 if that is not known.
    package var lag: Int64 = -1

    package init() {}
}

/// Compares the state of share partitions with the ends of their logs, wherever both are.
package final class ShareLagMeter: Sendable {
    private let core: BrokerCore
    private let states: ShareStateClient

    init(_ core: BrokerCore, states: ShareStateClient) {
        (self.core, self.states) = (core, states)
    }

    /// Asks the share coordinators and the leaders; `then` is called once, on any thread.
    package func positions(
        of keys: [SharePartitionKey], then: @escaping @Sendable ([SharePosition]) -> Void
    ) {
        states.ask(all: keys.map { ShareStateCall(.summarize, $0) }) { [weak self] in
            self?.measure(Array(zip(keys, $0)), then: then)
        }
    }

    /// The positions whose state this broker coordinates; it waits up to a second for other brokers.
    func coordinatedPositions() -> [(SharePartitionKey, SharePosition)] {
        let summaries = core.shareCoordinator.served.flatMap(\.summaries)
        let found = Monitor<[SharePosition]?>(nil)
        measure(summaries, timeoutMs: 500) { positions in
            found.withLock { $0 = positions }
            found.wakeAll()
        }
        return zip(summaries, found.wait(milliseconds: 1000) { $0 } ?? []).map { ($0.0, $1) }
    }

    private func measure(
        _ summaries: [(SharePartitionKey, ShareStateAnswer)], timeoutMs: Int64 = 5000,
        then: @escaping @Sendable ([SharePosition]) -> Void
    ) {
        let image = core.image
        var wanted: [Int32: Set<TopicPartition>] = [:]
        let places: [(leader: Int32, partition: TopicPartition)?] = summaries.map { key, summary in
            guard summary.code == .none, summary.state.startOffset >= 0,
                summary.state.deliveryCompleteCount >= 0,
                let topic = image.topics[key.topicID],
                let leader = topic.partition(key.partition)?.leader
            else { return nil }
            let partition = TopicPartition(
                topic: topic.name, partition: PartitionIndex(rawValue: key.partition))
            wanted[leader, default: []].insert(partition)
            return (leader, partition)
        }
        let leaders = wanted.keys.sorted()
        let gathering = Gathering<[TopicPartition: Int64]>(count: leaders.count) { ends in
            then(
                zip(summaries, places).map { summary, place in
                    var position = SharePosition(summary.1)
                    guard let place, let index = leaders.firstIndex(of: place.leader) else {
                        return position
                    }
                    if let end = ends[index][place.partition] {
                        position.lag =
                            max(0, end - position.startOffset)
                            - Int64(summary.1.state.deliveryCompleteCount)
                        position.lag = max(0, position.lag)
                    } else {
                        position.code = .leaderNotAvailable
                    }
                    return position
                })
        }
        for (index, leader) in leaders.enumerated() {
            askEnds(of: wanted[leader] ?? [], at: leader, image, timeoutMs) {
                gathering.give($0, at: index)
            }
        }
    }

    private func askEnds(
        of partitions: Set<TopicPartition>, at leader: Int32, _ image: MetadataImage,
        _ timeoutMs: Int64,
        then: @escaping @Sendable ([TopicPartition: Int64]) -> Void
    ) {
        guard leader != core.nodeID else {
            var ends: [TopicPartition: Int64] = [:]
            for each in partitions {
                let replica = image.topics[each.topic].flatMap {
                    core.replica(of: $0.id, each.partition.rawValue)
                }
                ends[each] = (replica?.endAfterSync ?? replica?.committedEnd())?.rawValue
            }
            return then(ends)
        }
        var request = ListOffsetsRequest()
        request.replicaId = -1
        request.topics = partitions.sorted().map { each in
            var (topic, asked) = (
                ListOffsetsRequest.Topics(), ListOffsetsRequest.Topics.Partitions()
            )
            (asked.partitionIndex, asked.timestamp) = (each.partition.rawValue, -1)
            (topic.name, topic.partitions) = (each.topic, [asked])
            return topic
        }
        core.askBroker(leader, request, over: .shareLag, timeoutMs: timeoutMs) { result in
            var ends: [TopicPartition: Int64] = [:]
            for topic in (try? result.get())?.topics ?? [] {
                for row in topic.partitions where row.errorCode == 0 && row.offset >= 0 {
                    ends[
                        TopicPartition(
                            topic: topic.name,
                            partition: PartitionIndex(rawValue: row.partitionIndex))] = row.offset
                }
            }
            then(ends)
        }
    }
}

extension SharePosition {
    /// As in Kafka, a partition that does not exist has no position and no error.
    fileprivate init(_ summary: ShareStateAnswer) {
        self.init()
        switch summary.code {
        case .none: (startOffset, leaderEpoch) = (summary.state.startOffset, summary.leaderEpoch)
        case .unknownTopicOrPartition, .invalidRequest: break
        default: code = summary.code
        }
    }
}
