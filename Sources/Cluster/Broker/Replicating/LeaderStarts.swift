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
