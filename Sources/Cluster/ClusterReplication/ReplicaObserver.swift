/// Learns that a replica has advanced.
///
/// The replica refers to it weakly, and calls it after it has released its lock.
package protocol ReplicaObserver: AnyObject, Sendable {
    /// A sync has ended: more of the log may be committed now.
    func replicaAdvanced(_ replica: Replica)
}
