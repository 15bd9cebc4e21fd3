import EventLoop

/// What ``Replicas`` must know of a replica to keep periodic tasks away from idle ones.
///
/// Whatever may give an empty log a file calls ``begin()`` first, under the replica's lock.
struct ReplicaUsage {
    /// False as long as the replica has had neither a file nor a fault.
    private(set) var hasBegun = false
    /// Makes ``Replicas`` look at all replicas again; nil until this one is among them.
    var changes: ChangeCount?

    /// Notes that the replica may be in use from now on.
    mutating func begin() {
        guard !hasBegun else { return }
        hasBegun = true
        changes?.note()
    }

    /// Notes that the disk has refused a write, or that the log has left or entered service.
    mutating func noteFault() {
        hasBegun = true
        changes?.note()
    }
}
