import KafkaMessages
import Syscalls

/// The partitions of each consumer's latest fetch, for `strom group wait`.
///
/// A member that has a partition may still be looking for its end. With `auto.offset.reset=latest` it would skip what a
/// test writes meanwhile, and only its first fetch shows that it has found its place.
final class FetchingConnections: Sendable {
    typealias Reader = ControlFaultsResponse.Readers

    /// Belongs to a connection, whose partitions are forgotten with it.
    final class Ticket: Sendable {
        fileprivate let owner: FetchingConnections

        init(of owner: FetchingConnections) {
            self.owner = owner
        }

        deinit { owner.set(nil, for: ObjectIdentifier(self)) }

        func note(_ readers: [Reader]) { owner.set(readers, for: ObjectIdentifier(self)) }
    }

    private let partitions: Lock<[ObjectIdentifier: [Reader]]> = Lock([:])

    /// One element for each connection and partition.
    var all: [Reader] { partitions.withLock { $0.values.flatMap(\.self) } }

    private func set(_ readers: [Reader]?, for ticket: ObjectIdentifier) {
        partitions.withLock { $0[ticket] = readers }
    }
}
