import ClusterMetadata
import Configuration
import Encoding
package import KafkaMessages
package import KafkaProtocol
import Security

/// DescribeTopicPartitions (key 75): topics and their partitions, page by page (KIP-966).
package enum DescribeTopicPartitions: Api {
    package static let key = ApiKey.describeTopicPartitions
    package static let versions: ClosedRange<Int16> = 0...0

    typealias Entry = DescribeTopicPartitionsResponse.Topics

    package static func begin(
        _ request: DescribeTopicPartitionsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let all =
            request.topics.isEmpty
            ? context.visibleTopics : Set(request.topics.map(\.name)).sorted()
        var names = all[...]
        if let cursor = request.cursor {
            names = all[position(of: cursor.topicName, in: all)...]
            let isInList = names.first == cursor.topicName || request.topics.isEmpty
            guard isInList, cursor.partitionIndex >= 0 else {
                return .reply(context.reply(refusal(of: cursor)))
            }
        }
        return .reply(context.reply(page(names, request, in: context)))
    }

    /// The index that a name has, or would have, among sorted names.
    private static func position(of name: String, in names: [String]) -> Int {
        names.partitionPoint { $0 < name }
    }

    private static func refusal(
        of cursor: DescribeTopicPartitionsRequest.Cursor
    ) -> DescribeTopicPartitionsResponse {
        var response = DescribeTopicPartitionsResponse()
        var entry = Entry()
        entry.errorCode = ErrorCode.invalidRequest.rawValue
        entry.name = cursor.topicName
        response.topics = [entry]
        return response
    }

    /// As many partitions as a page may hold, and where the next page begins.
    private static func page(
        _ names: ArraySlice<String>, _ request: DescribeTopicPartitionsRequest,
        in context: RequestContext
    ) -> DescribeTopicPartitionsResponse {
        var response = DescribeTopicPartitionsResponse()
        let reach = BrokerReach(in: context)
        let most = context.loop.configuration.requests.maxPartitions
        var room = max(min(Int(request.responsePartitionLimit), most), 1)
        for name in names {
            let isCursor = name == request.cursor?.topicName
            let first = isCursor ? Int(request.cursor?.partitionIndex ?? 0) : 0
            guard room > 0 else {
                response.nextCursor = cursor(name, first)
                break
            }
            guard let topic = context.image.topics[name] else {
                response.topics.append(unknown(name))
                continue
            }
            let listed = topic.partitions.indices.dropFirst(first).prefix(room)
            response.topics.append(entry(topic, listed, reach, in: context))
            room -= listed.count
            if let last = listed.last, last + 1 < topic.partitions.count {
                response.nextCursor = cursor(name, last + 1)
                break
            }
        }
        return response
    }

    private static func cursor(
        _ name: String, _ partition: Int
    ) -> DescribeTopicPartitionsResponse.NextCursor {
        DescribeTopicPartitionsResponse.NextCursor(
            topicName: name, partitionIndex: Int32(partition))
    }

    private static func unknown(_ name: String) -> Entry {
        var entry = Entry()
        let isLegal = TopicName.validationError(about: name) == nil
        entry.errorCode =
            (isLegal ? ErrorCode.unknownTopicOrPartition : .invalidTopicException).rawValue
        entry.name = name
        return entry
    }

    private static func entry(
        _ topic: TopicImage, _ listed: some Sequence<Int>, _ reach: BrokerReach,
        in context: RequestContext
    ) -> Entry {
        var entry: Entry = .init(
            name: topic.name, topicId: topic.id, isInternal: topic.isInternal,
            topicAuthorizedOperations: context.authorizedOperations(on: .topic, topic.name))
        entry.partitions = listed.map { index in
            let image = topic.partitions[index]
            return Entry.Partitions(
                partitionIndex: Int32(index),
                leaderId: reach.validationError(about: image.leader) == nil ? image.leader : -1,
                leaderEpoch: image.leaderEpoch.rawValue, replicaNodes: image.replicas,
                isrNodes: image.isr, eligibleLeaderReplicas: image.eligibleLeaderReplicas,
                lastKnownElr: image.lastKnownEligibleLeaders,
                offlineReplicas: reach.offlineReplicas(of: image))
        }
        return entry
    }
}
