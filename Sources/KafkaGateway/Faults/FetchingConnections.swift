import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// Since when each connection is known to read each of its partitions, for `strom group wait`.
///
/// A member that has a partition may still be looking for its end. With `auto.offset.reset=latest` it would skip what a
/// test writes meanwhile, and only a fetch after its rebalance shows that it has found its place. aiokafka goes on fetching
/// while it joins, so a fetch vouches only for the time of the request before it: a ListOffsets, or another fetch.
final class FetchingConnections: Sendable {
    private struct Reader {
        let clientID: String
        var lastRequests: [TopicPartition: Instant] = [:]
        var fetches: [TopicPartition: Instant] = [:]

        mutating func note(_ partition: TopicPartition, isFetch: Bool, at now: Instant) {
            let before: Instant? = lastRequests.updateValue(now, forKey: partition)
            if isFetch { fetches[partition] = before ?? now }
        }
    }

    /// Belongs to a connection, whose partitions are forgotten with it.
    final class Ticket: Sendable {
        private let owner: FetchingConnections

        init(of owner: FetchingConnections) {
            self.owner = owner
        }

        deinit {
            let id: ObjectIdentifier = ObjectIdentifier(self)
            owner.readers.withLock { $0[id] = nil }
        }

        func note(_ partitions: [TopicPartition], isFetch: Bool, of clientID: String) {
            let (id, now): (ObjectIdentifier, Instant) = (ObjectIdentifier(self), .now())
            owner.readers.withLock { readers in
                for partition in partitions {
                    readers[id, default: Reader(clientID: clientID)].note(
                        partition, isFetch: isFetch, at: now)
                }
            }
        }
    }

    private let readers: Lock<[ObjectIdentifier: Reader]> = Lock([:])

    /// One element for each connection and each partition that it has fetched within so many milliseconds.
    func all(withinMs limitMs: Int64) -> [ControlFaultsResponse.Readers] {
        let now: Instant = .now()
        return readers.withLock { Array($0.values) }.flatMap { reader in
            reader.fetches.filter { now.milliseconds(since: $0.value) < limitMs }.keys.map {
                .init(clientId: reader.clientID, topic: $0.topic, partition: $0.partition.rawValue)
            }
        }
    }
}
