import KafkaProtocol

extension ErrorCode {
    /// Why a broker answers with this code, for the many responses that have no message of their own.
    var reason: String {
        switch self {
        case .topicAuthorizationFailed: "no ACL allows this on the topic"
        case .groupAuthorizationFailed: "no ACL allows this on the group"
        case .clusterAuthorizationFailed: "no ACL allows this on the cluster"
        case .transactionalIdAuthorizationFailed: "no ACL allows this on the transactional ID"
        case .offsetOutOfRange: "the offset lies outside the log"
        case .unknownTopicOrPartition, .unknownTopicId:
            "the broker knows no such topic or partition"
        case .invalidTopicException: "the name is not valid, or the topic is internal"
        case .leaderNotAvailable, .notLeaderOrFollower, .fencedLeaderEpoch, .unknownLeaderEpoch,
            .offsetNotAvailable:
            "the partition has no leader, or is changing it"
        case .coordinatorNotAvailable, .notCoordinator, .coordinatorLoadInProgress:
            "its coordinator is down, or is still loading"
        case .notController: "no node leads the cluster"
        case .requestTimedOut: "the cluster has not finished in time, and may still do it"
        case .notEnoughReplicas, .notEnoughReplicasAfterAppend:
            "fewer replicas are in sync than min.insync.replicas"
        case .kafkaStorageError: "a disk of the broker is full or has failed"
        case .messageTooLarge, .recordListTooLarge: "the batch is larger than the topic allows"
        case .corruptMessage: "the batch is damaged"
        case .invalidTimestamp: "the timestamp is further from now than the topic allows"
        case .nonEmptyGroup, .unknownMemberId, .rebalanceInProgress: "the group has active members"
        case .groupSubscribedToTopic: "a member of the group still reads the topic"
        case .groupIdNotFound: "there is no such group"
        case .invalidGroupId: "the name of the group is not valid"
        case .offsetMetadataTooLarge: "the metadata is longer than offset.metadata.max.bytes"
        case .invalidProducerEpoch, .producerFenced: "a newer producer has taken over"
        case .invalidTxnState: "the transaction has ended, or is just ending"
        case .concurrentTransactions: "the previous transaction is still ending"
        case .topicDeletionDisabled: "the brokers have delete.topic.enable=false"
        case .securityDisabled: "the brokers have no authorizer"
        case .throttlingQuotaExceeded: "a quota is used up"
        case .policyViolation: "a setting of the cluster or the topic forbids this"
        case .unsupportedVersion: "the broker is too old for this, or the feature is not turned on"
        case .unknownServerError: "the broker has failed, and its log says why"
        default: isRetriable ? "the broker cannot do this at the moment" : "the broker refuses this"
        }
    }
}
