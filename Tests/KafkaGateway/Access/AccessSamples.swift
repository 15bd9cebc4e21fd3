import ClusterShares
import Bytes
import KafkaMessages
import KafkaProtocol
import LogEngine
import Testing

@testable import KafkaGateway
@testable import ServiceApis
@testable import GatewayFixtures

/// A request of each API that needs all that its row of the table names: about the topic `t`, the group `g` and the
/// transactional id `x`.
struct AccessSample: Sendable, CustomStringConvertible {
    let key: ApiKey
    /// Asks, and gives the error codes of the answer.
    let codes: @Sendable (ApiWorld, ConnectionInfo) throws -> Set<Int16>

    var description: String { "\(key)" }

    init<Asked: Api>(
        _ api: Asked.Type, version: Int16 = Asked.versions.upperBound,
        _ fill: @escaping @Sendable (inout Asked.Request) -> Void = { _ in }
    ) {
        key = api.key
        codes = { world, client in
            let response = try world.ask(api, version: version, on: client, fill)
            var writer = ByteWriter()
            response.encode(to: &writer, version: version)
            return Set(writer.errors.map(\.code))
        }
    }

    static let all = records + topics + groups + shareGroups + transactions + configs + clusterwide
}

extension AccessSample {
    private static let records = [
        AccessSample(Produce.self, version: 12) { request in
            request.acks = 1
            request.topicData = [.init("t", 0, [])]
        },
        AccessSample(Fetch.self, version: 12) { request in
            request.replicaId = -1
            request.sessionEpoch = -1
            var topic = FetchRequest.Topics()
            topic.topic = "t"
            topic.partitions = [.init()]
            request.topics = [topic]
        },
        AccessSample(ListOffsets.self) { request in
            request.replicaId = -1
            var topic = ListOffsetsRequest.Topics()
            topic.name = "t"
            topic.partitions = [.init()]
            request.topics = [topic]
        },
        AccessSample(DeleteRecords.self) { request in
            var topic = DeleteRecordsRequest.Topics()
            topic.name = "t"
            topic.partitions = [.init()]
            request.topics = [topic]
        },
        AccessSample(OffsetForLeaderEpoch.self) { request in
            var topic = OffsetForLeaderEpochRequest.Topics()
            topic.topic = "t"
            topic.partitions = [.init()]
            request.topics = [topic]
        },
        AccessSample(DescribeProducers.self) { request in
            var topic = DescribeProducersRequest.Topics()
            topic.name = "t"
            topic.partitionIndexes = [0]
            request.topics = [topic]
        },
    ]

    private static let topics = [
        AccessSample(Metadata.self) { request in
            var topic = MetadataRequest.Topics()
            topic.name = "t"
            request.topics = [topic]
        },
        AccessSample(DescribeTopicPartitions.self) { request in
            var topic = DescribeTopicPartitionsRequest.Topics()
            topic.name = "t"
            request.topics = [topic]
        },
        AccessSample(CreateTopics.self) { request in
            var topic = CreateTopicsRequest.Topics()
            topic.name = "t"
            topic.numPartitions = 1
            topic.replicationFactor = 1
            request.topics = [topic]
        },
        AccessSample(CreatePartitions.self) { request in
            var topic = CreatePartitionsRequest.Topics()
            topic.name = "t"
            topic.count = 2
            topic.assignments = nil
            request.topics = [topic]
        },
        AccessSample(DeleteTopics.self) { request in
            var topic = DeleteTopicsRequest.Topics()
            topic.name = "t"
            request.topics = [topic]
        },
    ]

    private static let groups = [
        AccessSample(JoinGroup.self) { $0.groupId = "g" },
        AccessSample(SyncGroup.self) { $0.groupId = "g" },
        AccessSample(Heartbeat.self) { $0.groupId = "g" },
        AccessSample(ShareFetch.self) { $0.groupId = "g" },
        AccessSample(ShareAcknowledge.self) { $0.groupId = "g" },
        AccessSample(LeaveGroup.self) { $0.groupId = "g" },
        AccessSample(DescribeGroups.self) { $0.groups = ["g"] },
        AccessSample(DeleteGroups.self) { $0.groupsNames = ["g"] },
        AccessSample(ConsumerGroupDescribe.self) { $0.groupIds = ["g"] },
        AccessSample(ConsumerGroupHeartbeat.self) { request in
            request.groupId = "g"
            request.subscribedTopicNames = ["t"]
        },
        AccessSample(FindCoordinator.self) { $0.coordinatorKeys = ["g"] },
        AccessSample(StreamsGroupHeartbeat.self) { $0.join() },
        AccessSample(StreamsGroupTopologyDescriptionUpdate.self) { $0.groupId = "g" },
        AccessSample(StreamsGroupDescribe.self) { $0.groupIds = ["g"] },
        AccessSample(OffsetCommit.self, version: 9) { request in
            request.groupId = "g"
            var topic = OffsetCommitRequest.Topics()
            topic.name = "t"
            topic.partitions = [.init()]
            request.topics = [topic]
        },
        AccessSample(OffsetFetch.self) { request in
            var group = OffsetFetchRequest.Groups()
            group.groupId = "g"
            request.groups = [group]
        },
        AccessSample(OffsetDelete.self) { $0.groupId = "g" },
    ]

    private static let shareGroups = [
        AccessSample(ShareGroupHeartbeat.self) {
            $0.groupId = "g"
            $0.subscribedTopicNames = ["t"]
        },
        AccessSample(ShareGroupDescribe.self) { $0.groupIds = ["g"] },
        AccessSample(AlterShareGroupOffsets.self) { $0.groupId = "g" },
        AccessSample(DeleteShareGroupOffsets.self) { $0.groupId = "g" },
        AccessSample(DescribeShareGroupOffsets.self) { request in
            request.groups = [.init()]
            request.groups[0].groupId = "g"
        },
        state(InitializeShareGroupState.self), state(ReadShareGroupState.self),
        state(WriteShareGroupState.self),
        state(DeleteShareGroupState.self), state(ReadShareGroupStateSummary.self),
    ]

    private static func state<Asked: ShareStateApi>(_ api: Asked.Type) -> AccessSample {
        let key = SharePartitionKey(groupID: "g", topicID: .zero, partition: 0)
        return AccessSample(api) { $0 = Asked.Request([ShareStateCall(.read, key)]) }
    }

    private static let transactions = [
        AccessSample(InitProducerId.self) { $0.transactionalId = "x" },
        AccessSample(AddPartitionsToTxn.self, version: 3) { request in
            request.v3AndBelowTransactionalId = "x"
            var topic = AddPartitionsToTxnRequest.V3AndBelowTopics()
            topic.name = "t"
            topic.partitions = [0]
            request.v3AndBelowTopics = [topic]
        },
        AccessSample(AddOffsetsToTxn.self) { request in
            request.transactionalId = "x"
            request.groupId = "g"
        },
        AccessSample(TxnOffsetCommit.self, version: 5) { request in
            request.transactionalId = "x"
            request.groupId = "g"
            var topic = TxnOffsetCommitRequest.Topics()
            topic.name = "t"
            topic.partitions = [.init()]
            request.topics = [topic]
        },
        AccessSample(EndTxn.self) { $0.transactionalId = "x" },
        AccessSample(PrepareTxn.self) { $0.transactionalId = "x" },
        AccessSample(DescribeTransactions.self) { $0.transactionalIds = ["x"] },
        AccessSample(WriteTxnMarkers.self) { request in
            var marker = WriteTxnMarkersRequest.Markers()
            var topic = WriteTxnMarkersRequest.Markers.Topics()
            topic.name = "t"
            topic.partitionIndexes = [0]
            marker.topics = [topic]
            request.markers = [marker]
        },
    ]

    private static let configs = [
        AccessSample(DescribeConfigs.self) { request in
            var resource = DescribeConfigsRequest.Resources()
            resource.resourceType = 2
            resource.resourceName = "t"
            request.resources = [resource]
        },
        AccessSample(AlterConfigs.self) { request in
            var resource = AlterConfigsRequest.Resources()
            resource.resourceType = 2
            resource.resourceName = "t"
            request.resources = [resource]
        },
        AccessSample(IncrementalAlterConfigs.self) { request in
            var resource = IncrementalAlterConfigsRequest.Resources()
            resource.resourceType = 2
            resource.resourceName = "t"
            request.resources = [resource]
        },
    ]

    private static let clusterwide = [
        AccessSample(CreateDelegationToken.self) { request in
            request.ownerPrincipalType = "User"
            request.ownerPrincipalName = "u"
        },
        AccessSample(DescribeAcls.self),
        AccessSample(CreateAcls.self) { $0.creations = [.sample] },
        AccessSample(DeleteAcls.self) { $0.filters = [.init()] },
        AccessSample(AlterReplicaLogDirs.self) { request in
            var directory = AlterReplicaLogDirsRequest.Dirs()
            var topic = AlterReplicaLogDirsRequest.Dirs.Topics()
            topic.name = "t"
            topic.partitions = [0]
            directory.topics = [topic]
            request.dirs = [directory]
        },
        AccessSample(DescribeLogDirs.self), AccessSample(ElectLeaders.self),
        AccessSample(AlterPartitionReassignments.self), AccessSample(AlterPartition.self),
        AccessSample(ListPartitionReassignments.self), AccessSample(DescribeClientQuotas.self),
        AccessSample(AlterClientQuotas.self) { $0.entries = [.init()] },
        AccessSample(Vote.self), AccessSample(BeginQuorumEpoch.self),
        AccessSample(EndQuorumEpoch.self), AccessSample(DescribeQuorum.self),
        AccessSample(UpdateFeatures.self), AccessSample(Envelope.self),
        AccessSample(FetchSnapshot.self), AccessSample(BrokerRegistration.self),
        AccessSample(BrokerHeartbeat.self), AccessSample(UnregisterBroker.self),
        AccessSample(UnregisterController.self),
        AccessSample(AllocateProducerIds.self), AccessSample(AssignReplicasToDirs.self),
        AccessSample(ControllerRegistration.self),
        AccessSample(ListConfigResources.self), AccessSample(AddRaftVoter.self),
        AccessSample(RemoveRaftVoter.self), AccessSample(UpdateRaftVoter.self),
        AccessSample(DescribeUserScramCredentials.self), AccessSample(DescribeNode.self),
        AccessSample(ActForClient.self), AccessSample(DescribeHistory.self),
        AccessSample(DescribeDiagnostics.self), AccessSample(DescribeClients.self),
        AccessSample(LocateNodes.self), AccessSample(AskRegistry.self),
        AccessSample(ReportLoad.self), AccessSample(DescribeBalance.self),
        AccessSample(AlterLakeTable.self), AccessSample(AskLake.self) { $0.table = "t" },
        AccessSample(DescribeTable.self) { $0.topic = "t" }, AccessSample(AlterWal.self),
        AccessSample(Relay.self), AccessSample(LookUpKeys.self) { $0.topic = "t" },
        AccessSample(ControlSwitch.self), AccessSample(ControlJobs.self) { $0.resumedTopic = "t" },
        AccessSample(ReadSource.self), AccessSample(ControlTable.self) { $0.topic = "t" },
        AccessSample(AlterUserScramCredentials.self) { request in
            request.deletions = [.init()]
            request.deletions[0].name = "u"
        },
    ]
}
