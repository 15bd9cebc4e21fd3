package import Bytes
package import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// Tracks which data directory holds each replica, on brokers that have several (KIP-858).
///
/// When one disk fails, only the replicas on that disk leave the in-sync sets; the broker keeps serving the others.
extension Controller {
    /// Notes in which directories a broker's replicas are.
    ///
    /// A replica in a directory that does not work is not in sync. One in ``Bytes/Uuid/lostDirectory`` has no
    /// records any more. The request may also report logs (``LogReport``), or the offset that the
    /// directories have stored (``BackupDirectories``).
    ///
    /// - Throws: ``ClusterError/staleBrokerEpoch`` for an earlier incarnation of the broker, or an unknown one.
    package func assignReplicas(
        _ request: AssignReplicasToDirsRequest, now: Timestamp
    ) throws(ClusterError) -> Decision<AssignReplicasToDirsResponse> {
        let decision = try decide(now: now) { draft -> Result<AssignReplicasToDirsResponse, _> in
            if let error = draft.checkEpoch(of: request.brokerId, request.brokerEpoch) {
                return .failure(error)
            }
            draft.note(storedOffset: request.storedOffset, of: request.brokerId)
            return .success(draft.assign(request))
        }
        let response = try decision.value.get()
        guard !request.logs.isEmpty else {
            return Decision(value: response, offset: decision.offset)
        }
        let offset = try note(
            request.logs.compactMap { LogReport($0) }, by: request.brokerId,
            brokerEpoch: request.brokerEpoch, now: now)
        return Decision(value: response, offset: offset)
    }

    /// Takes a broker's replicas in failed directories from the in-sync sets; others lead instead.
    ///
    /// - Returns: the offset of the last change; nil if there was nothing to change.
    package func takeOffline(
        _ directories: [Uuid], of id: Int32, epoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Offset? {
        let failed = Set(directories)
        let isNew = try decide(now: now) { draft in draft.hasOnline(failed, of: id, epoch) }.value
        guard isNew else { return nil }
        return try decideInPieces(now: now) { draft in
            guard draft.hasOnline(failed, of: id, epoch), let broker = draft.image.brokers[id]
            else { return false }
            // The directories are marked offline last: after a crash in the middle, the next heartbeat repeats the
            // work.
            guard !draft.withdraw(id, from: failed, reserving: 1) else { return true }
            draft.change(broker) { record in
                record.logDirs = broker.directories.filter { !failed.contains($0) }
            }
            return false
        }
    }
}

private typealias Answer = AssignReplicasToDirsResponse.Directories

extension Draft {
    /// Whether the broker has at least one of these directories online, and also an online directory outside them.
    fileprivate func hasOnline(_ directories: Set<Uuid>, of id: Int32, _ epoch: Int64) -> Bool {
        guard let broker = image.brokers[id], broker.epoch == epoch else { return false }
        return broker.directories.contains(where: directories.contains)
            && !broker.directories.allSatisfy(directories.contains)
    }

    /// Records the offset that all directories of a serving broker have stored.
    fileprivate mutating func note(storedOffset: Int64, of id: Int32) {
        guard image.usesOwnRecords, let broker = image.brokers[id], !broker.isFenced,
            let service = image.lastUnfenced[id], storedOffset > service.storedOffset
        else { return }
        change(broker) { $0.storedOffset = storedOffset }
    }

    fileprivate mutating func assign(
        _ request: AssignReplicasToDirsRequest
    ) -> AssignReplicasToDirsResponse {
        let elections = elections()
        var response = AssignReplicasToDirsResponse()
        response.directories = request.directories.map { directory in
            var answer: Answer = .init(id: directory.id)
            answer.topics = directory.topics.map { topic in
                var told: Answer.Topics = .init(topicId: topic.topicId)
                told.partitions = topic.partitions.map { partition in
                    var result: Answer.Topics.Partitions = .init(
                        partitionIndex: partition.partitionIndex)
                    result.errorCode =
                        assign(
                            partition.partitionIndex, of: topic.topicId, to: directory.id,
                            on: request.brokerId, elections
                        ).rawValue
                    return result
                }
                return told
            }
            return answer
        }
        return response
    }

    private mutating func assign(
        _ index: Int32, of id: Uuid, to directory: Uuid, on broker: Int32,
        _ elections: (TopicImage) -> LeaderElection
    ) -> ErrorCode {
        guard let topic = image.topics[id] else { return .unknownTopicId }
        guard let before = topic.anyPartition(index) else { return .unknownTopicOrPartition }
        guard before.replicas.contains(broker) else { return .notLeaderOrFollower }
        guard before.directory(on: broker) != directory else { return .none }
        var wanted = before.with(directory, on: broker)
        var old = before
        if !before.backing.needsDirectories {
            // The directory is only a cache, so its loss changes nothing else.
        } else if directory == .lostDirectory {
            wanted = wanted.withoutRecords(of: broker)
            if image.usesOwnRecords, before.candidates.contains(broker),
                !image.hasDirectory(of: before, on: broker)
            {
                wanted.missingDirectories.append(before.directory(on: broker))
            }
            old = wanted
        } else if !image.hasDirectory(of: wanted, on: broker) {
            wanted = wanted.withoutInSync(broker)
        } else if !image.hasDirectory(of: before, on: broker), image.isMigrating {
            // Kafka reports no lost replicas, and during a migration Kafka or Strom may return with its old directory.
            wanted = wanted.withoutRecords(of: broker)
            old = wanted
        } else if before.missingDirectories.contains(directory) {
            wanted = wanted.afterReturn(of: directory, on: broker)
            old = wanted
        }
        do throws(ClusterError) {
            try change(
                index, of: topic, from: before, to: elections(topic).result(of: wanted, from: old))
            return .none
        } catch {
            // The batch is full; the broker asks again.
            return .operationNotAttempted
        }
    }
}
