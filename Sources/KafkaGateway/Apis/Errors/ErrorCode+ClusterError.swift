package import ClusterMetadata
package import KafkaProtocol

extension ClusterError {
    /// What a client is told of a refused change of metadata.
    package var code: ErrorCode {
        switch self {
        case .invalidRequest: .invalidRequest
        case .invalidTopicName: .invalidTopicException
        case .topicExists: .topicAlreadyExists
        case .unknownTopic, .unknownPartition: .unknownTopicOrPartition
        case .unknownTopicID: .unknownTopicId
        case .topicDeletionDisabled: .topicDeletionDisabled
        case .invalidPartitions: .invalidPartitions
        case .invalidReplicationFactor: .invalidReplicationFactor
        case .invalidReplicaAssignment: .invalidReplicaAssignment
        case .invalidConfig: .invalidConfig
        case .invalidUpdateVersion: .invalidUpdateVersion
        case .policyViolation: .policyViolation
        case .throttled: .throttlingQuotaExceeded
        case .staleBrokerEpoch: .staleBrokerEpoch
        case .brokerNotRegistered: .brokerIdNotRegistered
        case .controllerNotRegistered: .controllerIdNotRegistered
        case .duplicateBroker: .duplicateBrokerRegistration
        case .invalidRegistration: .invalidRegistration
        case .electionNotNeeded: .electionNotNeeded
        case .preferredLeaderNotAvailable: .preferredLeaderNotAvailable
        case .eligibleLeadersNotAvailable: .eligibleLeadersNotAvailable
        case .noReassignmentInProgress: .noReassignmentInProgress
        case .notController: .notController
        case .inconsistentClusterID: .inconsistentClusterId
        case .unknownCredential: .resourceNotFound
        case .unacceptableCredential: .unacceptableCredential
        case .alteredTwice: .duplicateResource
        case .unknownMechanism: .unsupportedSaslMechanism
        case .tokensOff: .delegationTokenAuthDisabled
        case .unknownToken: .delegationTokenNotFound
        case .tokenIsOver: .delegationTokenExpired
        case .notTokenOwner: .delegationTokenOwnerMismatch
        case .unsupported: .unsupportedVersion
        case .storage: .kafkaStorageError
        }
    }
}
