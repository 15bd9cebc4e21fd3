package import ClusterReplication
package import KafkaProtocol

/// The service that knows which keys have a row in a partition to which their hash does not send them.
package protocol MisplacedRowFinder: Service {
    /// Says for each of these misplaced keys, given by `hashValue`, whether a tombstone would delete a row of the replica.
    ///
    /// It does not wait, and returns nil until it has read the replica's log.
    func haveRows(
        _ keys: [Int], in replica: Replica, _ keyFilter: PartitionKeyFilter, on broker: BrokerCore
    ) -> [Bool]?
}

extension BrokerCore {
    /// Nil if this broker does not run that service; it searches and casts, like ``service(_:)``.
    package var misplacedRows: (any MisplacedRowFinder)? {
        services.lazy.compactMap { $0 as? any MisplacedRowFinder }.first
    }
}
