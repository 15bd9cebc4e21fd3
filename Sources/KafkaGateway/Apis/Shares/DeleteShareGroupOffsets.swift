import Bytes
import ClusterGroups
import ClusterMetadata
import ClusterShares
package import KafkaMessages
package import KafkaProtocol

/// DeleteShareGroupOffsets (key 92): a share group without members forgets topics.
package enum DeleteShareGroupOffsets: Api {
    package static let key = ApiKey.deleteShareGroupOffsets
    package static let versions: ClosedRange<Int16> = 0...0

    package static func begin(
        _ request: DeleteShareGroupOffsetsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        let topics = request.topics.map {
            (name: $0.topicName, id: context.image.topics[$0.topicName]?.id)
        }
        return context.run(.delete(Set(topics.compactMap { $0.id })), onShareGroup: request.groupId)
        { answers in
            var worst: [Uuid: ShareStateAnswer] = [:]
            for (key, answer) in answers where worst[key.topicID] == nil || answer.code != .none {
                worst[key.topicID] = answer
            }
            var response = DeleteShareGroupOffsetsResponse()
            response.responses = topics.map { name, id in
                guard let id else { return entry(name, .unknownPartition) }
                return worst[id].map { entry(name, $0, id: id) }
                    ?? entry(
                        name,
                        .init(.unknownTopicOrPartition, "There is no offset information to delete.")
                    )
            }
            return response
        }
    }

    static func entry(_ name: String, _ answer: ShareStateAnswer, id: Uuid = .zero)
        -> DeleteShareGroupOffsetsResponse.Responses
    {
        DeleteShareGroupOffsetsResponse.Responses(
            topicName: name, topicId: id, errorCode: answer.code.rawValue,
            errorMessage: answer.message)
    }
}
