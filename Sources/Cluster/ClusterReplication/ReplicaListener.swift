/// Takes the place of a loop's mailbox in the watches of replicas, for a service that has no event loop.
///
/// A replica holds at most one watch for each listener. So a service has one listener for all its waits, and a wait that
/// ends early leaves nothing to cancel.
package final class ReplicaListener: Hashable, Sendable {
    let call: @Sendable (Replica) -> Void

    /// `call` runs on the thread that has changed the replica, so it must not wait or use the replica's state.
    package init(_ call: @escaping @Sendable (Replica) -> Void) { self.call = call }

    package static func == (left: ReplicaListener, right: ReplicaListener) -> Bool {
        left === right
    }

    package func hash(into hasher: inout Hasher) { hasher.combine(ObjectIdentifier(self)) }
}

extension Replica {
    /// Arranges one call of the listener when a reader may see more or something else, on a leader or on a follower.
    ///
    /// The caller looks at the replica after this call, so that it misses no change.
    package func watch(tell listener: ReplicaListener) {
        state.withUncountedLock { $0.watchers.insert(LoopWatch(listener)) }
    }
}
