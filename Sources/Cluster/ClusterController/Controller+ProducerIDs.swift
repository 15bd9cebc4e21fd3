package import ClusterMetadata
package import Configuration
import KafkaMessages
package import Syscalls

extension Controller {
    /// Allocates a block of ``producerIDBlockSize`` producer ids to a broker, and returns the first.
    ///
    /// The broker may hand them out only once its metadata image has reached the decision's offset.
    package func allocateProducerIDs(
        for broker: Int32, epoch: Int64, now: Timestamp
    ) throws(ClusterError) -> Decision<Int64> {
        let decision = try decide(now: now) { draft -> (first: Int64, error: ClusterError?) in
            if let error = draft.checkEpoch(of: broker, epoch) { return (0, error) }
            let first = max(
                draft.image.nextProducerID, draft.image.firstProducerID(draft.configuration))
            return (draft.takeProducerIDs(from: first, for: broker, epoch: epoch), nil)
        }
        if let error = decision.value.error { throw error }
        return Decision(value: decision.value.first, offset: decision.offset)
    }

    /// How many producer ids a broker is given at a time, as Kafka does.
    package static let producerIDBlockSize: Int64 = 1000
}

extension Draft {
    /// Skips all producer ids that a lost or diverged history of the metadata may have assigned.
    mutating func skipProducerIDs(for broker: Int32, epoch: Int64, now: Timestamp) {
        _ = takeProducerIDs(from: image.unusedProducerID(now: now), for: broker, epoch: epoch)
    }

    fileprivate mutating func takeProducerIDs(
        from first: Int64, for broker: Int32, epoch: Int64
    ) -> Int64 {
        let record: ProducerIdsRecord = .init(
            brokerId: broker, brokerEpoch: epoch,
            nextProducerId: first + Controller.producerIDBlockSize)
        add(.producerIDs(record))
        return first
    }
}

extension MetadataImage {
    /// A producer id above all that can have been given since the metadata was as in this image.
    ///
    /// The clock provides that number: no cluster gives a thousand ids in each millisecond. A cluster whose ids
    /// are ahead of the clock skips a hundred million.
    package func unusedProducerID(now: Timestamp) -> Int64 {
        max(nextProducerID + 100_000_000, now.rawValue * 1000)
    }

    /// The smallest id that new producers get.
    package func firstProducerID(_ configuration: BrokerConfiguration) -> Int64 {
        overrides(of: .allBrokers)[TransactionConfiguration.firstProducerID].flatMap { Int64($0) }
            ?? configuration.transactions.firstProducerID
    }
}
