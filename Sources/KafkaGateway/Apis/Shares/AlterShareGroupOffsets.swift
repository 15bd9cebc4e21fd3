import Bytes
import ClusterGroups
import ClusterMetadata
import ClusterShares
package import KafkaMessages
package import KafkaProtocol

/// AlterShareGroupOffsets (key 91): sets the start offsets of a share group without members, or of a new one.
package enum AlterShareGroupOffsets: Api {
    package static let key = ApiKey.alterShareGroupOffsets
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: AlterShareGroupOffsetsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let image = context.image
        func key(_ topic: String, _ index: Int32) -> SharePartitionKey {
            SharePartitionKey(
                groupID: request.groupId, topicID: image.topics[topic]?.id ?? .zero,
                partition: index)
        }
        var chosen = PartitionSet()
        var offsets: [SharePartitionKey: Int64] = [:]
        for topic in request.topics {
            for asked in topic.partitions {
                let key = key(topic.topicName, asked.partitionIndex)
                guard key.exists(in: image) else { continue }
                chosen.insert(key.partition, of: key.topicID)
                offsets[key] = max(asked.startOffset, -1)
            }
        }
        return context.run(.reset(chosen), onShareGroup: request.groupId, startOffsets: offsets) {
            answers in
            var response = AlterShareGroupOffsetsResponse()
            response.responses = request.topics.map { topic in
                var entry = entry(topic) { answers[key(topic.topicName, $0)] ?? .unknownPartition }
                entry.topicId = key(topic.topicName, 0).topicID
                return entry
            }
            return response
        }
    }

    typealias Entry = AlterShareGroupOffsetsResponse.Responses

    static func entry(
        _ topic: AlterShareGroupOffsetsRequest.Topics, _ answer: (Int32) -> ShareStateAnswer
    ) -> Entry {
        var entry: Entry = .init(topicName: topic.topicName)
        entry.partitions = topic.partitions.map { asked in
            let answer = answer(asked.partitionIndex)
            return Entry.Partitions(
                partitionIndex: asked.partitionIndex, errorCode: answer.code.rawValue,
                errorMessage: answer.message)
        }
        return entry
    }
}
