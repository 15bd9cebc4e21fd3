import ClusterBroker
import ClusterMetadata
import ClusterReplication
import KafkaProtocol
import LogEngine
import LogTier
import Syscalls

/// The start offsets of some partitions, as their leaders have reported them to the sweep.
///
/// A tier pointer does not show that records beyond its end were deleted. So the sweep asks about the partitions whose
/// uploads it has kept (``UnknownUploads``), and uses the answers in its next pass.
final class LogStarts: Sendable {
    private let starts: Lock<[TierFolder: Offset]> = Lock([:])

    /// The start offsets that leaders have reported since the last ``ask(about:from:)``.
    var known: [TierFolder: Offset] { starts.withLock { $0 } }

    /// Forgets the earlier answers, and asks about these partitions.
    func ask(about folders: [TierFolder], from broker: BrokerCore) {
        starts.withLock { $0 = [:] }
        let topics = broker.image.topics
        var questions = LeaderStarts<TierFolder>()
        for folder in folders {
            guard let topic = topics[folder.topicID],
                let image = topic.anyPartition(folder.partition.rawValue), image.hasLeader
            else { continue }
            if image.leader == broker.nodeID {
                let status = broker.replica(of: topic.id, folder.partition.rawValue)?.status
                guard let status, status.isOnline, status.isLeader else { continue }
                starts.withLock { $0[folder] = status.startOffset }
            } else {
                let partition = TopicPartition(topic: topic.name, partition: folder.partition)
                questions.add(folder, partition, of: topic.id, image)
            }
        }
        questions.ask(from: broker) { [self] question, start in
            starts.withLock { $0[question.subject] = start }
        }
    }
}
