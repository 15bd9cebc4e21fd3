package import Bytes

/// Why a change of metadata was refused: the closed set of it.
///
/// ``message`` is the sentence that the client is told, in Kafka's words where Kafka has some.
package enum ClusterError: Error, Equatable, Sendable {
    /// The request contradicts itself.
    case invalidRequest(String)
    case invalidTopicName(String)
    case topicExists(name: String)
    case unknownTopic(name: String?)
    /// A request about single partitions names one that does not exist.
    case unknownPartition(String)
    case unknownTopicID(Uuid)
    case topicDeletionDisabled
    case invalidPartitions(String)
    case invalidReplicationFactor(String)
    case invalidReplicaAssignment(String)
    case invalidConfig(String)
    /// A feature cannot be finalized at that level.
    case invalidUpdateVersion(String)
    /// The change exceeds a size limit, or there is no room for what it would create.
    case policyViolation(String)
    /// The client makes or deletes more partitions than its quota lets it.
    case throttled
    /// The sender is an earlier incarnation of the broker.
    case staleBrokerEpoch
    case brokerNotRegistered(Int32)
    case controllerNotRegistered(Int32)
    /// Another incarnation of the broker still takes part.
    case duplicateBroker
    case invalidRegistration(String)
    /// The partition has the leader that it ought to have.
    case electionNotNeeded
    /// The first replica is not in sync, or its broker takes no part.
    case preferredLeaderNotAvailable
    /// No replica's broker takes part.
    case eligibleLeadersNotAvailable
    case noReassignmentInProgress
    /// Another node decides about metadata.
    case notController
    /// The request was meant for another cluster.
    case inconsistentClusterID
    /// No user has a password for the mechanism.
    case unknownCredential
    case unacceptableCredential(String)
    /// One request changes the same thing twice.
    case alteredTwice(String)
    case unknownMechanism
    /// The broker has no secret for delegation tokens.
    case tokensOff
    case unknownToken
    case tokenIsOver
    case notTokenOwner
    /// The cluster as it is cannot do it.
    case unsupported(String)
    /// The metadata log cannot be written; nothing was changed.
    case storage(String)

    /// The sentence that the client is told.
    package var message: String {
        switch self {
        case .invalidRequest(let sentence), .invalidTopicName(let sentence),
            .invalidPartitions(let sentence), .invalidReplicationFactor(let sentence),
            .invalidReplicaAssignment(let sentence), .invalidConfig(let sentence),
            .invalidUpdateVersion(let sentence), .policyViolation(let sentence),
            .invalidRegistration(let sentence), .unacceptableCredential(let sentence),
            .alteredTwice(let sentence), .unknownPartition(let sentence),
            .unsupported(let sentence), .storage(let sentence):
            sentence
        case .topicExists(let name): "Topic '\(name)' already exists."
        case .unknownTopic(let name):
            name.map { "The topic '\($0)' does not exist." }
                ?? "This server does not host this topic-partition."
        case .unknownTopicID: "This server does not host this topic ID."
        case .topicDeletionDisabled: "Topic deletion is disabled."
        case .throttled: "The throttling quota has been exceeded."
        case .staleBrokerEpoch: "The broker has registered anew since."
        case .controllerNotRegistered(let id): "Controller ID \(id) is not currently registered."
        case .brokerNotRegistered(let id): "Broker ID \(id) is not currently registered"
        case .duplicateBroker:
            "Another broker is registered with that broker id. If the broker was recently restarted "
                + "this should self-resolve once the heartbeat manager expires the broker's session."
        case .electionNotNeeded: "Leader election not needed for topic partition."
        case .preferredLeaderNotAvailable: "The preferred leader was not available."
        case .eligibleLeadersNotAvailable: "Eligible topic partition leaders are not available."
        case .noReassignmentInProgress: "No partition reassignment is in progress."
        case .unknownCredential: "Attempt to delete a user credential that does not exist"
        case .unknownMechanism: "Unknown SCRAM mechanism"
        case .tokensOff: "Delegation tokens are not enabled."
        case .unknownToken: "The delegation token does not exist."
        case .tokenIsOver: "The delegation token has expired."
        case .notTokenOwner: "The delegation token belongs to another user."
        case .notController: "This is not the correct controller for this cluster."
        case .inconsistentClusterID: "The clusterId in the request does not match that found here."
        }
    }
}
