/// Records that a follower has to remove, on a thread that may wait for the disk.
package struct Truncation: Sendable {
    package let replica: Replica
    package let divergence: Replica.Divergence
    /// Where the log ended then.
    package let position: Replica.FetchPosition
    /// Runs unless the disk refuses.
    package let done: @Sendable () -> Void
}
