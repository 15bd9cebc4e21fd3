import ClusterBroker
import ClusterMetadata
import ClusterReplication
import Configuration
import KafkaGateway
import KafkaMessages
import KafkaProtocol
import KeyIndex
import LogEngine
import Security

/// DescribeTable (key 10070, Strom's own): what a reader of rows needs to know of a broker's replicas of a topic.
///
/// The request can name one partition. An older broker ignores that, and answers for all.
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
        var response: DescribeTableResponse = .init(
            apiUrl: broker.configuration.admin.advertisedURL)
        let only: Int32? = request.onlyPartition < 0 ? nil : request.onlyPartition
        let replicas: [Replica] =
            only.map { [broker.replicas.replica(of: topic.id, $0)].compactMap { $0 } }
            ?? broker.replicas.all(of: topic.id)
        response.partitions = replicas.map { replica in
            var entry: DescribeTableResponse.Partitions = .init(
                index: replica.partition.partition.rawValue,
                compactedOffset: replica.compactedEnd.rawValue,
                sizeBytes: replica.estimatedByteCount)
            let log: StableRecords? = replica.stableRecords(
                since: ReaderPosition(.zero, in: .none, lossCount: 0))
            entry.purgedOffset = log?.purge.end.rawValue ?? 0
            entry.cleanedInTier = log?.cleanedInTier.rawValue ?? 0
            return entry
        }
        response.deletionsRevision = topic.deletedRows.revision
        if request.asksForDeletions { response.deletions = topic.deletedRows.bytes }
        guard request.asksForWrites, let index = broker.service(IndexService.self) else {
            return .reply(context.reply(response))
        }
        // Below level 5, the next page or the next leader may belong to a release that passes over no transaction.
        let listsTransactions: Bool = broker.image.clusterVersion >= 5
        var kept: RequestContext = context
        kept.forgetClient()
        return context.waitForAnswer(DescribeTableResponse.self, within: 2 * IndexService.writesMs)
        {
            [response, core = broker.core] respond in
            index.findWrites(of: topic, only: only, on: core) {
                var answer: DescribeTableResponse = response.with(
                    $0, problem: $1, listsTransactions: listsTransactions)
                // A replacement whose rows are among the writes was pending before.
                answer.deletionsRevision = core.image.topics[topic.id]?.deletedRows.revision ?? 0
                respond(answer)
            }
        } reply: {
            kept.reply($0 ?? DescribeTableResponse(.requestTimedOut))
        }
    }

    static func authorize(_ request: inout DescribeTableRequest, _ access: Access) -> Refusal<
        DescribeTableResponse
    >? {
        // Brokers ask for the readers of merged tables and of lake tables.
        let isBroker: Bool =
            request.asksForWrites && access.allows(.clusterAction, isAudited: false)
        return Refusal(
            isBroker || access.allows(.read(.topic), request.topic)
                ? nil : .topicAuthorizationFailed)
    }
}

extension DescribeTableResponse: CodedResponse {
    /// Adds the acknowledged writes, and drops the partitions for which they are not known.
    fileprivate func with(
        _ writes: [Int32: WrittenRecords], problem: String?, listsTransactions: Bool
    ) -> Self {
        var response: Self = problem == nil ? self : Self(.requestTimedOut)
        response.errorMessage = problem
        response.partitions = partitions.compactMap { known in
            guard let written = writes[known.index] else { return nil }
            var entry: Partitions = known
            entry.writtenEnd = written.end.rawValue
            for open in written.undecided where listsTransactions && open.firstOffset < written.end
            {
                entry.undecided.append(
                    Partitions.Undecided(
                        producerId: open.producerID.rawValue, firstOffset: open.firstOffset.rawValue
                    ))
            }
            return entry
        }
        return response
    }
}
