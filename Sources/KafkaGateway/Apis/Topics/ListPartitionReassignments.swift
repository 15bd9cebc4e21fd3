import ClusterBroker
import ClusterController
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol

/// ListPartitionReassignments (key 46): which partitions are moving to other brokers (KIP-455).
///
/// In Kafka the controller answers, and its tools take a move that is not listed for finished. So their answer waits for the
/// latest metadata. Strom's commands also ask about a cluster that is in trouble, and get this broker's view at once.
package enum ListPartitionReassignments: Api {
    package static let key = ApiKey.listPartitionReassignments
    package static let versions: ClosedRange<Int16> = 0...0

    typealias Entry = ListPartitionReassignmentsResponse.Topics

    package static func begin(
        _ request: ListPartitionReassignmentsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        guard !context.connection.isFromStrom, !context.broker.core.hasLostController else {
            return answer(request, isCurrent: true, context)
        }
        return context.withLatestMetadata(keptByteCount: frame.byteCount) {
            answer(request, isCurrent: $0, context)
        }
    }

    private static func answer(
        _ request: ListPartitionReassignmentsRequest, isCurrent: Bool, _ context: RequestContext
    ) -> Outcome {
        var response: ListPartitionReassignmentsResponse = .init(errorMessage: nil)
        guard isCurrent else {
            response.errorCode = ErrorCode.requestTimedOut.rawValue
            return .reply(context.reply(response))
        }
        response.topics =
            if let asked = request.topics {
                asked.compactMap { topic in
                    context.image.topics[topic.name].flatMap { moving($0, topic.partitionIndexes) }
                }
            } else {
                context.image.topics.sortedNames.compactMap { name in
                    context.image.topics[name].flatMap { moving($0, $0.partitionIndexes) }
                }
            }
        return .reply(context.reply(response))
    }

    /// The requested partitions that are being reassigned; others, including unknown ones, are omitted.
    private static func moving(_ topic: TopicImage, _ indexes: [Int32]) -> Entry? {
        var entry: Entry = .init(name: topic.name)
        entry.partitions = Set(indexes).sorted().compactMap { index in
            guard let partition = topic.anyPartition(index)?.showingHandover, partition.isMoving
            else { return nil }
            return Entry.Partitions(
                partitionIndex: index, replicas: partition.replicas,
                addingReplicas: partition.adding, removingReplicas: partition.removing)
        }
        return entry.partitions.isEmpty ? nil : entry
    }
}

extension TopicImage {
    fileprivate var partitionIndexes: [Int32] { allPartitions.indices.map(Int32.init) }
}
