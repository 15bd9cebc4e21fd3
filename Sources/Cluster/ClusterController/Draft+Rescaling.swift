package import ClusterMetadata
package import Configuration
import KafkaProtocol
package import Syscalls

/// The changes of the metadata that a rescaling makes; the service `Deriving` decides when they are due.
extension Draft {

    /// Adds the hidden children that give a topic so many partitions.
    package mutating func rescale(_ name: String, to count: Int32) throws(ClusterError) {
        guard let topic = image.topics[name] else { throw .unknownTopic(name: name) }
        guard topic.scaling?.attempt?.children.upperBound != count else { return }
        try rules.checkRescaling(of: topic, to: Int(count))
        let replicas: [[Int32]] = try replicas(
            for: Controller.Growth(name: name, count: count), of: topic)
        set(.firstEpoch(topic.scaling?.firstEpoch ?? 0), of: topic)
        let attempt = TopicScaling.Attempt(
            children: Int32(topic.partitions.count)..<count, phase: .copying,
            round: offsetOfNextRecord.rawValue, lossCount: topic.lossCount,
            hidesMovedKeys: true)
        set(.attempt(attempt), of: topic)
        addPartitions(on: replicas, areChosen: false, to: topic.id)
    }

    /// Lets consumers get the moved keys of the rescaling that is under way from their parents too.
    package mutating func keepMovedKeys(of name: String) {
        guard let topic = image.topics[name], var attempt = topic.scaling?.attempt,
            attempt.hidesMovedKeys
        else { return }
        attempt.hidesMovedKeys = false
        set(.attempt(attempt), of: topic)
    }

    /// Ends a rescaling that has not switched, and removes its children.
    package mutating func cancelRescaling(of topic: TopicImage) {
        guard let attempt = topic.scaling?.attempt else { return }
        // A broker that is away keeps the files of a child, which must not pass for those of a later one.
        let last: Int32? = attempt.children.compactMap {
            topic.anyPartition($0)?.leaderEpoch.rawValue
        }
        .max()
        set(.attempt(nil), of: topic)
        set(.firstEpoch((last ?? 0) + 1), of: topic)
    }

    /// Begins another phase of a rescaling.
    package mutating func begin(_ phase: TopicScaling.Phase, of topic: TopicImage) {
        guard var attempt = topic.scaling?.attempt else { return }
        attempt.phase = phase
        attempt.round = offsetOfNextRecord.rawValue
        set(.attempt(attempt), of: topic)
    }

    /// Shows the children, which have all that their closed parents have below `ends`.
    package mutating func switchPartitions(of topic: TopicImage, at ends: [Int64], now: Timestamp) {
        guard let scaling = topic.scaling, let attempt = scaling.attempt else { return }
        let step = TopicScaling.Step(
            children: attempt.children, firstEpoch: scaling.firstEpoch, timeMs: now.rawValue,
            ends: ends, hidesMovedKeys: attempt.hidesMovedKeys)
        set(.step(step), of: topic)
        set(.attempt(nil), of: topic)
    }
}

extension TopicImage {
    /// The sum of the counts of losses of the partitions that clients see.
    package var lossCount: Int64 { partitions.reduce(0) { $0 + Int64($1.lossCount) } }
}
