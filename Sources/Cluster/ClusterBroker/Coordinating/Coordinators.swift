import ClusterCoordination
import ClusterGroups
import ClusterMetadata
import ClusterReplication
import ClusterShares
import ClusterTransactions
import Configuration
import KafkaProtocol
import Syscalls
import Telemetry

/// The coordinators of a broker; replication and the scheduler know them only through this list.
///
/// What one does periodically is a part of the broker, such as ``GroupDriver``. Its first task is
/// ``PeriodicTask/init(loading:_:)``.
final class Coordinators: Sendable {
    let groups: GroupCoordinator
    let transactions: TransactionCoordinator
    let shares: ShareCoordinator
    private let all: [any Coordinator]

    init(_ configuration: BrokerConfiguration, memory: MemoryLedger, log: Log) throws(Errno) {
        groups = GroupCoordinator(
            settings: GroupConfiguration(configuration), memory: memory, log: log.part("groups"))
        transactions = try TransactionCoordinator(
            settings: TransactionSettings(configuration), memory: memory)
        shares = ShareCoordinator(settings: configuration.shares, memory: memory)
        all = [groups, transactions, shares]
    }

    /// Brings all of them to a new image, in which `removedTopics` are gone.
    func follow(
        _ image: MetadataImage, on node: Int32, _ replicas: Replicas, removedTopics: Set<String>,
        wallTime: Timestamp
    ) {
        for each in all { each.follow(image, on: node, replicas) }
        for each in all { each.forget(topics: removedTopics, in: image, wallTime: wallTime) }
    }

    /// Ends the service of a replica's partition in an epoch, if one of them has it.
    func close(partitionOf replica: Replica, in epoch: LeaderEpoch) {
        for each in all { each.close(partitionOf: replica, in: epoch) }
    }

    /// Whether one of them has something to load that was not tried yet.
    var mustLoad: Bool { all.contains { $0.mustLoad } }

    /// The earliest of their deadlines.
    var nextDeadline: Instant { all.reduce(.distantFuture) { min($0, $1.nextDeadline) } }
}

extension PeriodicTask {
    /// Creates a task that, in every round, loads the partitions for which the coordinator has become responsible.
    init(loading coordinator: any Coordinator, _ brokerLog: BrokerLog) {
        self.init { round in
            for result in coordinator.load(now: round.now) { brokerLog.tell(result) }
        }
    }
}
