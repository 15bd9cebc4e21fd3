import Bytes
import ClusterBroker
import ClusterController
import ClusterMetadata
import Configuration
package import KafkaMessages
package import KafkaProtocol
import Relaying
import Security

/// Metadata (key 3): the brokers, and where the partitions of topics are.
///
/// - v4: whether a missing topic may be made
/// - v8: authorized operations (KIP-430)
/// - v10: topic ids; v12 looks topics up by them (KIP-516)
/// - v11: no more of the cluster's authorized operations (KIP-700)
/// - v13: an error for the whole answer (KIP-1102)
///
/// From v9 on a tag of Strom's own asks for the partitions' counts of losses. Some clients fail at a tag that they do
/// not know, so no other answer has them.
package enum Metadata: Api {
    package static let key = ApiKey.metadata
    package static let versions: ClosedRange<Int16> = 0...13

    typealias Entry = MetadataResponse.Topics

    package static func begin(
        _ request: MetadataRequest, frame: inout MutableRawSpan, in context: RequestContext
    ) -> Outcome {
        if let failover = AwaitedFailover(request, in: context) { return .wait(failover) }
        return .reply(reply(to: request, in: context))
    }

    static func reply(to request: MetadataRequest, in context: RequestContext) -> Reply {
        var response: MetadataResponse = .init(
            clusterId: context.image.clusterID, controllerId: context.controllerID,
            topics: topics(request, in: context))
        var addresses: [NodeAddress] = addresses(for: request, response.topics, in: context)
        if let virtualBrokers = VirtualBrokers(for: addresses, in: context) {
            context.checkZone()
            replaceLeaders(in: &response.topics, by: virtualBrokers, context.image)
            addresses += virtualBrokers.addresses
        }
        response.brokers = addresses.map { .init($0) }
        context.loop.nudges.amend(&response, in: context)
        if request.includeClusterAuthorizedOperations {
            response.clusterAuthorizedOperations = context.authorizedOperations(on: .cluster)
        }
        if request.includeTopicAuthorizedOperations {
            for index in response.topics.indices where response.topics[index].errorCode == 0 {
                response.topics[index].topicAuthorizedOperations = context.authorizedOperations(
                    on: .topic, response.topics[index].name ?? "")
            }
        }
        if request.includeLossCounts { addOwnFields(to: &response.topics, from: context.image) }
        return context.reply(response)
    }

    private static func replaceLeaders(
        in entries: inout [Entry], by virtualBrokers: VirtualBrokers, _ image: MetadataImage
    ) {
        for index in entries.indices {
            let id: Uuid = entries[index].topicId
            guard image.topics[id]?.isRelayable == true else { continue }
            for (number, partition) in entries[index].partitions.enumerated() {
                entries[index].partitions[number].leaderId =
                    virtualBrokers.address(
                        of: partition.leaderId, for: partition.partitionIndex, of: id)?
                    .id ?? partition.leaderId
            }
        }
    }

    /// Adds the tagged fields that only Strom's own client asks for.
    private static func addOwnFields(to entries: inout [Entry], from image: MetadataImage) {
        for index in entries.indices where entries[index].errorCode == 0 {
            guard let topic = image.topics[entries[index].topicId] else { continue }
            entries[index].isMerged = image.input(of: topic.name) != nil
            entries[index].isMergeInput = image.mergedTable(of: topic.name) != nil
            entries[index].partitioner =
                image.overrides(of: .topic(topic.name))[TopicSettings.partitionerName] ?? ""
            entries[index].isRescaled = topic.isRescaled
            entries[index].hidesMovedKeys = topic.scaling?.steps.last?.hidesMovedKeys ?? false
            for (number, partition) in topic.partitions.enumerated() {
                entries[index].partitions[number].lossCount = partition.lossCount
                entries[index].partitions[number].copiedEnd =
                    topic.copiedEnd(of: Int32(number)).rawValue
            }
        }
    }

    /// The brokers that take part; for librdkafka also some fenced ones, and all while this one stops (decision 14).
    ///
    /// Since 2.10, which asks in version 12 or later, it drops a broker that an answer lacks. That also drops the new
    /// leaders which the same answer names for that broker's partitions, until its next scan. And if the brokers that
    /// it keeps have ended meanwhile, it never returns to its bootstrap servers.
    private static func addresses(
        for request: MetadataRequest, _ topics: [Entry], in context: RequestContext
    ) -> [NodeAddress] {
        let live = context.addresses
        guard live.count < context.image.brokers.count, request.topics?.isEmpty == false,
            context.version >= 12, context.connection.isFromLibrdkafka
        else { return live }
        var kept = context.image.brokers.values.filter(\.isFenced)
        if context.broker.isServing {
            kept = kept.filter { broker in
                context.loop.recentlyFenced.contains(broker.id, at: context.loop.now)
                    && topics.contains {
                        $0.partitions.contains { $0.replicaNodes.contains(broker.id) }
                    }
            }
        }
        kept.removeAll { broker in live.contains { $0.id == broker.id } }
        return (live + kept.compactMap { context.address(of: $0) }).sorted { $0.id < $1.id }
    }

    private static func topics(_ request: MetadataRequest, in context: RequestContext) -> [Entry] {
        let asksForAll =
            request.topics == nil || context.version == 0 && request.topics?.isEmpty == true
        let table = context.image.topics
        let reach = BrokerReach(in: context)
        guard let asked = request.topics, !asksForAll else {
            return context.visibleTopics.compactMap { name in
                table[name].map { entry($0, reach) }
            }
        }
        // Below version 12 a topic cannot be asked for by its id (M-5).
        if context.version < 12, asked.contains(where: { $0.name == nil || !$0.topicId.isZero }) {
            return asked.map { refusal(.invalidRequest, name: $0.name ?? "", id: $0.topicId) }
        }
        var seen: Set<Asked> = []
        let entries =
            asked
            .filter {
                seen.insert(Asked(name: $0.topicId.isZero ? $0.name : nil, id: $0.topicId)).inserted
            }
            .map { entry($0, table, reach) }
        if request.allowAutoTopicCreation { createMissing(entries, in: context) }
        return entries
    }

    /// A topic as a request names it: each is answered once, however often it is named.
    private struct Asked: Hashable {
        /// Nil beside an id, which alone decides what is answered.
        let name: String?
        let id: Uuid
    }

    private static func entry(
        _ asked: MetadataRequest.Topics, _ table: TopicTable, _ reach: BrokerReach
    ) -> Entry {
        // The id takes precedence over the name.
        guard let name = asked.name, asked.topicId.isZero else {
            guard let topic = table[asked.topicId] else {
                return refusal(.unknownTopicId, name: nil, id: asked.topicId)
            }
            return entry(topic, reach)
        }
        if let topic = table[name] { return entry(topic, reach) }
        let isLegal = TopicName.validationError(about: name) == nil
        return refusal(isLegal ? .unknownTopicOrPartition : .invalidTopicException, name: name)
    }

    private static func refusal(_ error: ErrorCode, name: String?, id: Uuid = .zero) -> Entry {
        Entry(
            errorCode: error.rawValue, name: name, topicId: id,
            isInternal: name.map(TopicName.isInternal) ?? false)
    }

    /// The limit of topics that one request creates; the others are created when the client asks again.
    private static let maxCreated = 100

    /// Creates the topics that are not there; the client sees them when it asks again (M-2).
    ///
    /// What goes beyond the client's quota is made when it asks again later.
    private static func createMissing(_ entries: [Entry], in context: RequestContext) {
        guard context.loop.configuration.topics.isAutoCreationEnabled else { return }
        let missing = entries.lazy.filter {
            $0.errorCode == ErrorCode.unknownTopicOrPartition.rawValue
        }
        var context = context
        var allowance = context.allowance(strictFrom: 0)
        for name in missing.compactMap(\.name).prefix(maxCreated) {
            let decision = context.createAutomatically(name, within: allowance)
            allowance = decision?.allowance ?? allowance
        }
        context.charge(allowance)
    }
}

// MARK: - A topic that is there

extension Metadata {
    private static func entry(_ topic: TopicImage, _ reach: BrokerReach) -> Entry {
        var entry: Entry = .init(name: topic.name, topicId: topic.id, isInternal: topic.isInternal)
        entry.partitions = topic.partitions.enumerated().map { index, partition in
            self.partition(Int32(index), partition, of: topic.id, reach)
        }
        return entry
    }

    private static func partition(
        _ index: Int32, _ image: PartitionImage, of topic: Uuid, _ reach: BrokerReach
    ) -> Entry.Partitions {
        let (leader, epoch): (Int32, LeaderEpoch) = reach.leader(of: index, image, in: topic)
        var partition: Entry.Partitions = .init(
            partitionIndex: index, leaderId: leader, leaderEpoch: epoch.rawValue,
            replicaNodes: image.replicas, isrNodes: image.isr,
            offlineReplicas: reach.offlineReplicas(of: image))
        if reach.hidesOffline, !partition.offlineReplicas.isEmpty {
            partition.replicaNodes.removeAll(where: partition.offlineReplicas.contains)
            partition.isrNodes.removeAll(where: partition.offlineReplicas.contains)
            partition.errorCode = ErrorCode.replicaNotAvailable.rawValue
        }
        if let error = reach.validationError(about: leader) {
            partition.leaderId = -1
            partition.errorCode = error.rawValue
        }
        return partition
    }
}
