import Bytes
import ClusterBroker
import ClusterGroups
import ClusterMetadata
import ClusterShares
package import KafkaMessages
package import KafkaProtocol

/// DescribeShareGroupOffsets (key 90): the start offsets of share groups.
///
/// - v1: their lag (KIP-1226)
package enum DescribeShareGroupOffsets: Api {
    package static let key = ApiKey.describeShareGroupOffsets
    package static let versions: ClosedRange<Int16> = 0...1

    package static func begin(
        _ request: DescribeShareGroupOffsetsRequest, frame: inout MutableRawSpan,
        in context: RequestContext
    ) -> Outcome {
        var seen: Set<String> = []
        let groups = request.groups.filter { $0.topics != nil || seen.insert($0.groupId).inserted }
            .map { entry($0, context) }
        var keys: [SharePartitionKey] = []
        var added: Set<SharePartitionKey> = []
        for id in mentionedOnce(groups.map(\.groupId)) {
            let share: ShareGroup? = try? context.groups(of: id).shareGroup(id)
            added.formUnion(share?.partitions.added(in: context.topicDirectory).keys(of: id) ?? [])
        }
        for group in groups {
            for topic in group.topics where !topic.topicId.isZero {
                keys += topic.partitions.map {
                    SharePartitionKey(
                        groupID: group.groupId, topicID: topic.topicId, partition: $0.partitionIndex
                    )
                }
            }
        }
        guard context.hasRoom(for: keys.count, each: 1024, unsent: 32) else {
            return .close(.responseSize)
        }
        let header = context.replyHeader
        return AwaitedAnswer<[SharePosition]>.outcome(
            in: context, within: context.broker.shareGroups.timeoutMs
        ) { answer in
            context.broker.shareLag.positions(of: keys, added: added) { answer.give($0) }
        } reply: { found in
            var positions = (found ?? [])[...]
            var response = DescribeShareGroupOffsetsResponse()
            response.groups = groups.map { group in
                guard found != nil else { return entry(group.groupId, .coordinatorNotAvailable) }
                var group = group
                for (place, topic) in group.topics.enumerated() where !topic.topicId.isZero {
                    group.topics[place].partitions = topic.partitions.map {
                        row($0.partitionIndex, positions.removeFirst())
                    }
                }
                return group
            }
            return header.reply(response)
        }
    }

    typealias Entry = DescribeShareGroupOffsetsResponse.Groups

    /// The partitions that the answer tells of, without their positions.
    private static func entry(
        _ asked: DescribeShareGroupOffsetsRequest.Groups, _ context: RequestContext
    ) -> Entry {
        let id = asked.groupId
        let image = context.image
        var group = entry(id, image.hasShareGroups ? .none : .unsupportedVersion)
        guard image.hasShareGroups else { return group }
        if let topics = asked.topics {
            group.topics = topics.map {
                topic($0.topicName, image.topics[$0.topicName]?.id ?? .zero, $0.partitions)
            }
            return group
        }
        do throws(GroupError) {
            guard let known = try context.groups(of: id).shareGroup(id)?.partitions else {
                return group
            }
            let partitions = known.initialized.union(known.added(in: context.topicDirectory))
            for (topicID, indexes) in partitions.sorted {
                if let name = image.topics[topicID]?.name {
                    group.topics.append(topic(name, topicID, indexes))
                }
            }
            return group
        } catch {
            return entry(id, error.code)
        }
    }

    static func entry(_ id: String, _ code: ErrorCode) -> Entry {
        var entry = Entry()
        entry.groupId = id
        entry.errorCode = code.rawValue
        return entry
    }

    static func topic(_ name: String, _ id: Uuid, _ indexes: [Int32], _ code: ErrorCode = .none)
        -> Entry.Topics
    {
        var topic = Entry.Topics()
        var position = SharePosition()
        position.code = code
        topic.topicName = name
        topic.topicId = id
        topic.partitions = indexes.map { row($0, position) }
        return topic
    }

    private static func row(_ index: Int32, _ position: SharePosition) -> Entry.Topics.Partitions {
        Entry.Topics.Partitions(
            partitionIndex: index, startOffset: position.startOffset,
            leaderEpoch: position.leaderEpoch, lag: position.lag, errorCode: position.code.rawValue)
    }
}
