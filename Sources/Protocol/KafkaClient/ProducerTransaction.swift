import Bytes
import KafkaMessages
package import KafkaProtocol

/// One transaction on one topic, under an id that nobody else uses.
package struct ProducerTransaction {
    package let id: String
    package let producerID: Int64
    package let epoch: Int16
    /// The next sequence number of each partition that has records.
    package private(set) var sequences: [Int32: Int32] = [:]

    /// Begins a transaction with a random id.
    ///
    /// If it is abandoned, it holds up the readers of committed records for `timeoutMs`, which is five minutes by default.
    package init(prefix: String, timeoutMs: Int32? = nil, by client: KafkaClient) throws {
        var generator = SystemRandomNumberGenerator()
        let id: String = prefix + Uuid.random(using: &generator).description
        let request: InitProducerIdRequest = .init(
            transactionalId: id, transactionTimeoutMs: timeoutMs ?? 300_000)
        let response = try Self.ask(request, about: id, client) { $0.errorCode }
        self.init(id: id, producerID: response.producerId, epoch: response.producerEpoch)
    }

    /// Goes on with a transaction that has begun.
    package init(id: String, producerID: Int64, epoch: Int16) {
        self.id = id
        self.producerID = producerID
        self.epoch = epoch
    }

    /// Tells the coordinator of partitions before they get records.
    package func add(_ partitions: Set<Int32>, of topic: String, by client: KafkaClient) throws {
        let added: AddPartitionsToTxnRequest.V3AndBelowTopics = .init(
            name: topic, partitions: partitions.sorted())
        let request: AddPartitionsToTxnRequest = .init(
            v3AndBelowTransactionalId: id, v3AndBelowProducerId: producerID,
            v3AndBelowProducerEpoch: epoch, v3AndBelowTopics: [added])
        _ = try Self.ask(request, about: id, client) {
            $0.resultsByTopicV3AndBelow.flatMap(\.resultsByPartition).map(\.partitionErrorCode)
                .first { $0 != 0 } ?? 0
        }
    }

    /// Makes a batch the next one of a partition.
    package func stamp(_ header: inout RecordBatchHeader, for partition: Int32) {
        header.attributes.isTransactional = true
        header.producerID = ProducerID(rawValue: producerID)
        header.producerEpoch = ProducerEpoch(rawValue: epoch)
        header.baseSequence = sequences[partition] ?? 0
    }

    /// Counts the records that a partition has taken.
    package mutating func count(_ written: Int, in partition: Int32) {
        sequences[partition, default: 0] &+= Int32(written)
    }

    /// Commits it; it must have a partition.
    package func commit(by client: KafkaClient) throws {
        let request: EndTxnRequest = .init(
            transactionalId: id, producerId: producerID, producerEpoch: epoch, committed: true)
        _ = try Self.ask(request, about: id, client) { $0.errorCode }
    }

    /// Asks the coordinator in version 3, the last one in which clients add partitions themselves (KIP-890).
    private static func ask<Request: RequestMessage>(
        _ request: Request, about id: String, _ client: KafkaClient,
        code: (Request.Response) -> Int16
    ) throws -> Request.Response {
        try client.ask(request, ofCoordinatorOf: id, atMost: 3, code: code)
    }
}
