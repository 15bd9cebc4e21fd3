import Bytes
import ClusterBroker
import ClusterMetadata
import KafkaMessages
import KafkaProtocol

/// How a producer gets what ``ClientNudges`` has for it.
extension Produce {
    /// Whether the request is refused as a nudge, which needs an answer, and sequence numbers in all its batches.
    static func takeRefusal(
        of request: ProduceRequest, _ frame: RawSpan, in context: RequestContext
    ) -> Bool {
        guard request.acks != 0, let nudge = context.loop.nudges.planned(for: context),
            nudge != .hint
        else { return false }
        var topics: [Uuid] = []
        for named in request.topicData {
            let found: Result<TopicImage, UnknownTopic> = context.loop.find(
                RequestedTopic(named, version: context.version))
            guard case .success(let topic) = found else { return false }
            for asked in named.partitionData
            where SequencedBatch(asked, of: named, found, in: frame) == nil {
                context.connection.nudgedRound = context.loop.nudges.round
                return false
            }
            topics.append(topic.id)
        }
        return !context.loop.nudges.take(nudge, about: topics, in: context).isEmpty
    }

    /// Adds a hint to the answer, if that tells of a success.
    ///
    /// librdkafka writes to one partition in a request, and reads addresses only beside that partition's leader.
    static func addingHint(to response: ProduceResponse, in context: RequestContext)
        -> ProduceResponse
    {
        guard context.version >= 10, context.loop.nudges.planned(for: context) == .hint,
            let named = response.responses.first, let entry = named.partitionResponses.first,
            entry.errorCode == 0,
            case .success(let topic) = context.loop.find(
                RequestedTopic(named.name, or: named.topicId)),
            let partition = topic.anyPartition(entry.index),
            partition.leader == context.broker.nodeID
        else { return response }
        let lost: [BrokerImage] = context.loop.nudges.take(.hint, about: [topic.id], in: context)
        guard !lost.isEmpty else { return response }
        var hinted: ProduceResponse = response
        hinted.responses[0].partitionResponses[0].currentLeader.leaderId = partition.leader
        hinted.responses[0].partitionResponses[0].currentLeader.leaderEpoch =
            partition.leaderEpoch.rawValue
        hinted.nodeEndpoints += lost.compactMap(context.closedAddress).map { .init($0) }
        return hinted
    }
}
