import KafkaMessages
import KafkaProtocol

/// What a fetch names.
extension Fetch {
    /// The partitions as a request lists them, in an array that the caller gives back to the loop.
    static func listedTargets(_ request: FetchRequest, in context: RequestContext) -> [FetchTarget]
    {
        var targets: [FetchTarget] = context.loop.fetchArrays.targets.take()
        targets.reserveCapacity(request.topics.reduce(0) { $0 + $1.partitions.count })
        for asked in request.topics {
            let topic: RequestedTopic =
                context.version >= 13 ? .id(asked.topicId) : .name(asked.topic)
            for partition in asked.partitions {
                var target = FetchTarget(
                    topic: topic, partition: partition.partition,
                    offset: Offset(rawValue: partition.fetchOffset),
                    maxBytes: partition.partitionMaxBytes)
                // In a Fetch alone, every negative epoch means none (F-9).
                target.currentLeaderEpoch = LeaderEpoch(
                    rawValue: max(partition.currentLeaderEpoch, -1))
                target.lastFetchedEpoch = LeaderEpoch(rawValue: partition.lastFetchedEpoch)
                target.highWatermark = Offset(rawValue: partition.highWatermark)
                target.logStartOffset = Offset(rawValue: partition.logStartOffset)
                targets.append(target)
            }
        }
        return targets
    }

    /// Leaves each partition once, however often it is named.
    static func removeRepetitions(from targets: inout [FetchTarget]) {
        if mayRepeat(targets) { targets = unique(targets) }
    }

    /// Whether a partition may be listed twice; exact for up to 16 targets, and a cheap conservative test for more.
    private static func mayRepeat(_ targets: [FetchTarget]) -> Bool {
        guard targets.count <= 16 else { return !goUp(targets) }
        return targets.indices.contains { index in
            targets[..<index].contains {
                $0.partition == targets[index].partition && $0.topic == targets[index].topic
            }
        }
    }

    /// Whether the targets are one topic's partitions in ascending order, possibly rotated, as in 3, 4, 0, 1, 2.
    ///
    /// Clients list many partitions in that order, and such a list has no duplicates.
    private static func goUp(_ targets: [FetchTarget]) -> Bool {
        var falls = 0
        for index in targets.indices {
            let previous = (index == 0 ? targets.count : index) - 1
            guard targets[index].topic == targets[previous].topic else { return false }
            if targets[index].partition <= targets[previous].partition { falls += 1 }
        }
        return falls <= 1
    }

    /// Removes duplicates as Kafka does: a partition's last entry wins, at the position of its first.
    private static func unique(_ targets: [FetchTarget]) -> [FetchTarget] {
        var unique: [FetchTarget] = []
        unique.reserveCapacity(targets.count)
        var places: [FetchSession.Key: Int] = [:]
        places.reserveCapacity(targets.count)
        for target in targets {
            let key = FetchSession.Key(topic: target.topic, partition: target.partition)
            if let place = places[key] {
                unique[place] = target
            } else {
                places[key] = unique.count
                unique.append(target)
            }
        }
        return unique
    }
}
