package import ClusterCoordination
package import ClusterMetadata
import ClusterReplication
import ClusterTransactions
import Configuration
package import EventLoop
import Syscalls

/// Calls back when records of this broker are committed, for those who have no event loop.
///
/// The calls run on the thread that drives the markers of transactions, which waits for commits anyway.
package final class CommitWaits: Sendable {
    private struct Wait {
        let goal: CommitGoal?
        let deadline: Instant
        let then: @Sendable (Bool) -> Void
    }

    private let core: BrokerCore
    private let waits: Lock<[Wait]> = Lock([])

    init(_ core: BrokerCore) {
        self.core = core
    }

    /// Calls `then` once, with no lock held; it must not wait.
    ///
    /// It gets false if the epoch or `share.coordinator.write.timeout.ms` is over first. Without a goal it gets true.
    package func after(_ goal: CommitGoal?, then: @escaping @Sendable (Bool) -> Void) {
        let deadline = core.clock().advanced(
            byMilliseconds: core.configuration.shares.writeTimeoutMs)
        waits.withLock { $0.append(Wait(goal: goal, deadline: deadline, then: then)) }
        if goal?.watch(tell: core.transactions.driver) != true { wake() }
    }

    /// Ends the waits that are over; the driver calls it after it has emptied its mailbox.
    func drive() {
        var open = waits.withLock { exchange(&$0, with: []) }
        guard !open.isEmpty else { return }
        let now = core.clock()
        open = open.filter { wait in
            if now < wait.deadline, wait.goal?.watch(tell: core.transactions.driver) == true {
                return true
            }
            // After a pause of this process, old fetches can commit records of an epoch that has long been over.
            wait.then(wait.goal.map { now < wait.deadline && $0.isReached } ?? true)
            return false
        }
        if !open.isEmpty { waits.withLock { $0.insert(contentsOf: open, at: 0) } }
    }

    var tasks: [PeriodicTask] {
        [PeriodicTask { [self] _ in if waits.withLock({ !$0.isEmpty }) { wake() } }]
    }

    private func wake() { core.transactions.driver.post(.advanced(ObjectIdentifier(self))) }
}

extension CommitGoal {
    /// Subscribes to the next advance, unless the goal is reached or never will be.
    ///
    /// - Returns: whether there is something to wait for.
    package func watch(tell mailbox: Mailbox<LoopEvent>) -> Bool {
        replica.watch(before: offset, tell: mailbox) && replica.leaderEpoch == epoch
    }
}
