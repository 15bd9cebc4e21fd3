import ClusterGroups
import KafkaProtocol

extension GroupError {
    /// What a client is told of a group that refused.
    var code: ErrorCode {
        switch self {
        case .invalidGroupID: .invalidGroupId
        case .groupNotFound: .groupIdNotFound
        case .unknownMember: .unknownMemberId
        case .fencedInstance: .fencedInstanceId
        case .illegalGeneration, .rescaled: .illegalGeneration
        case .rebalanceInProgress: .rebalanceInProgress
        case .inconsistentProtocol: .inconsistentGroupProtocol
        case .invalidSessionTimeout: .invalidSessionTimeout
        case .groupFull, .memoryFull: .groupMaxSizeReached
        case .memberIDRequired: .memberIdRequired
        case .notEmpty: .nonEmptyGroup
        case .notAvailable: .coordinatorNotAvailable
        case .loading: .coordinatorLoadInProgress
        case .notCoordinator: .notCoordinator
        case .fencedMemberEpoch: .fencedMemberEpoch
        case .staleMemberEpoch: .staleMemberEpoch
        case .unreleasedInstance: .unreleasedInstanceId
        case .unsupportedAssignor: .unsupportedAssignor
        case .invalidRegularExpression: .invalidRegularExpression
        case .subscribedToTopic: .groupSubscribedToTopic
        case .offsetMetadataTooLarge: .offsetMetadataTooLarge
        case .offsetsFull: .invalidCommitOffsetSize
        case .explained(let code, _): code
        case .recordsTooLarge: .unknownServerError
        case .unsupportedVersion: .unsupportedVersion
        case .producer(let error): error.code
        }
    }

    /// The message for responses that have one; nil where the code says it all.
    var sentence: String? {
        switch self {
        case .explained(_, let sentence): sentence
        case .memoryFull: "The broker has no room for the group (strom.memory.state.bytes)."
        case .recordsTooLarge: "The group's records exceed max.message.bytes of __consumer_offsets."
        case .notEmpty: "The group is not empty."
        default: nil
        }
    }

    /// As ``sentence``, for a share group.
    var shareSentence: String? {
        self == .unsupportedVersion
            ? "Share groups need share.version 1. Run `strom cluster upgrade`." : sentence
    }
}
