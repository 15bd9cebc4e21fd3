import ClusterBroker
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// AlterReplicaLogDirs (key 34): moves replicas to another data directory of the broker (KIP-113).
///
/// The answer does not wait for the move. DescribeLogDirs shows how far it is. For a replica that the broker does not have
/// yet, the answer is an error, but the replica is made in that directory when it comes.
package enum AlterReplicaLogDirs: Api {
    package static let key = ApiKey.alterReplicaLogDirs
    package static let versions: ClosedRange<Int16> = 1...2

    typealias Entry = AlterReplicaLogDirsResponse.Results

    package static func begin(
        _ request: AlterReplicaLogDirsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = AlterReplicaLogDirsResponse()
        var places: [String: Int] = [:]
        for directory in request.dirs {
            for topic in directory.topics {
                let results = topic.partitions.map { partition in
                    result(of: partition, topic.name, to: directory.path, in: context)
                }
                if let place = places[topic.name] {
                    response.results[place].partitions += results
                    continue
                }
                places[topic.name] = response.results.count
                response.results.append(Entry(topicName: topic.name, partitions: results))
            }
        }
        return .reply(context.reply(response))
    }

    private static func result(
        of partition: Int32, _ topic: String, to path: String, in context: RequestContext
    ) -> Entry.Partitions {
        var result = Entry.Partitions()
        result.partitionIndex = partition
        result.errorCode = code(partition, topic, path, in: context).rawValue
        return result
    }

    private static func code(
        _ partition: Int32, _ topic: String, _ path: String, in context: RequestContext
    ) -> ErrorCode {
        guard context.loop.configuration.dataDirectories.contains(path) else {
            return .logDirNotFound
        }
        let image: TopicImage? = context.image.topics[topic]
        let replica = image.flatMap { context.broker.replica(of: $0.id, partition) }
        guard !context.broker.directories.isCordoned(path, for: replica) else {
            return .invalidReplicaAssignment
        }
        if let replica { return context.broker.mover.move(replica, to: path) }
        if TopicName.validationError(about: topic) == nil {
            context.broker.directories.wish(
                path,
                for: TopicPartition(topic: topic, partition: PartitionIndex(rawValue: partition)))
        }
        return image?.anyPartition(partition) == nil
            ? .unknownTopicOrPartition : .replicaNotAvailable
    }
}
