import Commands
import KafkaClient
import KafkaMessages
import KafkaProtocol
import Syscalls

/// The copy of a partition on one broker.
struct ReplicaName: Hashable, Comparable {
    let partition: PartitionName
    let broker: Int32

    init(_ partition: PartitionName, on broker: Int32) {
        self.partition = partition
        self.broker = broker
    }

    static func < (left: ReplicaName, right: ReplicaName) -> Bool {
        (left.broker, left.partition) < (right.broker, right.partition)
    }

    /// Starts its move to a data directory; a broker accepts that only when it has the replica.
    func move(to directory: String, by client: KafkaClient, advice: String) throws {
        let wait = client.wait()
        while let outcome = try client.move([partition], to: directory, on: broker).first,
            outcome.code != .none
        {
            guard [.replicaNotAvailable, .notLeaderOrFollower].contains(outcome.code) else {
                throw Failure(
                    "broker \(broker) cannot move \(partition) to \(directory): \(outcome.code)",
                    advice: "`strom cluster log-dirs` shows its data directories.")
            }
            try wait.pause(
                for: "broker \(broker) to have a replica of \(partition)", advice: advice)
        }
    }
}

/// The data directories in which brokers keep their replicas.
struct ReplicaDirectories {
    var current: [ReplicaName: String] = [:]
    /// Where replicas are being moved.
    var future: [ReplicaName: String] = [:]
    /// The directories of each broker that runs.
    var paths: [Int32: [String]] = [:]

    /// The state of a move in the words of kafka-reassign-partitions.
    func state(of replica: ReplicaName, movingTo target: String) -> String {
        let partition = replica.partition.dashed
        let broker = replica.broker
        return switch (current[replica], future[replica]) {
        case (nil, _):
            "Partition \(partition) is not found in any live log dir on broker \(broker). "
                + "There is likely an offline log directory on the broker."
        case (target, nil): "Reassignment of replica \(partition)-\(broker) completed successfully."
        case (_, target): "Reassignment of replica \(partition)-\(broker) is still in progress."
        case (let present?, nil):
            "Partition \(partition) on broker \(broker) is not being moved from log dir "
                + "\(present) to \(target)."
        case (_, let other?):
            "Partition \(partition) on broker \(broker) is being moved to log dir \(other) "
                + "instead of \(target)."
        }
    }
}

extension ReplicaDirectories {
    /// Asks those of the brokers that run.
    init(of brokers: [Int32], by client: KafkaClient) throws(ClientError) {
        self.init()
        guard !brokers.isEmpty else { return }
        let running = try client.metadata(of: []).brokers.map(\.nodeId).filter(
            Set(brokers).contains)
        for directory in try client.logDirectories(of: running) {
            paths[directory.broker, default: []].append(directory.path)
            for replica in directory.replicas {
                let name = ReplicaName(replica.partition, on: directory.broker)
                if replica.isFuture {
                    future[name] = directory.path
                } else {
                    current[name] = directory.path
                }
            }
        }
    }
}
