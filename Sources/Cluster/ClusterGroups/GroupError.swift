package import KafkaProtocol
package import LogEngine

/// Why a group refuses a request.
package enum GroupError: Error, Equatable {
    /// The group id may not be empty here.
    case invalidGroupID
    /// There is no such group.
    case groupNotFound
    /// The group has no such member, or no such instance.
    case unknownMember
    /// Another member has taken the place of this instance id (KIP-345).
    case fencedInstance
    /// The request is of another generation than the group.
    case illegalGeneration
    /// A transaction's offsets may be of records that a rescaling has moved since they were fetched.
    case rescaled
    /// The group rebalances; the member must join again.
    case rebalanceInProgress
    /// No protocol that all support, another protocol type, or none named.
    case inconsistentProtocol
    /// The session timeout lies outside `group.min.session.timeout.ms` to `group.max.session.timeout.ms`.
    case invalidSessionTimeout
    /// The group has `group.max.size` members.
    case groupFull
    /// The memory for groups is exhausted (`strom.memory.state.bytes`).
    case memoryFull
    /// Join again with this id (KIP-394).
    case memberIDRequired(String)
    /// The group has members.
    case notEmpty
    /// The coordinator cannot serve now.
    case notAvailable
    /// The groups of this partition are still being loaded.
    case loading
    /// Another broker coordinates this group.
    case notCoordinator
    /// The member epoch is above the known one, or below it with partitions that are not the member's.
    case fencedMemberEpoch
    /// The member epoch is not the known one.
    case staleMemberEpoch
    /// The instance id is in use.
    case unreleasedInstance
    case unsupportedAssignor
    case invalidRegularExpression
    /// A member subscribes to the topic.
    case subscribedToTopic
    case offsetMetadataTooLarge
    /// As ``memoryFull``, of an offset that was not committed before.
    case offsetsFull
    /// What is to be written is more than the partition takes at once.
    case recordsTooLarge
    /// The version of the request knows nothing of groups of this kind.
    case unsupportedVersion
    /// The log has rejected the producer of a transactional commit.
    case producer(ProducerStateError)
    /// An error with its code and the message for the client.
    case explained(ErrorCode, String)
}

extension GroupError {
    /// The refusal of a request for a group of this type, where the id belongs to no group or to one of another type.
    static func noGroup(_ id: String, ofType type: String, found: Group?) -> GroupError {
        .explained(
            .groupIdNotFound,
            "Group \(id) \(found == nil ? "not found" : "is not a \(type) group").")
    }

    /// The refusal of a consumer of KIP-848 that cannot convert a running classic group.
    static func noUpgrade(of id: String, because reason: String) -> GroupError {
        .explained(
            .groupIdNotFound,
            "Cannot upgrade classic group \(id) to consumer group because \(reason).")
    }
}
