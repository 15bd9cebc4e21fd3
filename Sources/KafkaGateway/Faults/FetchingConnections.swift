import KafkaMessages
import KafkaProtocol
import LogEngine
import Syscalls

/// From when to when each connection is known to have read each of its partitions, for `strom group wait`.
///
/// A member that has a partition may still be looking for its end. With `auto.offset.reset=latest` it would skip what a
/// test writes meanwhile, and only a fetch after its rebalance shows that it has found its place. aiokafka goes on fetching
/// while it joins, so a fetch vouches only for the time of the request before it: a ListOffsets, or another fetch.
final class FetchingConnections: Sendable {
    private struct Reader {
        let clientID: String
        var lastRequests: [TopicPartition: (time: Timestamp, isFetch: Bool)] = [:]
        /// A read begins with the first fetch, and anew with a ListOffsets that a fetch follows.
        var reads: [TopicPartition: (began: Timestamp, last: Timestamp)] = [:]

        mutating func note(_ partition: TopicPartition, isFetch: Bool, at now: Timestamp) {
            let before: (time: Timestamp, isFetch: Bool) =
                lastRequests.updateValue((now, isFetch), forKey: partition) ?? (now, false)
            guard isFetch else { return }
            let began: Timestamp? = before.isFetch ? reads[partition]?.began : nil
            reads[partition] = (began ?? before.time, before.time)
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
            let (id, now): (ObjectIdentifier, Timestamp) = (ObjectIdentifier(self), .now())
            owner.readers.withLock { readers in
                for partition in partitions {
                    readers[id, default: Reader(clientID: clientID)].note(
                        partition, isFetch: isFetch, at: now)
                }
            }
        }
    }

    private let readers: Lock<[ObjectIdentifier: Reader]> = Lock([:])

    /// One element for each connection and each partition that it has fetched.
    var all: [ControlFaultsResponse.Readers] {
        readers.withLock { Array($0.values) }.flatMap { reader in
            reader.reads.map { name, read in
                .init(
                    clientId: reader.clientID, topic: name.topic,
                    partition: name.partition.rawValue, beganMs: read.began.rawValue,
                    readMs: read.last.rawValue)
            }
        }
    }
}
