import ClusterController
package import ClusterMetadata
import ClusterPeers
import ClusterRaft
import ClusterReplication
import KafkaMessages
import KafkaProtocol
import Syscalls
import Telemetry

/// Gets the answers that ``LeadershipDoubt`` needs, and acts on them.
///
/// The question is a Metadata request, which older releases and Apache Kafka answer too. A broker that has only lost its
/// controller cannot be replaced without being fenced. So it names no topic until an answer omits it, and an outage of
/// the quorum costs the same with any number of partitions.
extension BrokerCore {
    /// A question is given up after this time, so that a new connection notices the end of a cut.
    private static let questionTimeoutMs: Int64 = 4000
    /// The first version of Metadata that has the ids of topics.
    private static let questionVersion: Int16 = 10

    /// The first task runs in every round, so that a broker without requests does not take silence for a pause.
    var doubtTasks: [PeriodicTask] {
        [
            PeriodicTask { [self] round in
                _ = doubt.stance(at: round.now)
                doubt.noteCuts(at: round.now) { hearsController(at: round.now) }
                if let start = doubt.holdsSince { reviewHold(since: start, at: round.now) }
            },
            PeriodicTask(everyMs: LeadershipDoubt.askingMs) { [self] round in
                doubt.forgetSuccessors(knownTo: image)
                guard hasJoined, doubt.mustAsk(at: round.now) else { return }
                let topics: [String] = doubt.holdsSince == nil ? [] : sharedTopics
                for id in image.brokers.keys.sorted() where id != nodeID { ask(id, about: topics) }
            },
        ]
    }

    // MARK: The end of a hold

    private func reviewHold(since start: Instant, at now: Instant) {
        guard !doubt.mayEndHold(since: start, at: now, of: { sharedLeaderships(in: image) }) else {
            return endHold(since: start)
        }
        guard doubt.isConfirmed(since: start) else {
            return member.change { lifecycle, now in lifecycle.hurry(at: now) }
        }
        // The controller may have fenced and unfenced this broker, which only the image tells.
        catchUpMetadata { [weak self] isCurrent in
            if isCurrent { self?.endHold(since: start) }
        }
    }

    private func endHold(since start: Instant) {
        doubt.endHold(since: start, at: clock())
        // Nothing watches this, but each loop begins a turn.
        publisher.post(.advanced(ObjectIdentifier(doubt)))
    }

    // MARK: Questions

    /// The partitions that this broker leads and another could take over, each with its other replicas.
    private func sharedLeaderships(in image: MetadataImage) -> [(
        key: PartitionKey, others: [Int32]
    )] {
        image.topics.all.flatMap { topic in
            topic.allPartitions.enumerated().filter { canBeSucceeded(in: $1) }.map { index, led in
                (
                    PartitionKey(topic: topic.id, partition: Int32(index)),
                    led.replicas.filter { $0 != nodeID }
                )
            }
        }
    }

    /// The topics of ``sharedLeaderships(in:)``.
    private var sharedTopics: [String] {
        image.topics.all.filter { $0.allPartitions.contains(where: canBeSucceeded) }.map(\.name)
            .sorted()
    }

    /// The only replica of a partition keeps all that it acknowledges, also while its broker is fenced.
    private func canBeSucceeded(in partition: PartitionImage) -> Bool {
        partition.leader == nodeID && (partition.replicas.count > 1 || partition.diskless != nil)
    }

    private func ask(_ id: Int32, about topics: [String]) {
        let askedAt: Instant = clock()
        let request: MetadataRequest = .init(
            topics: topics.map { .init(name: $0) }, allowAutoTopicCreation: false)
        askBroker(
            id, request, over: .leaders, timeoutMs: Self.questionTimeoutMs,
            minimumVersion: Self.questionVersion
        ) { [weak self] result in
            guard let self, let response = try? result.get() else { return }
            yield(toLeadersIn: response, toldBy: id)
            if response.brokers.contains(where: { $0.nodeId == nodeID }) {
                doubt.note(listingBy: id, askedAt: askedAt)
            } else if topics.isEmpty, case let shared = sharedTopics, !shared.isEmpty {
                ask(id, about: shared)
            }
        }
    }

    /// Ends the leaderships for which an answer has a newer epoch.
    private func yield(toLeadersIn response: MetadataResponse, toldBy peer: Int32) {
        let image: MetadataImage = image
        var endedCount: Int = 0
        for topic in response.topics {
            for told in topic.partitions {
                let epoch: LeaderEpoch = LeaderEpoch(rawValue: told.leaderEpoch)
                guard let own = image.topics[topic.topicId]?.anyPartition(told.partitionIndex),
                    canBeSucceeded(in: own), epoch > own.leaderEpoch
                else { continue }
                // The first refusal names the successor already.
                doubt.note(
                    (told.leaderId, epoch),
                    of: PartitionKey(topic: topic.topicId, partition: told.partitionIndex))
                guard let replica = replica(of: topic.topicId, told.partitionIndex),
                    replica.endLeadership(in: own.leaderEpoch)
                else { continue }
                coordinators.close(partitionOf: replica, in: own.leaderEpoch)
                endedCount += 1
            }
        }
        guard endedCount > 0 else { return }
        brokerLog.log.warning(
            "another broker knows of newer leaders; this one sends its clients to them",
            ["broker": "\(peer)", "partitions": "\(endedCount)"])
    }

    // MARK: Answers that must be current

    /// Whether another broker may lead a partition in this one's place, and acknowledge writes that this one never gets.
    package func mayBeSucceeded(in partition: Int32, of topic: TopicImage) -> Bool {
        guard let members = topic.partition(partition)?.isr else { return false }
        guard doubt.successors[PartitionKey(topic: topic.id, partition: partition)] == nil else {
            return true
        }
        let now: Instant = clock()
        // The floor of a partition with several replicas is two at least.
        let canBeWithdrawn: Bool = members.count > 2 && holdsOutBrokers
        return members.contains { member in
            guard member != nodeID else { return false }
            return doubt.mayBeSucceeded(by: member, at: now)
                || canBeWithdrawn && silence.lastFetch(with: member) != nil
                    && doubt.mayBeWithdrawn(for: member, at: now) { hearsController(at: now) }
        }
    }

    private func hearsController(at now: Instant) -> Bool {
        guard !controller.isActive else { return !mayBeDeposed }
        return quorum.leaderID.flatMap(silence.lastFetch).map {
            now.milliseconds(since: $0) <= LeadershipDoubt.withdrawalMs
        } == true
    }
}
