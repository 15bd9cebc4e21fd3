package import ClusterMetadata
package import KafkaMessages
import KafkaProtocol
package import Syscalls

/// AlterPartition: a partition's leader proposes a new in-sync set, and the controller validates and records it.
///
/// The leader decides on metadata that may be out of date. The epoch checks keep a deposed leader from changing the
/// set, and keep out a replica whose broker has restarted, and may have lost records, since it caught up.
extension Controller {
    /// Changes which replicas are in sync with the partitions that a broker leads (KIP-497).
    ///
    /// A change is accepted only if its partition epoch is current, and every proposed member is an active broker with
    /// the broker epoch that the leader names (KIP-841, KIP-903). A member that joins may complete a reassignment.
    ///
    /// - Returns: for each partition its state, or why it stays as it is. The state is in force with the
    ///   decision's offset.
    /// - Throws: ``ClusterError/staleBrokerEpoch`` for an earlier incarnation of the broker, or an unknown one.
    package func alterPartitions(
        _ request: AlterPartitionRequest, now: Timestamp
    ) throws(ClusterError) -> Decision<AlterPartitionResponse> {
        let decision = try decide(now: now) { draft -> Result<AlterPartitionResponse, _> in
            if let error = draft.checkEpoch(of: request.brokerId, request.brokerEpoch) {
                return .failure(error)
            }
            return .success(draft.alter(request))
        }
        return Decision(value: try decision.value.get(), offset: decision.offset)
    }
}

private typealias Wanted = AlterPartitionRequest.Topics.Partitions
private typealias Answer = AlterPartitionResponse.Topics.Partitions

extension Draft {
    fileprivate mutating func alter(_ request: AlterPartitionRequest) -> AlterPartitionResponse {
        let elections = elections()
        var response = AlterPartitionResponse()
        response.topics = request.topics.map { topic in
            var answer: AlterPartitionResponse.Topics = .init(topicId: topic.topicId)
            answer.partitions = topic.partitions.map { wanted in
                guard let image = image.topics[topic.topicId] else {
                    return Answer(wanted.partitionIndex, .unknownTopicId)
                }
                return alter(wanted, of: image, by: request.brokerId, elections)
            }
            return answer
        }
        return response
    }

    private mutating func alter(
        _ wanted: Wanted, of topic: TopicImage, by leader: Int32,
        _ elections: (TopicImage) -> LeaderElection
    ) -> Answer {
        let index = wanted.partitionIndex
        guard let before = topic.anyPartition(index) else {
            return Answer(index, .unknownTopicOrPartition)
        }
        if wanted.tierPointer != nil || wanted.onlyRaisesEpoch {
            let error =
                wanted.validationError(aboutEpochsOf: before, ledBy: leader)
                ?? alterBesideInSync(wanted, of: topic, from: before)
            return error.map { Answer(index, $0) }
                ?? Answer(index, image.topics[topic.id]?.anyPartition(index) ?? before)
        }
        if let error = wanted.validationError(about: before, ledBy: leader) {
            return Answer(index, error)
        }
        let areEligible = wanted.inSync.allSatisfy {
            image.canBeInSync(($0.brokerId, $0.brokerEpoch), with: before)
        }
        guard areEligible else { return Answer(index, .ineligibleReplica) }
        var changed = before
        changed.isr = wanted.inSync.map(\.brokerId)
        guard !changed.isr.contains(where: { isUnwritable(joining: $0, before) }) else {
            return Answer(index, .ineligibleReplica)
        }
        changed.leaderRecoveryState = wanted.leaderRecoveryState
        changed.hasLeaderAcks = wanted.hasLeaderAcks && image.clusterVersion >= 5
        let next = elections(topic).result(ofProposal: changed, from: before)
        do throws(ClusterError) {
            try change(index, of: topic, from: before, to: next)
        } catch {
            // The batch is full; the leader asks again.
            return Answer(index, .operationNotAttempted)
        }
        // The broker that asks may have resigned, or the end of a reassignment may take the lead from it.
        guard next.leader == leader else { return Answer(index, .newLeaderElected) }
        return Answer(index, image.topics[topic.id]?.anyPartition(index) ?? next)
    }

    /// Sets the tier pointer, or raises the partition epoch alone.
    private mutating func alterBesideInSync(
        _ wanted: Wanted, of topic: TopicImage, from before: PartitionImage
    ) -> ErrorCode? {
        if let pointer = wanted.tierPointer {
            return setTier(pointer, of: wanted.partitionIndex, in: topic, from: before)
        }
        // If the batch is full, the leader asks again.
        guard room > 0 else { return .operationNotAttempted }
        add(
            .partitionChange(
                PartitionChangeRecord(partitionId: wanted.partitionIndex, topicId: topic.id)))
        return nil
    }
}

extension MetadataImage {
    /// Whether a replica may be in sync: its broker is usable and has the given epoch, unless that is -1.
    ///
    /// A replica that joins the set also needs a data directory that is online.
    package func canBeInSync(_ member: (id: Int32, epoch: Int64), with partition: PartitionImage)
        -> Bool
    {
        guard let broker = brokers[member.id], broker.isUsable,
            member.epoch == -1 || member.epoch == broker.epoch
        else { return false }
        return partition.isr.contains(member.id) || hasDirectory(of: partition, on: member.id)
    }
}

extension Wanted {
    /// The replicas that are to be in sync; before version 3 without the epochs of their brokers.
    fileprivate var inSync: [NewIsrWithEpochs] {
        guard newIsrWithEpochs.isEmpty else { return newIsrWithEpochs }
        return newIsr.map { broker in
            NewIsrWithEpochs(brokerId: broker)
        }
    }

    /// Returns the error for this proposal, given the partition's current state; nil if the proposal is valid.
    fileprivate func validationError(
        about partition: PartitionImage, ledBy broker: Int32
    ) -> ErrorCode? {
        validationError(aboutEpochsOf: partition, ledBy: broker)
            ?? (isConsistent(with: partition) ? nil : .invalidRequest)
    }

    /// Returns an error unless the sender leads the partition and names its current epochs.
    fileprivate func validationError(
        aboutEpochsOf partition: PartitionImage, ledBy broker: Int32
    ) -> ErrorCode? {
        // A sender with newer epochs has learned them from a newer controller, so this controller is deposed.
        guard leaderEpoch <= partition.leaderEpoch.rawValue,
            partitionEpoch <= partition.partitionEpoch
        else { return .notController }
        guard leaderEpoch == partition.leaderEpoch.rawValue else { return .fencedLeaderEpoch }
        guard broker == partition.leader else { return .invalidRequest }
        return partitionEpoch == partition.partitionEpoch ? nil : .invalidUpdateVersion
    }

    /// Whether the proposed members are distinct replicas of the partition, and include the leader.
    ///
    /// A leader may also resign by proposing other members of the current set (decision 10). A leader that recovers
    /// from an unclean election must be the only member, and a recovered partition cannot go back to recovering.
    private func isConsistent(with partition: PartitionImage) -> Bool {
        let members = inSync.map(\.brokerId)
        let isRecovering = leaderRecoveryState == PartitionImage.isRecovering
        let areInSync = !members.isEmpty && members.allSatisfy(partition.isr.contains)
        return Set(members).count == members.count
            && members.allSatisfy(partition.replicas.contains)
            && (members.contains(partition.leader) || areInSync)
            && (isRecovering || leaderRecoveryState == 0)
            && !(isRecovering && members.count > 1)
            && !(isRecovering && partition.leaderRecoveryState == 0)
    }
}

extension Answer {
    fileprivate init(_ index: Int32, _ error: ErrorCode) {
        self.init()
        partitionIndex = index
        errorCode = error.rawValue
    }

    fileprivate init(_ index: Int32, _ partition: PartitionImage) {
        self.init(index, .none)
        leaderId = partition.leader
        leaderEpoch = partition.leaderEpoch.rawValue
        isr = partition.isr
        leaderRecoveryState = partition.leaderRecoveryState
        partitionEpoch = partition.partitionEpoch
    }
}
