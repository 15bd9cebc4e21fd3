import ClusterMetadata
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Delays the fetch of an Apache Kafka follower until this broker knows the leader epochs in it.
///
/// After an error, Kafka does not fetch a partition for `replica.fetch.backoff.ms`. That would make producers wait
/// after a change of leader, so a fetch that is ahead of this broker's image waits instead of failing.
struct KafkaFollowerFetch: Prerequisite {
    let deadline: Instant
    let watched: [ObjectIdentifier]
    private let topics: [FetchRequest.Topics]

    /// Caps the wait of a fetch, because a Kafka follower adds a new partition only after its current fetch returns.
    private static let maxIdleMs: Int32 = 100

    static func begin(
        _ request: FetchRequest, by follower: Follower, in context: RequestContext
    ) -> Outcome {
        let epochs = KafkaFollowerFetch(
            deadline: context.loop.now.advanced(byMilliseconds: Int64(max(request.maxWaitMs, 0))),
            watched: [ObjectIdentifier(context.loop.imageWatch)], topics: request.topics)
        var brief = request
        brief.maxWaitMs = min(request.maxWaitMs, maxIdleMs)
        guard epochs.isAhead(of: context.loop.image) else {
            return FollowerFetch.begin(brief, by: follower, in: context)
        }
        return .wait(
            DelayedWrite(after: epochs) { [brief] _, _ in
                FollowerFetch.begin(brief, by: follower, in: context)
            })
    }

    func proceed(in loop: LoopContext) -> Void? {
        isAhead(of: loop.image) && !loop.isDue(deadline) ? nil : ()
    }

    private func isAhead(of image: MetadataImage) -> Bool {
        topics.contains { topic in
            let known = image.topics[topic.topicId]
            return topic.partitions.contains {
                $0.currentLeaderEpoch > known?.anyPartition($0.partition)?.leaderEpoch.rawValue
                    ?? .max
            }
        }
    }
}
