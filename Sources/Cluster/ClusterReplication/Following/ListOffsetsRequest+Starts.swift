package import Bytes
package import KafkaMessages
package import KafkaProtocol
package import LogEngine

extension ListOffsetsRequest {
    /// Asks the leader of these epochs where its logs begin.
    package init(startsOf asked: [(partition: TopicPartition, topicID: Uuid, epoch: LeaderEpoch)]) {
        self.init()
        replicaId = -1
        for (each, id, epoch) in asked {
            if topics.last?.name != each.topic {
                topics.append(Topics(name: each.topic, topicId: id))
            }
            let partition: Topics.Partitions = .init(
                partitionIndex: each.partition.rawValue, currentLeaderEpoch: epoch.rawValue,
                timestamp: Self.earliest)
            topics[topics.count - 1].partitions.append(partition)
        }
    }

    private static let earliest: Int64 = -2
}

extension ListOffsetsResponse {
    /// The offsets of the partitions without an error.
    package var offsets: [TopicPartition: Offset] {
        var found: [TopicPartition: Offset] = [:]
        for topic in topics {
            for partition in topic.partitions where partition.errorCode == 0 {
                let index = PartitionIndex(rawValue: partition.partitionIndex)
                found[TopicPartition(topic: topic.name, partition: index)] = Offset(
                    rawValue: partition.offset)
            }
        }
        return found
    }
}
