package import ClusterMetadata
import Configuration
import KafkaMessages
import KafkaProtocol
import LogEngine

/// The changes that the balancer makes.
extension Draft {
    /// Refuses settings of the balancer for one broker, and in a cluster whose nodes may not know them.
    func checkBalancing(_ values: [String: String], of resource: ConfigResource)
        throws(SettingError)
    {
        for name in values.keys.sorted()
        where name.hasPrefix(BalanceConfiguration.setting)
            && values[name] != image.overrides(of: resource)[name]
        {
            guard resource == .allBrokers else {
                throw .conflict([name], "\(name) is a setting of all brokers")
            }
            try checkUpgraded(for: name)
        }
    }

    /// Begins a move, or cancels one with nil.
    ///
    /// - Returns: false if that is refused.
    package mutating func move(_ key: PartitionKey, to replicas: [Int32]?) -> Bool {
        guard let name = name(of: key) else { return false }
        return (try? make(Controller.Move(name, to: replicas), true, elections())) != nil
    }

    /// Lets the first replica lead, if it can.
    package mutating func electPreferredLeader(of key: PartitionKey) {
        guard let name = name(of: key) else { return }
        _ = hold(.preferred, elections(), ReportedLogs(), in: name)
    }

    /// Writes the balancer's moves, if they have changed.
    package mutating func note(_ moves: BalancerMoves) {
        note(moves.text, ofBalancer: BalancerMoves.name)
    }

    /// Writes one of the balancer's notes, if it has changed.
    package mutating func note(_ text: String?, ofBalancer name: String) {
        guard text != image.overrides(of: BalancerMoves.resource)[name] else { return }
        add(.config(ConfigRecord(BalancerMoves.resource, name: name, value: text)))
    }

    private func name(of key: PartitionKey) -> TopicPartition? {
        image.topics[key.topic].map {
            TopicPartition(topic: $0.name, partition: PartitionIndex(rawValue: key.partition))
        }
    }
}
