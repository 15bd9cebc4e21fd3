/// Records that a follower has to remove, on a thread that may wait for the disk.
package struct Truncation: Sendable {
    package let replica: Replica
    package let divergence: Replica.Divergence
    /// The follower's fetch position when the divergence was found.
    package let position: Replica.FetchPosition
    /// Called afterwards, unless the truncation fails with a disk error.
    package let done: @Sendable () -> Void
}
