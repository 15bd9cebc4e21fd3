import KafkaProtocol

/// The errors that a fault can give, and what each says about the effect of the request in Apache Kafka.
///
/// An error that claims a state is not among them. The broker would not be in that state, so the client would recover
/// from something that never happens.
enum FaultErrors {
    /// Whether a request that gets the error has taken effect.
    enum Application {
        case never, always, either
    }

    typealias Row = (code: ErrorCode, application: Application)

    static let ofProduce: [Row] = [
        (.notEnoughReplicas, .never), (.messageTooLarge, .never), (.corruptMessage, .never),
        (.requestTimedOut, .always), (.notEnoughReplicasAfterAppend, .always),
        (.notLeaderOrFollower, .either), (.invalidRecord, .never), (.kafkaStorageError, .either),
    ]

    static let ofCoordinators: [Row] = [
        (.coordinatorLoadInProgress, .never), (.notCoordinator, .either),
        (.coordinatorNotAvailable, .either),
    ]

    static func effect(
        of name: String, in served: any FaultableApi.Type, isApplied: Bool
    ) throws(Fault.Problem) -> Fault.Effect {
        let code: ErrorCode? = ErrorCode.all.first { $0.name == name.uppercased() }
        if let code, let event = event(causing: code) {
            throw Fault.Problem(
                "\(code) claims a state that the broker would not have; instead, \(event)")
        }
        guard let row = served.errors.first(where: { $0.code == code }) else {
            let names: String = served.errors.map { "\($0.code)" }.joined(separator: ", ")
            throw Fault.Problem(
                names.isEmpty
                    ? "\(served.key) gets no errors; its requests can be lost, and its responses lost or held"
                    : "\(name) is none of the errors of \(served.key): \(names)")
        }
        guard !isApplied || row.application != .never else {
            throw Fault.Problem("a request that gets \(row.code) is never applied")
        }
        return .error(row.code, isApplied: isApplied || row.application == .always)
    }

    /// What really brings about the state that an error claims; nil if it claims none.
    private static func event(causing code: ErrorCode) -> String? {
        switch code {
        case .unknownMemberId, .illegalGeneration, .fencedMemberEpoch, .staleMemberEpoch:
            "remove the member with `strom group evict`"
        case .rebalanceInProgress: "start another member, or remove one with `strom group evict`"
        case .producerFenced, .invalidProducerEpoch:
            "fence the producer with `strom txn abort --fence`"
        case .offsetOutOfRange: "delete the records with `strom topic delete-records`"
        case .topicAuthorizationFailed, .groupAuthorizationFailed,
            .transactionalIdAuthorizationFailed, .clusterAuthorizationFailed:
            "revoke the permission with `strom acl delete`"
        case .unknownTopicOrPartition, .unknownTopicId: "delete the topic with `strom topic delete`"
        case .invalidTxnState: "abort the transaction with `strom txn abort`"
        case .outOfOrderSequenceNumber:
            "refuse an earlier batch with NOT_ENOUGH_REPLICAS while later ones are in flight"
        default: nil
        }
    }
}
