internal import Synchronization

/// A number that any thread changes without a lock.
///
/// A thread that reads a sum also sees what other threads had done before they added to it, so a count of zero can mean
/// that their work is finished. x86 orders memory in this way at no cost, and Arm only if it is asked to.
package final class Tally: Sendable {
    private let count = Atomic(0)

    package init() {}

    /// The sum so far.
    package var value: Int { count.load(ordering: .acquiring) }

    /// Adds to the sum; a negative number takes away.
    package func add(_ change: Int) { count.add(change, ordering: .releasing) }

    /// Returns the sum, and begins again at zero.
    package func take() -> Int { count.exchange(0, ordering: .acquiringAndReleasing) }
}
