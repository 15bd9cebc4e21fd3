import Bytes
import ClusterBroker
import ClusterCoordination
import ClusterGroups
import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
import LogEngine

/// OffsetFetch (key 9): what groups have committed.
///
/// - v2: null topics: all of the group
/// - v5: leader epochs
/// - v7: only what no open transaction may change (KIP-447)
/// - v8: several groups
/// - v9: the member epoch of KIP-848
/// - v10: topics by id
package enum OffsetFetch: Api {
    package static let key = ApiKey.offsetFetch
    package static let versions: ClosedRange<Int16> = 1...10

    typealias Asked = OffsetFetchRequest.Groups
    typealias GroupResponse = OffsetFetchResponse.Groups

    package static func begin(
        _ request: OffsetFetchRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        let outcome = answerHere(request, context)
        // Version 10 names topics by their ids; librdkafka does not send it.
        guard context.version < 10, ForwardedOffsetFetch.isNeeded(on: context.connection),
            case let asked = groups(of: request, context), asked.count == 1
        else { return outcome }
        return ForwardedOffsetFetch(request, for: asked[0], byteCount: frame.byteCount, context)
            .outcome(after: outcome)
    }

    private static func groups(of request: OffsetFetchRequest, _ context: RequestContext) -> [Asked]
    {
        guard context.version >= 8 else { return [single(request)] }
        // A few bytes ask for all offsets of a group, so that question is answered once.
        var seen: Set<String> = []
        return request.groups.filter { $0.topics != nil || seen.insert($0.groupId).inserted }
    }

    /// Answers from the groups that this broker coordinates.
    static func answerHere(_ request: OffsetFetchRequest, _ context: RequestContext) -> Outcome {
        let asked = groups(of: request, context)
        var goals: [CommitGoal] = []
        let told = asked.map { answer(to: $0, request.requireStable, &goals, context) }
        guard context.hasRoom(for: told.reduce(0) { $0 + $1.byteCount }, each: 2) else {
            return .close(.responseSize)
        }
        let late = asked.map { asked in
            var late = GroupResponse()
            late.groupId = asked.groupId
            late.errorCode = GroupError.notAvailable.code.rawValue
            return late
        }
        return AwaitedRecords.outcome(
            response(request, told, context), after: goals, late: response(request, late, context),
            context)
    }

    /// The answer in the version of the request.
    static func response(
        _ request: OffsetFetchRequest, _ groups: [GroupResponse], _ context: RequestContext
    ) -> OffsetFetchResponse {
        let groups = context.connection.isFromLibrdkafka ? groups.map(\.forLibrdkafka) : groups
        var response = OffsetFetchResponse()
        guard context.version < 8 else {
            response.groups = groups
            return response
        }
        let told = groups[0]
        response.errorCode = told.errorCode
        response.topics = told.topics.map { topic in
            var old: OffsetFetchResponse.Topics = .init(name: topic.name)
            old.partitions = topic.partitions.map { partition in
                OffsetFetchResponse.Topics.Partitions(
                    partitionIndex: partition.partitionIndex,
                    committedOffset: partition.committedOffset,
                    committedLeaderEpoch: partition.committedLeaderEpoch,
                    metadata: partition.metadata, errorCode: partition.errorCode)
            }
            return old
        }
        if context.version < 2, told.errorCode != 0 {
            response.topics = refused(request, told.errorCode)
        }
        return response
    }

    /// A request of the versions before several groups.
    private static func single(_ request: OffsetFetchRequest) -> Asked {
        var asked: Asked = .init(groupId: request.groupId)
        asked.topics = request.topics.map { topics in
            topics.map { topic in
                Asked.Topics(name: topic.name, partitionIndexes: topic.partitionIndexes)
            }
        }
        return asked
    }

    /// v1 has no error for the whole answer: each partition has it.
    static func refused(
        _ request: OffsetFetchRequest, _ code: Int16
    ) -> [OffsetFetchResponse.Topics] {
        (request.topics ?? []).map { topic in
            var refused: OffsetFetchResponse.Topics = .init(name: topic.name)
            refused.partitions = topic.partitionIndexes.map { index in
                OffsetFetchResponse.Topics.Partitions(
                    partitionIndex: index, committedOffset: -1, metadata: "", errorCode: code)
            }
            return refused
        }
    }

    /// What a group has committed, and how far its log must be committed before that may be returned.
    private static func answer(
        to asked: Asked, _ requiresStable: Bool,
        _ goals: inout [CommitGoal],
        _ context: RequestContext
    ) -> GroupResponse {
        var told: GroupResponse = .init(groupId: asked.groupId)
        do throws(GroupError) {
            let wanted = asked.topics?.flatMap { places(of: $0, context) }
            let partition = try context.groups(of: asked.groupId)
            let committed = try partition.committed(
                by: asked.groupId, memberID: asked.memberId, memberEpoch: asked.memberEpoch,
                requiresStable: requiresStable, of: wanted
            ) { context.broker.image.topics[$0]?.scaling }
            goals.append(partition.goal(committed.goal))
            let found = committed.value.filter { counts($0.offset, for: $0.partition, context) }
            told.topics =
                asked.topics.map { topics($0, found, context) } ?? topics(found, context)
        } catch {
            told.errorCode = error.code.rawValue
        }
        return told
    }

    private static func counts(
        _ offset: FetchedOffset, for partition: TopicPartition, _ context: RequestContext
    ) -> Bool {
        guard case .committed(let committed) = offset else { return true }
        return committed.isOf(topic: context.image.topics[partition.topic]?.id)
    }

    private static func name(of topic: Asked.Topics, _ context: RequestContext) -> String? {
        context.version >= 10 ? context.image.topics[topic.topicId]?.name : topic.name
    }

    private static func places(
        of topic: Asked.Topics, _ context: RequestContext
    ) -> [TopicPartition] {
        guard let name = name(of: topic, context) else { return [] }
        return topic.partitionIndexes.map {
            TopicPartition(topic: name, partition: PartitionIndex(rawValue: $0))
        }
    }

    /// What was asked for, in its order.
    private static func topics(
        _ asked: [Asked.Topics],
        _ committed: [(partition: TopicPartition, offset: FetchedOffset)],
        _ context: RequestContext
    ) -> [GroupResponse.Topics] {
        let found = Dictionary(
            committed.map { ($0.partition, $0.offset) }, uniquingKeysWith: { first, _ in first })
        return asked.map { topic in
            var told = GroupResponse.Topics()
            told.name = topic.name
            told.topicId = topic.topicId
            let name = name(of: topic, context)
            told.partitions = topic.partitionIndexes.map { index in
                guard let name else { return row(index, .nothing, .unknownTopicId) }
                let place = TopicPartition(topic: name, partition: PartitionIndex(rawValue: index))
                return row(index, found[place] ?? .nothing)
            }
            return told
        }
    }

    /// All that there is, topic by topic; by id only topics that are still there.
    private static func topics(
        _ committed: [(partition: TopicPartition, offset: FetchedOffset)],
        _ context: RequestContext
    ) -> [GroupResponse.Topics] {
        var topics: [GroupResponse.Topics] = []
        for (place, offset) in committed {
            if topics.last?.name != place.topic {
                var topic = GroupResponse.Topics()
                topic.name = place.topic
                topic.topicId = context.image.topics[place.topic]?.id ?? .zero
                topics.append(topic)
            }
            topics[topics.count - 1].partitions.append(row(place.partition.rawValue, offset))
        }
        return context.version >= 10 ? topics.filter { !$0.topicId.isZero } : topics
    }

    private static func row(
        _ index: Int32, _ offset: FetchedOffset, _ code: ErrorCode = .none
    ) -> GroupResponse.Topics.Partitions {
        var row: GroupResponse.Topics.Partitions = .init(
            partitionIndex: index, committedOffset: -1, committedLeaderEpoch: -1, metadata: "",
            errorCode: code.rawValue)
        switch offset {
        case .nothing: break
        case .unstable: row.errorCode = ErrorCode.unstableOffsetCommit.rawValue
        case .committed(let committed):
            row.committedOffset = committed.offset
            row.committedLeaderEpoch = committed.leaderEpoch
            row.metadata = committed.metadata
        }
        return row
    }
}

extension OffsetFetch.GroupResponse {
    /// librdkafka's `RD_KAFKA_OFFSET_STORED`, which makes its consumer ask for the committed offset.
    private static var storedOffset: Int64 { -1000 }

    /// The response with ``storedOffset`` in place of -1 for each partition that has UNSTABLE_OFFSET_COMMIT.
    ///
    /// If its assignment has changed during the request, librdkafka 2.16 uses the offset despite that error. With -1 it
    /// would apply `auto.offset.reset`, and so repeat or skip records that transactions should process exactly once.
    fileprivate var forLibrdkafka: Self {
        var response = self
        for (place, topic) in topics.enumerated() {
            for (index, partition) in topic.partitions.enumerated()
            where partition.errorCode == ErrorCode.unstableOffsetCommit.rawValue {
                response.topics[place].partitions[index].committedOffset = Self.storedOffset
            }
        }
        return response
    }

    /// About how many bytes it takes, with the metadata of each partition however often it is named.
    fileprivate var byteCount: Int {
        topics.reduce(64) { bytes, topic in
            topic.partitions.reduce(bytes + 64 + topic.name.utf8.count) {
                $0 + 64 + ($1.metadata?.utf8.count ?? 0)
            }
        }
    }
}
