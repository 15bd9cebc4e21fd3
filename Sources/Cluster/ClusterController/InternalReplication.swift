/// How many replicas the brokers' own topics have while a cluster grows.
///
/// A broker that joins must not make the cluster weaker. With two replicas and `min.insync.replicas=2`, the stop of
/// either broker would end all transactions, or all commits of offsets. So a topic waits for the third broker
/// then, as the quorum does.
package struct InternalReplication: Equatable {
    /// What `offsets.topic.replication.factor` or `transaction.state.log.replication.factor` asks for.
    package let wanted: Int
    /// The topic's `min.insync.replicas`.
    package let minInSync: Int

    package init(wanted: Int, minInSync: Int) {
        self.wanted = wanted
        self.minInSync = minInSync
    }

    /// Returns the replication factor for this many brokers.
    ///
    /// Returns nil if there are fewer brokers than wanted and every write would need all of them.
    package func factor(brokers: Int) -> Int? {
        if brokers >= wanted { return wanted }
        return brokers > minInSync ? brokers : nil
    }
}
