import Bytes

/// The moves that the balancer has begun, and their rate.
///
/// They are stored as one config value, written in the batch that begins a move. So the next controller can tell them
/// from an operator's moves, and followers throttle them without any of Kafka's settings. An entry has no effect once
/// its move is complete, or the partition is reassigned elsewhere.
package struct BalancerMoves: Sendable, Equatable {
    /// The config resource under which the moves are stored.
    ///
    /// No topic can have this name, and a change of it makes no broker look at all its replicas.
    package static let resource: ConfigResource = .topic("strom:balance")
    package static let name: String = "moves"

    package var bytesPerSecond: Int64
    package var targets: [PartitionKey: [Int32]] = [:]

    /// Reads `RATE TOPIC-ID:PARTITION:BROKER,BROKER ...`.
    package init(in image: MetadataImage) {
        let words = image.overrides(of: Self.resource)[Self.name]?.split(separator: " ") ?? []
        bytesPerSecond = words.first.flatMap { Int64($0) } ?? .max
        for word in words.dropFirst() {
            let parts = word.split(separator: ":")
            guard parts.count == 3, let topic = Uuid(String(parts[0])), let index = Int32(parts[1])
            else { continue }
            targets[PartitionKey(topic: topic, partition: index)] =
                parts[2].split(separator: ",").compactMap { Int32($0) }
        }
    }

    /// The config value to store; nil if there are no moves.
    package var text: String? {
        guard !targets.isEmpty else { return nil }
        let entries = targets.sorted { $0.key < $1.key }.map { move in
            let brokers = move.value.map { "\($0)" }.joined(separator: ",")
            return "\(move.key.topic):\(move.key.partition):\(brokers)"
        }
        return "\(bytesPerSecond) " + entries.joined(separator: " ")
    }

    /// Whether a partition is on the way to where the balancer has sent it.
    package func isRunning(_ key: PartitionKey, _ partition: PartitionImage) -> Bool {
        !partition.removing.isEmpty && targets[key] == partition.staying
    }
}

extension PartitionImage {
    /// The replicas that it has when its move is done.
    package var staying: [Int32] {
        removing.isEmpty ? replicas : replicas.filter { !removing.contains($0) }
    }
}

extension TopicTable {
    /// The partition of a key.
    package subscript(partition key: PartitionKey) -> PartitionImage? {
        self[key.topic]?.anyPartition(key.partition)
    }
}
