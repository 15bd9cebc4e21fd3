package import Encoding
package import KafkaClient
import KafkaProtocol

extension LogDirectory {
    /// The directory with some of its replicas.
    package func json(with replicas: [Replica]) -> JSON {
        .object([
            ("broker", JSON(broker)), ("directory", .string(path)),
            ("error", error == .none ? .null : .string("\(error)")),
            ("totalBytes", totalBytes.map { JSON($0) } ?? .null),
            ("usableBytes", usableBytes.map { JSON($0) } ?? .null),
            ("cordoned", .bool(isCordoned)),
            (
                "partitions",
                .array(
                    replicas.map { replica in
                        .object([
                            ("topic", .string(replica.partition.topic)),
                            ("partition", JSON(replica.partition.index)),
                            ("bytes", JSON(replica.byteCount)), ("lag", JSON(replica.lag)),
                            ("future", .bool(replica.isFuture)),
                        ])
                    })
            ),
        ])
    }
}

extension [LogDirectory] {
    /// The size of the largest copy of each partition.
    package var sizes: [PartitionName: Int64] {
        var sizes: [PartitionName: Int64] = [:]
        for replica in flatMap(\.replicas) {
            sizes[replica.partition] = Swift.max(
                sizes[replica.partition, default: 0], replica.byteCount)
        }
        return sizes
    }

    /// What the tiered partitions have in the object store.
    package var storedSizes: [PartitionName: Int64] {
        Dictionary(
            flatMap(\.replicas).compactMap { replica in
                replica.storedByteCount.map { (replica.partition, $0) }
            }, uniquingKeysWith: Swift.max)
    }
}

extension BrokerPoll {
    /// The log directories of the brokers that respond, with their replicas of `partitions`, or all replicas for nil.
    package func directories(holding partitions: [PartitionName]?) -> [LogDirectory] {
        var found: [LogDirectory] = []
        visit { found += try client.logDirectories(of: [$0], holding: partitions) }
        return found
    }
}
