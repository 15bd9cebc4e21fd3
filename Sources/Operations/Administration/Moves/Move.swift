package import Encoding
package import KafkaClient
import KafkaMessages

/// A partition that is moving to other brokers.
package struct Move {
    package let name: PartitionName
    /// The old and the new replicas together.
    package let replicas: [Int32]
    package let adding: [Int32]
    package let removing: [Int32]

    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("topic", .string(name.topic)), ("partition", JSON(name.index)),
            ("replicas", .array(replicas.map { JSON($0) })),
            ("adding", .array(adding.map { JSON($0) })),
            ("removing", .array(removing.map { JSON($0) })),
        ])
    }

    /// What the move waits for, such as `orders:0 to be copied to broker 2, which is unavailable`.
    package func cause(by client: KafkaClient) -> String {
        cause(running: (try? client.metadata(of: []).brokers.map(\.nodeId)) ?? replicas)
    }

    /// What the move waits for, given the brokers that are running.
    package func cause(running: [Int32]) -> String {
        if let broker = replicas.first(where: { !running.contains($0) && !removing.contains($0) }) {
            return "\(name) to be copied to broker \(broker), which is unavailable"
        }
        if Set(replicas).subtracting(adding).isDisjoint(with: running) {
            return "\(name) to be copied, but the brokers that have it are unavailable"
        }
        let targets = adding.isEmpty ? replicas.filter { !removing.contains($0) } : adding
        return "\(name) to be copied to broker \(targets.commaSeparated)"
    }
}

extension KafkaClient {
    /// The moves in progress, by partition.
    package func moves() throws(ClientError) -> [Move] {
        try reassignments().flatMap { topic in
            topic.partitions.map { move in
                Move(
                    name: PartitionName(topic.name, move.partitionIndex), replicas: move.replicas,
                    adding: move.addingReplicas, removing: move.removingReplicas)
            }
        }.sorted { $0.name < $1.name }
    }
}

extension [Int32] {
    /// The ids of brokers as `2,3,1`.
    package var commaSeparated: String { map(String.init).joined(separator: ",") }
}
