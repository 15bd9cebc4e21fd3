import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import LogEngine
import Security

/// DescribeTable (key 10070, Strom's own): what a reader of rows needs to know of a broker's replicas of a topic.
enum DescribeTable: Api {
    static let key: ApiKey = .describeTable
    static let versions: ClosedRange<Int16> = 0...0

    static func begin(
        _ request: DescribeTableRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let broker: LocalBroker = context.loop.broker
        guard let topic = broker.image.topics[request.topic] else {
            return .reply(context.reply(DescribeTableResponse(.unknownTopicOrPartition)))
        }
        var response: DescribeTableResponse = DescribeTableResponse()
        response.apiUrl = broker.configuration.admin.advertisedURL
        response.partitions = broker.replicas.all(of: topic.id).map { replica in
            var entry = DescribeTableResponse.Partitions()
            entry.index = replica.partition.partition.rawValue
            entry.compactedOffset = replica.compactedEnd.rawValue
            entry.sizeBytes = replica.estimatedByteCount
            let log: StableRecords? = replica.stableRecords(
                since: ReaderPosition(.zero, in: .none, lossCount: 0))
            entry.purgedOffset = log?.purge.end.rawValue ?? 0
            entry.cleanedInTier = log?.cleanedInTier.rawValue ?? 0
            return entry
        }
        return .reply(context.reply(response))
    }

    static func authorize(_ request: inout DescribeTableRequest, _ access: Access) -> Refusal<
        DescribeTableResponse
    >? {
        Refusal(access.allows(.read(.topic), request.topic) ? nil : .topicAuthorizationFailed)
    }
}

extension DescribeTableResponse: CodedResponse {}
