public import Bytes

/// A partition, as requests between brokers name it.
@usableFromInline package struct PartitionKey: Hashable, Sendable {
    @usableFromInline package let topic: Uuid
    @usableFromInline package let partition: Int32

    @inlinable package init(topic: Uuid, partition: Int32) {
        self.topic = topic
        self.partition = partition
    }
}

extension PartitionKey: Comparable {
    @inlinable package static func < (left: PartitionKey, right: PartitionKey) -> Bool {
        left.topic == right.topic ? left.partition < right.partition : left.topic < right.topic
    }
}
