import ClusterMetadata
import ClusterPeers
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import LogEngine
import SchemaRegistry
import ServiceToolkit

/// Why a step of the registry has failed; the cause is the response that the client gets if the failure lasts.
typealias RegistryFailure = ServiceError<RegistryResponse>

extension RegistryFailure {
    static var noLeader: Self {
        .transient(.noLeader("The topic _schemas has no leader that is ready"))
    }

    init(_ error: ReplicaError) {
        switch error {
        case .notLeader, .fencedLeaderEpoch, .unknownLeaderEpoch, .offsetNotAvailable,
            .unknownLastFetchedEpoch:
            self = .noLeader
        case .notEnoughReplicas:
            self = .transient(.storeFailed("The topic _schemas has too few replicas in sync"))
        case .closed(let closure): self = .permanent(.storeFailed(closure.sentence))
        case .policyViolation:
            self = .permanent(
                .storeFailed(
                    "The topic _schemas is a mirror; `strom mirror finish` opens it for changes"))
        case .movedToTier, .awaitsTier, .tier:
            self = .transient(
                .storeFailed("The object store does not give the records of _schemas"))
        case .log(.batchTooLarge(let byteCount, let limit)):
            self = .permanent(
                .storeFailed(
                    "The change has \(byteCount) bytes, and max.message.bytes of _schemas is \(limit)"
                ))
        case .log(let error):
            self = .permanent(.storeFailed("The log of _schemas has failed: \(error)"))
        }
    }

    /// Returns another broker's response, or throws if that broker has not done what was asked.
    static func check(_ result: Result<AskRegistryResponse, PeerFailure>, from node: Int32)
        throws(RegistryFailure) -> AskRegistryResponse
    {
        switch result {
        case .failure(.unsupported):
            throw .permanent(
                .forwardingFailed(
                    "Broker \(node) has no schema registry; upgrade it to this version"))
        case .failure(let failure):
            throw .transient(.forwardingFailed("Broker \(node) does not answer (\(failure))"))
        case .success(let response):
            switch ErrorCode(rawValue: response.errorCode) {
            case .none: return response
            case .notLeaderOrFollower: throw .noLeader
            case .clusterAuthorizationFailed:
                throw .permanent(
                    .forwardingFailed("Broker \(node) denies this broker CLUSTER_ACTION"))
            case let code: throw .transient(.forwardingFailed("Broker \(node) answers \(code)"))
            }
        }
    }
}
