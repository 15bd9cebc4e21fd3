package import KafkaClient
import KafkaProtocol

extension KafkaClient {
    /// The open transactions that no coordinator knows (KIP-664).
    package func withoutCoordinator(_ open: [ActiveProducer]) throws
        -> [ActiveProducer]
    {
        guard !open.isEmpty else { return [] }
        var filter = TransactionFilter()
        filter.producerIDs = Set(open.map(\.id)).sorted { $0.rawValue < $1.rawValue }
        var coordinated: Set<ActiveProducer.ProducerPartition> = []
        let listings: [TransactionListing] = try transactions(filter)
        for listed in listings {
            guard let transaction = try description(of: listed.id) else { continue }
            for topic in transaction.partitions {
                for partition in topic.partitions {
                    coordinated.insert(
                        .init(id: transaction.producerID, topic: topic.topic, partition: partition))
                }
            }
        }
        let unknown = open.filter { !coordinated.contains($0.producerPartition) }
        guard !unknown.isEmpty else { return [] }
        try requireCoordinators(or: "hanging transactions cannot be found")
        if !Set(unknown.map(\.id)).isSubset(of: listings.map(\.producerID)) {
            try requireDescribe(
                ofTransactions: "the transactional IDs that may own the open transactions")
        }
        return unknown
    }

    /// Nil if the ID has expired meanwhile.
    private func description(of id: String) throws(ClientError) -> TransactionDescription? {
        do {
            return try describeTransaction(id)
        } catch ClientError.noSuchTransaction {
            return nil
        }
    }
}

extension ActiveProducer {
    /// A producer in a partition.
    fileprivate struct ProducerPartition: Hashable {
        let id: ProducerID
        let topic: String
        let partition: Int32
    }

    fileprivate var producerPartition: ProducerPartition {
        ProducerPartition(id: id, topic: topic, partition: partition)
    }
}
