import ClusterBroker
import ClusterMetadata
import ClusterPeers
import KafkaMessages
import KafkaProtocol
import Syscalls

/// Lets compaction in the tier wait for the indexes of followers.
///
/// Only the leader compacts there. So a follower whose index is behind tells it every few seconds how far the index has
/// come. A hold ends unless it is renewed, so a follower that has died stops nothing. A lost message costs at most a
/// rebuild.
final class FollowerHolds: Sendable {
    private struct Hold {
        let offset: Offset
        let end: Instant
    }

    /// The holds on the partitions that this broker leads.
    private let holds: Lock<[PartitionKey: [Hold]]> = Lock([:])
    /// When this broker renews its own holds.
    private let renewals: Lock<[PartitionKey: Instant]> = Lock([:])

    private static let renewalMs: Int64 = 2000
    /// A hold outlasts several lost renewals, and a slow read from the tier.
    private static let holdMs: Int64 = 20_000

    /// Asks the leader not to compact from an offset on, unless it was asked a moment ago.
    func renew(_ key: PartitionKey, from offset: Offset, on broker: BrokerCore) {
        guard let topic = broker.image.topics[key.topic],
            let partition = topic.anyPartition(key.partition),
            partition.hasLeader, partition.leader != broker.nodeID
        else { return }
        let now: Instant = broker.clock()
        let isDue: Bool = renewals.withLock { renewals in
            guard renewals[key] ?? now <= now else { return false }
            renewals = renewals.filter { $0.value > now }
            renewals[key] = now.advanced(byMilliseconds: Self.renewalMs)
            return true
        }
        guard isDue else { return }
        let request: LookUpKeysRequest = .init(
            topic: topic.name, partitions: [key.partition], followerOffset: offset.rawValue)
        broker.askBroker(partition.leader, request, over: .decisions, timeoutMs: Self.holdMs) { _ in
        }
    }

    /// Takes the request of a follower.
    func note(_ request: LookUpKeysRequest, on broker: BrokerCore) {
        guard let topic = broker.image.topics[request.topic],
            let partition = request.partitions.first,
            topic.anyPartition(partition) != nil
        else { return }
        let now: Instant = broker.clock()
        let hold: Hold = Hold(
            offset: Offset(rawValue: request.followerOffset),
            end: now.advanced(byMilliseconds: Self.holdMs))
        holds.withLock { holds in
            holds = holds.filter { $0.value.contains { $0.end > now } }
            let key: PartitionKey = PartitionKey(topic: topic.id, partition: partition)
            holds[key] = (holds[key] ?? []).filter { $0.end > now } + [hold]
        }
    }

    /// Returns the first offset that the index of a follower may lack.
    func first(of key: PartitionKey, now: Instant) -> Offset? {
        holds.withLock { $0[key] }?.filter { $0.end > now }.map(\.offset).min()
    }
}
