package import KafkaProtocol
package import Security

extension ErrorCode {
    /// The type of resource on which this error says that a permission is missing.
    package var deniedResource: ResourceType? {
        switch self {
        case .topicAuthorizationFailed: .topic
        case .groupAuthorizationFailed: .group
        case .clusterAuthorizationFailed: .cluster
        case .transactionalIdAuthorizationFailed: .transactionalID
        default: nil
        }
    }
}

extension ApiKey {
    /// The operation that a client's request needs on a resource that it names; Kafka's refusals do not tell it.
    ///
    /// Nil for the APIs where it depends on the request.
    package func operation(on resource: ResourceType) -> AclOperation? {
        switch self {
        case .produce, .addPartitionsToTxn, .endTxn: .write
        case .fetch, .describeProducers: resource == .cluster ? nil : .read
        case .offsetCommit, .joinGroup, .heartbeat, .leaveGroup, .syncGroup, .shareFetch,
            .shareAcknowledge, .alterShareGroupOffsets:
            .read
        case .addOffsetsToTxn, .txnOffsetCommit: resource == .transactionalID ? .write : .read
        case .consumerGroupHeartbeat, .shareGroupHeartbeat: resource == .group ? .read : .describe
        case .offsetDelete, .deleteShareGroupOffsets: resource == .group ? .delete : .read
        case .createTopics: .create
        case .deleteTopics, .deleteRecords, .deleteGroups: .delete
        case .describeConfigs, .describeClientQuotas, .listConfigResources, .describeDiagnostics:
            .describeConfigs
        case .alterConfigs, .incrementalAlterConfigs, .alterClientQuotas: .alterConfigs
        case .createPartitions, .createAcls, .deleteAcls, .alterReplicaLogDirs, .electLeaders,
            .alterPartitionReassignments, .alterUserScramCredentials, .updateFeatures,
            .unregisterBroker, .addRaftVoter, .removeRaftVoter, .writeTxnMarkers, .controlFaults:
            .alter
        case .metadata, .listOffsets, .offsetFetch, .findCoordinator, .describeGroups,
            .consumerGroupDescribe, .shareGroupDescribe, .streamsGroupDescribe,
            .describeShareGroupOffsets, .describeAcls, .describeLogDirs,
            .listPartitionReassignments, .describeUserScramCredentials, .describeQuorum,
            .describeTransactions, .describeTopicPartitions, .describeNode, .describeHistory,
            .describeClients:
            .describe
        default: nil
        }
    }

    /// Says which permission a request has lacked; nil for other errors.
    package func denial(_ code: ErrorCode) -> String? {
        guard let resource = code.deniedResource, let operation = operation(on: resource) else {
            return nil
        }
        let noun: String =
            resource == .transactionalID ? "transactional ID" : "\(resource)".lowercased()
        return "no ACL allows \(operation) on the \(noun)"
    }
}
