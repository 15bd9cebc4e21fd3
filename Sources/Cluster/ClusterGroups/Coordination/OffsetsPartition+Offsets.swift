package import ClusterCoordination
import ClusterReplication
package import Configuration
import KafkaProtocol
package import LogEngine
package import Syscalls

/// The sender and the offsets of an OffsetCommit or TxnOffsetCommit request.
package struct CommitRequest: Sendable {
    package var memberID = ""
    package var instanceID: String?
    /// The generation, or the member epoch of KIP-848; -1 for a client that is not a group member.
    package var generation: Int32 = -1
    /// Whether the request's version has the errors of KIP-848: OffsetCommit from 9 on, and TxnOffsetCommit from 6 on.
    package var knowsMemberEpochs: Bool = true
    package var offsets: [(partition: TopicPartition, committed: CommittedOffset)] = []
    /// The rescalings of those of its topics that have had one.
    package var scalings: [String: TopicScaling] = [:]

    package init() {}

    /// Whether the request names no member and no generation.
    var namesNobody: Bool { generation < 0 && memberID.isEmpty && instanceID == nil }
}

/// What a group has committed of a partition.
package enum FetchedOffset: Sendable, Equatable {
    case nothing
    case committed(CommittedOffset)
    /// An open transaction may change the offset, and the client requires stable offsets (KIP-447).
    case unstable
}

/// Commits, fetches and deletes a group's offsets.
///
/// The offsets in memory change as soon as their records are appended. Every result therefore carries a log offset, its
/// goal, which must be committed before the response is sent.
extension OffsetsPartition {
    /// OffsetCommit and TxnOffsetCommit: stores the offsets, and returns an error for each refused partition.
    package func commit(
        _ request: CommitRequest, for groupID: String, in transaction: TransactionalCommit? = nil,
        now: Instant, wallTime: Timestamp
    ) throws(GroupError) -> Recorded<[GroupError?]> {
        let limit = settings.offsetMetadataMaxBytes
        var refusals = request.offsets.map { _, committed -> GroupError? in
            committed.metadata.isLonger(than: limit) ? .offsetMetadataTooLarge : nil
        }
        return try state.withLock { state throws(GroupError) in
            try state.checkService()
            let isKnown = state.groups.contains(groupID)
            refuse(&refusals, of: request, to: groupID, by: transaction?.producer.id, state)
            try state.admit(
                request, to: groupID, isTransactional: transaction != nil, settings, now)
            if let producer = transaction?.producer.id, !request.scalings.isEmpty,
                !state.admitsAfterSwitch(request, to: groupID, by: producer, now: wallTime)
            {
                if !isKnown { state.groups[groupID] = nil }
                updateLedger(&state)
                throw .rescaled
            }
            var taken = zip(request.offsets, refusals).filter { $0.1 == nil }.map(\.0)
            if !request.scalings.isEmpty {
                taken += state.offsets.bequests(of: taken, by: groupID, request.scalings)
            }
            if taken.isEmpty, !isKnown { state.groups[groupID] = nil }
            let goal: Offset
            do throws(GroupError) {
                goal = try write(
                    taken.map { .offset(group: groupID, $0.partition, $0.committed) },
                    in: transaction, now: wallTime)
            } catch {
                if !isKnown { state.groups[groupID] = nil }
                throw error
            }
            let first = goal.advanced(by: -taken.count)
            for (index, (partition, var committed)) in taken.enumerated() {
                committed.recordOffset = first.advanced(by: index)
                state.offsets.commit(committed, groupID, partition, by: transaction?.producer.id)
            }
            updateLedger(&state)
            return Recorded(value: refusals, goal: goal)
        }
    }

    /// OffsetFetch: returns the group's offsets for `partitions`, or all its offsets for nil.
    ///
    /// With `requiresStable`, an offset that an open transaction may change is reported as unstable.
    package func committed(
        by groupID: String, memberID: String?, memberEpoch: Int32, requiresStable: Bool = false,
        of partitions: [TopicPartition]?, scaling: (String) -> TopicScaling? = { _ in nil }
    ) throws(GroupError) -> Recorded<[(partition: TopicPartition, offset: FetchedOffset)]> {
        try read { state throws(GroupError) in
            if case .consumer(let group) = state.groups[groupID], memberEpoch >= 0 {
                guard let member = group.member(memberID ?? "") else { throw .unknownMember }
                guard member.epoch == memberEpoch else { throw .staleMemberEpoch }
            }
            if case .streams(let group) = state.groups[groupID] {
                try group.admitFetch(memberID: memberID, epoch: memberEpoch)
            }
            // Whoever asks for a hidden child knows of a switch that this broker has yet to see.
            for asked in partitions ?? []
            where scaling(asked.topic)?.attempt?.children.contains(asked.partition.rawValue) == true
            {
                throw .loading
            }
            let offsets = state.offsets[groupID]
            let asked = partitions ?? state.offsets.partitionsWithOffsets(of: groupID, scaling)
            let found = asked.map {
                partition -> (partition: TopicPartition, offset: FetchedOffset) in
                if requiresStable,
                    state.offsets.isPending(groupID, partition)
                        || scaling(partition.topic).map({
                            state.offsets.isInheritancePending(of: partition, in: groupID, $0)
                        }) == true
                {
                    return (partition, .unstable)
                }
                let committed: CommittedOffset? =
                    offsets[partition]
                    ?? scaling(partition.topic).flatMap {
                        state.offsets.inherited(by: partition, in: groupID, $0)
                    }
                return (partition, committed.map(FetchedOffset.committed) ?? .nothing)
            }
            return Recorded(value: found, goal: replica.status.endOffset)
        }
    }

    /// OffsetDelete: forgets offsets of topics that no member subscribes to (KIP-496).
    package func deleteOffsets(
        of partitions: [TopicPartition], by groupID: String, wallTime: Timestamp
    ) throws(GroupError) -> Recorded<[GroupError?]> {
        try state.withLock { state throws(GroupError) in
            try state.checkService()
            let inUse = try state.topicsInUse(by: groupID)
            let refusals = partitions.map { partition -> GroupError? in
                inUse.contains(partition.topic) ? .subscribedToTopic : nil
            }
            let gone = zip(partitions, refusals).filter { $0.1 == nil }.map(\.0)
                .filter {
                    state.offsets[groupID, $0] != nil || state.offsets.isPending(groupID, $0)
                }
            let goal = try writeInParts(
                gone.map { .offset(group: groupID, $0, nil) }, of: groupID, now: wallTime)
            for partition in gone {
                state.offsets.forget(groupID, partition)
            }
            updateLedger(&state)
            return Recorded(value: refusals, goal: goal)
        }
    }
}

extension String {
    /// Whether it has more letters than that, as Java counts them: `offset.metadata.max.bytes` is a number
    /// of UTF-16 units, whatever its name says (O-4).
    fileprivate func isLonger(than limit: Int) -> Bool {
        utf8.count > limit && utf16.count > limit
    }
}

extension OffsetsPartition.State {
    /// Checks that the sender may commit; a commit without a generation creates a missing group (O-1, O-2).
    fileprivate mutating func admit(
        _ request: CommitRequest, to groupID: String, isTransactional: Bool,
        _ settings: GroupConfiguration, _ now: Instant
    ) throws(GroupError) {
        guard groups.contains(groupID) else {
            guard request.generation < 0 else {
                throw request.knowsMemberEpochs ? .groupNotFound : .illegalGeneration
            }
            groups[groupID] = .classic(ClassicGroup(id: groupID, settings: settings.classic))
            return
        }
        try groups.touch(groupID) { known throws(GroupError) in
            switch known.take() {
            case .classic(var group):
                defer { known = .classic(group) }
                try group.admitCommit(
                    memberID: request.memberID, instanceID: request.instanceID,
                    generation: request.generation, isTransactional: isTransactional, now: now)
            case .consumer(let group):
                defer { known = .consumer(group) }
                try group.admitCommit(request, isTransactional: isTransactional)
            case .streams(let group):
                defer { known = .streams(group) }
                try group.admitCommit(request, isTransactional: isTransactional)
            case .share(let group):
                known = .share(group)
                throw .groupNotFound
            case nil: preconditionFailure("there is a group")
            }
        }
    }

    /// The topics whose offsets may not be deleted.
    fileprivate func topicsInUse(by groupID: String) throws(GroupError) -> Set<String> {
        guard let group = groups[groupID] else {
            guard offsets.hasNone(groupID) else { return [] }
            throw .groupNotFound
        }
        if case .share = group { throw .groupNotFound }
        guard let topics = group.subscribedTopics else { throw .notEmpty }
        return topics
    }
}

extension ConsumerGroup {
    /// Checks that the sender may commit offsets: in its present epoch, or in one since it has had these partitions.
    fileprivate func admitCommit(
        _ request: CommitRequest, isTransactional: Bool
    ) throws(GroupError) {
        if request.generation < 0, members.isEmpty { return }
        // A transaction need not name a member.
        if isTransactional, request.namesNobody { return }
        guard let member = member(request.memberID) else { throw .unknownMember }
        guard member.classic != nil || isTransactional || request.knowsMemberEpochs else {
            throw .unsupportedVersion
        }
        let hasGenerations: Bool = member.classic != nil || !request.knowsMemberEpochs
        guard request.generation != member.epoch else { return }
        let stale: GroupError = hasGenerations ? .illegalGeneration : .staleMemberEpoch
        guard request.generation < member.epoch else { throw stale }
        for (place, committed) in request.offsets {
            guard let since = member.assignmentEpochs[committed.topicID, place.partition.rawValue],
                since <= request.generation
            else { throw stale }
        }
    }
}
