import ClusterMetadata
import ClusterReplication
import ClusterShares
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// OffsetForLeaderEpoch (key 23): where a leader epoch ends, so that a reader finds out whether its
/// log has been cut (KIP-101, KIP-320).
///
/// With tags of Strom's own a client names a whole ``ReaderPosition``. The answer is then the offset at which it goes on.
package enum OffsetForLeaderEpoch: Api {
    package static let key = ApiKey.offsetForLeaderEpoch
    package static let versions: ClosedRange<Int16> = 2...4

    typealias Entry = OffsetForLeaderEpochResponse.Topics.Partitions

    package static func begin(
        _ request: OffsetForLeaderEpochRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var response = OffsetForLeaderEpochResponse()
        response.topics = request.topics.map { asked in
            var topic: OffsetForLeaderEpochResponse.Topics = .init(topic: asked.topic)
            let image = context.image.topics[asked.topic]
            topic.partitions = asked.partitions.map { entry($0, of: image, in: context) }
            return topic
        }
        return .reply(context.reply(response))
    }

    private static func entry(
        _ asked: OffsetForLeaderEpochRequest.Topics.Partitions, of topic: TopicImage?,
        in context: RequestContext
    ) -> Entry {
        var entry: Entry = .init(partition: asked.partition)
        let current = LeaderEpoch(rawValue: asked.currentLeaderEpoch)
        switch context.loop.route(topic, asked.partition, epoch: current) {
        case .refused(let error):
            entry.errorCode = error.rawValue
        case .here(let replica):
            do throws(ReplicaError) {
                let epoch = LeaderEpoch(rawValue: asked.leaderEpoch)
                if asked.readerOffset >= 0 {
                    let position = ReaderPosition(
                        Offset(rawValue: asked.readerOffset),
                        in: EpochHistory(told: asked.logEpochs), orIn: epoch,
                        lossCount: asked.lossCount)
                    entry.endOffset = try replica.continuity(of: position, in: current).restart
                        .rawValue
                    return entry
                }
                let end = try replica.endOffset(forEpoch: epoch, currentLeaderEpoch: current)
                guard let end else { return entry }
                entry.leaderEpoch = end.epoch.rawValue
                entry.endOffset = end.endOffset.rawValue
            } catch {
                entry.errorCode = error.code.rawValue
            }
        }
        return entry
    }
}
