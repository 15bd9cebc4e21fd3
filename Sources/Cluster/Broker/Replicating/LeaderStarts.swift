import ClusterMetadata
import ClusterPeers
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine

/// Asks the leaders of replicas that do not fetch where their logs begin.
struct LeaderStarts {
    /// A replica, and the epoch of its leader.
    typealias Question = (replica: Replica, epoch: LeaderEpoch)

    private var questions: [Int32: [Question]] = [:]

    /// Replicas are added in the order of their partitions.
    mutating func add(_ replica: Replica, _ partition: PartitionImage) {
        questions[partition.leader, default: []].append((replica, partition.leaderEpoch))
    }

    /// Sends one request to each leader.
    ///
    /// `answered` is called once for each replica, on any thread, and must not wait. The start is nil unless the
    /// leader has answered from a log that works.
    func ask(from broker: BrokerCore, answered: @escaping @Sendable (Question, Offset?) -> Void) {
        for (leader, asked) in questions.sorted(by: { $0.key < $1.key }) {
            broker.askBroker(
                leader, ListOffsetsRequest(startsOf: asked), over: .copies, minimumVersion: 4
            ) { response in
                let starts = response?.offsets ?? [:]
                for question in asked { answered(question, starts[question.replica.partition]) }
            }
        }
    }
}

extension ListOffsetsRequest {
    fileprivate init(startsOf asked: [LeaderStarts.Question]) {
        self.init()
        replicaId = -1
        for (replica, epoch) in asked {
            if topics.last?.name != replica.partition.topic {
                var topic = Topics()
                topic.name = replica.partition.topic
                topics.append(topic)
            }
            var partition = Topics.Partitions()
            partition.partitionIndex = replica.partition.partition.rawValue
            partition.currentLeaderEpoch = epoch.rawValue
            partition.timestamp = Self.earliest
            topics[topics.count - 1].partitions.append(partition)
        }
    }

    private static let earliest: Int64 = -2
}

extension ListOffsetsResponse {
    fileprivate var offsets: [TopicPartition: Offset] {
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
