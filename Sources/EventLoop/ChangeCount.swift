internal import Synchronization

/// Counts the changes of something that a lock protects, to be read without that lock.
///
/// Who has read the same count before and after knows that nothing has changed.
package final class ChangeCount: Sendable {
    private let changes = Atomic(0)

    package init() {}

    /// The number of changes so far.
    package var value: Int { changes.load(ordering: .acquiring) }

    /// Notes changes; the caller holds the lock, if there is one.
    package func note(_ count: Int = 1) { changes.add(count, ordering: .releasing) }
}
