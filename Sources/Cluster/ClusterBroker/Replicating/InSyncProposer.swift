import ClusterController
package import ClusterMetadata
import ClusterRaft
package import ClusterReplication
import Configuration
import KafkaMessages
package import KafkaProtocol
import LogEngine
import Scheduling
package import Syscalls

/// The changes of in-sync sets that this broker asks the controller for.
///
/// There is one AlterPartition request at a time, with all partitions that wait.
private struct InSyncRequests {
    var waiting: [ObjectIdentifier: Replica] = [:]
    /// The partitions that a broker has copied before it takes part, by its id.
    var early: [Int32: [ObjectIdentifier: Replica]] = [:]
    /// The partitions of which the controller knows a newer state, until that is here.
    var outdated: [ObjectIdentifier: Replica] = [:]
    var isUnderWay = false
}

/// Asks the controller to change the in-sync sets of the partitions that this broker leads.
package final class InSyncProposer: Sendable {
    package let slowFollowers: SlowFollowers
    private let core: BrokerCore
    private let inSyncRequests = Lock(InSyncRequests())

    init(_ core: BrokerCore) {
        self.core = core
        slowFollowers = SlowFollowers(core)
    }

    /// Notes how far another broker has copied a partition that this one leads.
    ///
    /// A fetch of an earlier incarnation of the broker does not count. One of an incarnation that `image` does not know yet does: a
    /// follower names a partition only once if nothing changes.
    package func note(
        fetchBy follower: Int32, brokerEpoch: Int64, of replica: Replica, at offset: Offset,
        _ request: ReadRequest, in image: MetadataImage, now: Instant
    ) {
        guard brokerEpoch >= image.brokers[follower]?.epoch ?? 0 else { return }
        switch replica.note(
            fetchBy: follower, brokerEpoch: brokerEpoch, at: offset, request, now: now)
        {
        case .now:
            inSyncRequests.withLock {
                $0.early[follower, default: [:]][ObjectIdentifier(replica)] = replica
            }
            admitFollowers()
        case .withNextImage:
            inSyncRequests.withLock { $0.outdated[ObjectIdentifier(replica)] = replica }
        case .inEachRound: slowFollowers.watch(replica)
        case nil: break
        }
    }

    /// Proposes the followers that have copied their partitions and take part now.
    func admitFollowers() {
        guard inSyncRequests.withLock({ !$0.early.isEmpty || !$0.outdated.isEmpty }) else { return }
        let image = core.image
        inSyncRequests.withLock { requests in
            requests.waiting.merge(requests.outdated) { $1 }
            requests.outdated = [:]
            for (follower, replicas) in requests.early
            where image.brokers[follower]?.isUsable == true {
                requests.early[follower] = nil
                requests.waiting.merge(replicas) { $1 }
            }
        }
        sendInSyncRequest()
    }

    /// Looks for followers that have fallen behind, twice in the time that they may take, and for slow ones in each round.
    var tasks: [PeriodicTask] {
        [
            PeriodicTask(everyMs: max(1, core.configuration.replication.maxLagMs / 2)) {
                [self] round in
                guard !round.hasPaused, core.image.brokers.count > 1 else { return }
                requestInSync(core.replicas.all.filter(\.mayChangeInSync))
            },
            PeriodicTask { [self] round in
                if core.isClustered { requestInSync(slowFollowers.review(at: round.now)) }
            },
        ]
    }

    /// Asks the controller to mark a partition as written with acks=1 or acks=0.
    package func requestMark(of replica: Replica) {
        replica.wantLeaderAcks()
        requestInSync([replica])
    }

    /// Proposes the sets that are due, in one request.
    func requestInSync(_ replicas: [Replica]) {
        guard !replicas.isEmpty else { return }
        inSyncRequests.withLock { requests in
            for replica in replicas { requests.waiting[ObjectIdentifier(replica)] = replica }
        }
        sendInSyncRequest()
    }

    private func sendInSyncRequest() {
        let waiting = inSyncRequests.withLock { requests -> [Replica] in
            guard !requests.isUnderWay, !requests.waiting.isEmpty else { return [] }
            requests.isUnderWay = true
            defer { requests.waiting = [:] }
            return requests.waiting.values.sorted { $0.partition < $1.partition }
        }
        guard !waiting.isEmpty else { return }
        let image = core.image
        let now = core.clock()
        let proposals = waiting.compactMap { replica in
            let key = PartitionKey(replica)
            let partition = image.topics[key.topic]?.anyPartition(key.partition)
            return replica.proposeInSync(
                maxLagMs: core.configuration.replication.maxLagMs, now: now
            ) { member in
                guard let partition, let topic = image.topics[key.topic] else { return false }
                return image.canBeInSync(member, with: partition)
                    && !image.keepsOut(member.id, of: partition) {
                        self.core.configuration(of: topic).minInsyncReplicas
                    }
            }.map { (replica, $0) }
        }
        guard !proposals.isEmpty else { return endInSyncRequest() }
        let request = AlterPartitionRequest(proposals, by: core.nodeID, epoch: core.epoch)
        guard core.isClustered else {
            // A single broker ends its recovery, and may have no listener at which it could ask itself.
            return core.quorum.decisions.add(mayWait: false) { [weak self] in
                guard let self else { return }
                let decision = try? core.controller.alterPartitions(
                    request, now: core.quorum.wallTime)
                take(decision?.value, for: proposals)
            }
        }
        core.member.ask(request, of: core.quorum) { [weak self] result in
            self?.take(try? result.get(), for: proposals)
        }
    }

    private func take(
        _ response: AlterPartitionResponse?, for proposals: [(Replica, Replica.InSyncProposal)]
    ) {
        guard let response, response.errorCode == 0 else {
            // Nobody knows whether the controller has made the changes: they are asked for again.
            inSyncRequests.withLock { requests in
                for (replica, _) in proposals {
                    requests.waiting[ObjectIdentifier(replica)] = replica
                }
            }
            return core.member.later { [weak self] in self?.endInSyncRequest() }
        }
        let answers = response.answers
        for (replica, proposal) in proposals {
            guard let answer = answers[PartitionKey(replica)] else { continue }
            let next = replica.answer(answer, to: proposal)
            inSyncRequests.withLock { requests in
                switch next {
                case .now: requests.waiting[ObjectIdentifier(replica)] = replica
                case .withNextImage: requests.outdated[ObjectIdentifier(replica)] = replica
                case .inEachRound, nil: break
                }
            }
        }
        endInSyncRequest()
    }

    private func endInSyncRequest() {
        inSyncRequests.withLock { $0.isUnderWay = false }
        sendInSyncRequest()
    }
}

extension AlterPartitionRequest {
    fileprivate init(
        _ proposals: [(Replica, Replica.InSyncProposal)], by broker: Int32, epoch: Int64
    ) {
        self.init()
        brokerId = broker
        brokerEpoch = epoch
        for (replica, proposal) in proposals {
            if topics.last?.topicId != replica.topicID {
                topics.append(Topics(topicId: replica.topicID))
            }
            var partition: Topics.Partitions = .init(
                partitionIndex: replica.partition.partition.rawValue,
                leaderEpoch: proposal.leaderEpoch.rawValue,
                leaderRecoveryState: proposal.recoveryState,
                partitionEpoch: proposal.partitionEpoch,
                hasLeaderAcks: proposal.hasLeaderAcks, onlyRaisesEpoch: proposal.onlyRaisesEpoch
            )
            partition.newIsrWithEpochs = proposal.members.map { id, memberEpoch in
                Topics.Partitions.NewIsrWithEpochs(
                    brokerId: id, brokerEpoch: id == broker ? epoch : memberEpoch)
            }
            topics[topics.count - 1].partitions.append(partition)
        }
    }
}

extension AlterPartitionResponse {
    fileprivate var answers: [PartitionKey: Replica.InSyncAnswer] {
        var answers: [PartitionKey: Replica.InSyncAnswer] = [:]
        for topic in topics {
            for partition in topic.partitions {
                let key = PartitionKey(topic: topic.topicId, partition: partition.partitionIndex)
                answers[key] =
                    switch ErrorCode(rawValue: partition.errorCode) {
                    case .none:
                        .confirmed(partition.isr, partitionEpoch: partition.partitionEpoch)
                    case .invalidUpdateVersion, .fencedLeaderEpoch, .newLeaderElected: .outdated
                    default: .rejected
                    }
            }
        }
        return answers
    }
}
