import KafkaProtocol
import Security

extension ApiTable {
    /// The gateway's own APIs in the order of their keys, and the permissions that they require.
    ///
    /// `ServiceApis` adds those of the services. Dispatch, ApiVersions, authorization and docs/reference/protocol.md all come
    /// from the combined table. If a row has several permissions on one type of resource, the API requires the first of each
    /// resource; its ``Api/authorize(_:_:)`` says what the others are for.
    package static let answered = ApiTable([
        Row(Produce.self, needs: [.write(.topic), .write(.transactionalID)]),
        Row(Fetch.self, needs: [.read(.topic), .clusterAction]),
        Row(ListOffsets.self, needs: [.describe(.topic)]),
        Row(Metadata.self, needs: [.describe(.topic), .create(.topic), .create(.cluster)]),
        Row(OffsetCommit.self, needs: [.read(.group), .read(.topic)]),
        Row(OffsetFetch.self, needs: [.describe(.group), .describe(.topic)]),
        Row(
            FindCoordinator.self,
            needs: [.describe(.group), .describe(.transactionalID), .clusterAction]),
        Row(JoinGroup.self, needs: [.read(.group)]),
        Row(Heartbeat.self, needs: [.read(.group)]),
        Row(LeaveGroup.self, needs: [.read(.group)]),
        Row(SyncGroup.self, needs: [.read(.group)]),
        Row(DescribeGroups.self, needs: [.describe(.group)]),
        Row(ListGroups.self, needs: [.describe(.cluster), .describe(.group)]),
        Row(SaslHandshake.self, needs: []),
        Row(ApiVersions.self, needs: []),
        Row(
            CreateTopics.self,
            needs: [.create(.topic), .create(.cluster), .describeConfigs(.topic)]),
        Row(DeleteTopics.self, needs: [.delete(.topic), .delete(.cluster), .describe(.topic)]),
        Row(DeleteRecords.self, needs: [.delete(.topic)]),
        Row(
            InitProducerId.self,
            needs: [.write(.transactionalID), .twoPhaseCommit, .idempotentWrite, .write(.topic)]),
        Row(OffsetForLeaderEpoch.self, needs: [.describe(.topic), .clusterAction]),
        Row(
            AddPartitionsToTxn.self,
            needs: [.write(.transactionalID), .write(.topic), .clusterAction]),
        Row(AddOffsetsToTxn.self, needs: [.write(.transactionalID), .read(.group)]),
        Row(EndTxn.self, needs: [.write(.transactionalID)]),
        Row(WriteTxnMarkers.self, needs: [.alter(.cluster), .clusterAction]),
        Row(TxnOffsetCommit.self, needs: [.write(.transactionalID), .read(.group), .read(.topic)]),
        Row(DescribeAcls.self, needs: [.describe(.cluster)]),
        Row(CreateAcls.self, needs: [.alter(.cluster)]),
        Row(DeleteAcls.self, needs: [.alter(.cluster)]),
        Row(
            DescribeConfigs.self,
            needs: [.describeConfigs(.topic), .describeConfigs(.group), .describeConfigs(.cluster)]),
        Row(
            AlterConfigs.self,
            needs: [.alterConfigs(.topic), .alterConfigs(.group), .alterConfigs(.cluster)]),
        Row(AlterReplicaLogDirs.self, needs: [.alter(.cluster)]),
        Row(DescribeLogDirs.self, needs: [.describe(.cluster)]),
        Row(SaslAuthenticate.self, needs: []),
        Row(CreatePartitions.self, needs: [.alter(.topic)]),
        Row(CreateDelegationToken.self, needs: [.createTokens]),
        Row(RenewDelegationToken.self, needs: []),
        Row(ExpireDelegationToken.self, needs: []),
        Row(DescribeDelegationToken.self, needs: [.describe(.delegationToken), .describeTokens]),
        Row(DeleteGroups.self, needs: [.delete(.group)]),
        Row(ElectLeaders.self, needs: [.alter(.cluster)]),
        Row(
            IncrementalAlterConfigs.self,
            needs: [.alterConfigs(.topic), .alterConfigs(.group), .alterConfigs(.cluster)]),
        Row(AlterPartitionReassignments.self, needs: [.alter(.cluster)]),
        Row(ListPartitionReassignments.self, needs: [.describe(.cluster)]),
        Row(OffsetDelete.self, needs: [.delete(.group), .read(.topic)]),
        Row(DescribeClientQuotas.self, needs: [.describeConfigs(.cluster)]),
        Row(AlterClientQuotas.self, needs: [.alterConfigs(.cluster)]),
        Row(DescribeUserScramCredentials.self, needs: [.describe(.cluster)]),
        Row(AlterUserScramCredentials.self, needs: [.alter(.cluster)]),
        Row(Vote.self, needs: [.clusterAction]),
        Row(BeginQuorumEpoch.self, needs: [.clusterAction]),
        Row(EndQuorumEpoch.self, needs: [.clusterAction]),
        Row(DescribeQuorum.self, needs: [.describe(.cluster)]),
        Row(AlterPartition.self, needs: [.clusterAction]),
        Row(UpdateFeatures.self, needs: [.alter(.cluster)]),
        Row(Envelope.self, needs: [.clusterAction]),
        Row(FetchSnapshot.self, needs: [.clusterAction]),
        Row(DescribeCluster.self, needs: []),
        Row(DescribeProducers.self, needs: [.read(.topic), .clusterAction]),
        Row(BrokerRegistration.self, needs: [.clusterAction]),
        Row(BrokerHeartbeat.self, needs: [.clusterAction]),
        Row(UnregisterBroker.self, needs: [.alter(.cluster)]),
        Row(DescribeTransactions.self, needs: [.describe(.transactionalID), .describe(.topic)]),
        Row(ListTransactions.self, needs: [.describe(.transactionalID)]),
        Row(AllocateProducerIds.self, needs: [.clusterAction]),
        Row(ConsumerGroupHeartbeat.self, needs: [.read(.group), .describe(.topic)]),
        Row(ConsumerGroupDescribe.self, needs: [.describe(.group), .describe(.topic)]),
        Row(ControllerRegistration.self, needs: [.clusterAction]),
        Row(GetTelemetrySubscriptions.self, needs: []),
        Row(AssignReplicasToDirs.self, needs: [.clusterAction]),
        Row(ListConfigResources.self, needs: [.describeConfigs(.cluster)]),
        Row(DescribeTopicPartitions.self, needs: [.describe(.topic)]),
        Row(ShareGroupHeartbeat.self, needs: [.read(.group), .describe(.topic)]),
        Row(ShareGroupDescribe.self, needs: [.describe(.group), .describe(.topic)]),
        Row(ShareFetch.self, needs: [.read(.group), .read(.topic)]),
        Row(ShareAcknowledge.self, needs: [.read(.group), .read(.topic)]),
        Row(AddRaftVoter.self, needs: [.alter(.cluster)]),
        Row(RemoveRaftVoter.self, needs: [.alter(.cluster)]),
        Row(UpdateRaftVoter.self, needs: [.clusterAction]),
        Row(InitializeShareGroupState.self, needs: [.clusterAction]),
        Row(ReadShareGroupState.self, needs: [.clusterAction]),
        Row(WriteShareGroupState.self, needs: [.clusterAction]),
        Row(DeleteShareGroupState.self, needs: [.clusterAction]),
        Row(ReadShareGroupStateSummary.self, needs: [.clusterAction]),
        Row(
            StreamsGroupHeartbeat.self,
            needs: [.read(.group), .describe(.topic), .create(.topic), .create(.cluster)]),
        Row(StreamsGroupDescribe.self, needs: [.describe(.group), .describe(.topic)]),
        Row(DescribeShareGroupOffsets.self, needs: [.describe(.group), .describe(.topic)]),
        Row(AlterShareGroupOffsets.self, needs: [.read(.group), .read(.topic)]),
        Row(DeleteShareGroupOffsets.self, needs: [.delete(.group), .read(.topic)]),
        Row(StreamsGroupTopologyDescriptionUpdate.self, needs: [.read(.group)]),
        Row(UnregisterController.self, needs: [.alter(.cluster)]),
        Row(LocateNodes.self, needs: [.clusterAction]),
        Row(DescribeNode.self, needs: [.describe(.cluster)]),
        Row(DescribeDiagnostics.self, needs: [.describeConfigs(.cluster)]),
        Row(AlterLakeTable.self, needs: [.clusterAction]),
        Row(ActForClient.self, needs: [.clusterAction]),
        Row(DescribeHistory.self, needs: [.describe(.cluster)]),
        Row(PrepareTxn.self, needs: [.write(.transactionalID), .twoPhaseCommit]),
        Row(AlterWal.self, needs: [.clusterAction]),
        Row(Relay.self, needs: [.clusterAction]),
        Row(DescribeClients.self, needs: [.describe(.cluster)]),
        Row(ControlJobs.self, needs: [.alter(.topic), .clusterAction]),
    ])

    /// What other nodes and operators may need before a broker takes part in its cluster.
    static let neededByNodes: [ApiKey] = [
        .apiVersions, .saslHandshake, .saslAuthenticate, .fetch, .fetchSnapshot, .vote,
        .beginQuorumEpoch, .endQuorumEpoch, .envelope,
        .describeQuorum, .addRaftVoter, .removeRaftVoter, .updateRaftVoter, .brokerRegistration,
        .brokerHeartbeat, .controllerRegistration, .allocateProducerIds, .describeCluster,
        .alterPartition, .assignReplicasToDirs, .locateNodes, .describeNode, .alterLakeTable,
        .actForClient, .reportLoad, .describeDiagnostics, .alterWal,
    ]

    /// docs/reference/protocol.md: the rows as a page.
    package var documentation: String {
        """
        # Protocol

        The broker supports these APIs, in the versions of Kafka 4.4. As in Kafka, a request for any
        other API or version ends the connection. [Kafka's semantics](../internals/kafka-semantics.md) describes
        what the APIs do, and `Sources/Protocol/KafkaMessages/Schema` their fields. This page is generated from
        `Sources/KafkaGateway/ApiTable+Answered.swift` (`make docs`).

        Produce is advertised from version 0, because librdkafka before 2.11.1 would otherwise send
        its data uncompressed. The broker accepts it from version 3.
        The two APIs for [clients' metrics](../how-to/opentelemetry.md) exist only if the broker has a collector.
        APIs with "–" are advertised only to brokers and controllers. Keys from 10000 on are Strom's own,
        and are advertised only to its nodes and commands. If the broker has an authorizer, a
        request can need the [permissions](../how-to/security.md) in the last column. For example, a Produce needs one on a transactional id only if it has one.

        | Key | API | Accepted | Advertised | Permissions |
        | --: | --- | --- | --- | --- |

        """
            + rows.map { row in
                "| \(row.key.rawValue) | \(row.key) | \(words(row.versions)) | "
                    + "\(row.isAnnounced(to: .clients) ? words(row.announced) : "–") | "
                    + "\(row.permissions.map { "\($0)" }.joined(separator: ", ")) |\n"
            }.joined()
    }

    private func words(_ versions: ClosedRange<Int16>) -> String {
        versions.count == 1
            ? "\(versions.lowerBound)" : "\(versions.lowerBound)–\(versions.upperBound)"
    }
}
