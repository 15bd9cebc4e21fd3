import Bytes

/// A partition, as requests between brokers name it.
struct PartitionKey: Hashable, Sendable {
    let topic: Uuid
    let partition: Int32

    init(topic: Uuid, partition: Int32) {
        self.topic = topic
        self.partition = partition
    }
}

extension PartitionKey: Comparable {
    static func < (left: PartitionKey, right: PartitionKey) -> Bool {
        left.topic == right.topic ? left.partition < right.partition : left.topic < right.topic
    }
}
