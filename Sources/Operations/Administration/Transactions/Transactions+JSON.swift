package import Encoding
package import KafkaClient
import KafkaProtocol

extension TransactionListing {
    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("transactionalId", .string(id)),
            ("producer", JSON(producerID.rawValue)), ("state", .string(state)),
            ("prepared", .bool(preparedTimeMs != nil)), ("coordinator", JSON(coordinator)),
        ])
    }
}

extension TransactionDescription {
    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("transactionalId", .string(id)), ("state", .string(state)),
            ("prepared", .bool(preparedTimeMs != nil)),
            ("producer", JSON(producerID.rawValue)),
            ("producerEpoch", JSON(producerEpoch.rawValue)), ("timeoutMs", JSON(timeoutMs)),
            ("startTimeMs", startTimeMs.map { JSON($0) } ?? .null),
            ("preparedTimeMs", preparedTimeMs.map { JSON($0) } ?? .null),
            ("coordinator", JSON(coordinator)),
            (
                "topics",
                .array(
                    partitions.map { topic in
                        .object([
                            ("topic", .string(topic.topic)),
                            ("partitions", .array(topic.partitions.map { JSON($0) })),
                        ])
                    })
            ),
        ])
    }
}

extension ActiveProducer {
    /// As commands and the HTTP API show it.
    package var json: JSON {
        .object([
            ("topic", .string(topic)), ("partition", JSON(partition)),
            ("producer", JSON(id.rawValue)), ("producerEpoch", JSON(epoch)),
            ("lastSequence", JSON(lastSequence)), ("lastTimestampMs", JSON(lastTimestampMs)),
            ("coordinatorEpoch", JSON(coordinatorEpoch)),
            ("openSince", transactionStart.map { JSON($0.rawValue) } ?? .null),
        ])
    }
}
