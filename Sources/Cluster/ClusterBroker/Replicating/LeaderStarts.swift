package import Bytes
package import ClusterMetadata
import ClusterPeers
import ClusterReplication
import KafkaMessages
package import KafkaProtocol
package import LogEngine

/// Asks the leaders of partitions on other brokers where their logs begin.
///
/// The caller knows each partition by a subject of its own, such as its replica.
package struct LeaderStarts<Subject: Sendable> {
    /// A partition, and the epoch of its leader.
    package typealias Query = (
        subject: Subject, partition: TopicPartition, topicID: Uuid, epoch: LeaderEpoch
    )

    private var queries: [Int32: [Query]] = [:]

    package init() {}

    /// Partitions are added in their order.
    package mutating func add(
        _ subject: Subject, _ partition: TopicPartition, of topicID: Uuid, _ image: PartitionImage
    ) {
        queries[image.leader, default: []].append((subject, partition, topicID, image.leaderEpoch))
    }

    /// Sends one request to each leader.
    ///
    /// `answered` is called once for each partition, on any thread, and must not wait. The start is nil unless the
    /// leader has answered from a log that works.
    package func ask(
        from broker: BrokerCore, answered: @escaping @Sendable (Query, Offset?) -> Void
    ) {
        for (leader, asked) in queries.sorted(by: { $0.key < $1.key }) {
            let request = ListOffsetsRequest(
                startsOf: asked.map { ($0.partition, $0.topicID, $0.epoch) })
            broker.askBroker(leader, request, over: .copies, minimumVersion: 4) { response in
                let starts = response?.offsets ?? [:]
                for question in asked { answered(question, starts[question.partition]) }
            }
        }
    }
}
