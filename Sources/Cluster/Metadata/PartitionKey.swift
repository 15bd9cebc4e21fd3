package import Bytes

/// A partition, as requests between brokers name it.
package struct PartitionKey: Hashable, Sendable {
    package let topic: Uuid
    package let partition: Int32

    package init(topic: Uuid, partition: Int32) {
        self.topic = topic
        self.partition = partition
    }
}

extension PartitionKey: Comparable {
    package static func < (left: PartitionKey, right: PartitionKey) -> Bool {
        left.topic == right.topic ? left.partition < right.partition : left.topic < right.topic
    }
}
