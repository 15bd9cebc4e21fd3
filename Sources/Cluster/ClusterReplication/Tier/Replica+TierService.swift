package import Configuration
package import KafkaProtocol
package import LogEngine
import Syscalls

/// What the service that fills the object store keeps for a replica; the replica's lock guards it.
package protocol TierObserver: AnyObject {
    /// Tells what the metadata log says now, in the moment in which the replica takes it over.
    func follow(_ pointer: TierPointer?, in epoch: LeaderEpoch)
}

/// What that service sees of a replica, and may change, while it has the replica's lock.
package struct TierView {
    package let isOnline: Bool
    package let isLeading: Bool
    package let leaderEpoch: LeaderEpoch
    package let configuration: TopicConfiguration
    /// Nil where it failed to open.
    package let log: PartitionLog?
    package let startOffset: Offset
    /// The records before it are stable, and may be copied.
    package let copyLimit: Offset
    /// The topic's table lacks the records from here on.
    package let heldStart: Offset
    /// The broker's index of keys lacks them from here on.
    package let heldTombstones: Offset
    package let pointer: TierPointer?
    /// The segments up to this offset were found in the store, so retention may delete their local copies.
    package var confirmedEnd: Offset
    /// The first error of a reader who came to a batch that cannot be read.
    package var unreadable: LogError?
}

/// How a service connects a replica to an object store.
extension Replica {
    /// Gives the replica its remote log, unless it knows of the object store already.
    package func attachTier(_ make: @Sendable () -> (any RemoteLog, any TierObserver)) {
        state.withLock { state in
            guard state.tier == nil else { return }
            let (log, observer) = make()
            state.tier = ReplicaTier(log, observer, deletedBefore: state.recordedStart)
        }
    }

    /// Runs `body` under the lock, so it must not wait; nil if no such observer was attached.
    package func withTier<Observer: TierObserver, Result: Sendable>(
        _ body: @Sendable (Observer, inout TierView) -> Result?
    ) -> Result? {
        state.withLock { state in
            guard let tier = state.tier, let observer = tier.observer as? Observer else {
                return nil
            }
            var view = TierView(
                isOnline: state.isOnline && (state.knowsPartition || state.tiersReplay),
                isLeading: state.isLeading || state.tiersReplay,
                leaderEpoch: state.leaderEpoch, configuration: state.configuration, log: state.log,
                startOffset: state.startOffset, copyLimit: state.copyLimit,
                heldStart: state.heldStart, heldTombstones: state.heldTombstones,
                pointer: tier.pointer,
                confirmedEnd: tier.confirmedEnd,
                unreadable: state.unreadable)
            let result = body(observer, &view)
            tier.confirmedEnd = view.confirmedEnd
            state.unreadable = view.unreadable
            return result
        }
    }

    /// The epoch of the partition that this broker knows.
    package var partitionEpoch: Int32 { state.withLock { $0.inSync.partitionEpoch } }
}
