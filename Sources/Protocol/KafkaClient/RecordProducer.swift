import Bytes
import KafkaMessages
package import KafkaProtocol
package import Syscalls

/// Sends records to a topic, in batches.
///
/// A record with a key goes to the partition that the topic's hash gives, by default Java's; others change the partition from batch
/// to batch. The producer is idempotent (KIP-98), unless acks is 0 or the broker gives it no producer ID.
package final class RecordProducer {
    private let client: KafkaClient
    private let topic: String
    /// The hash for records that name no partition.
    package var partitioner: KeyPartitioner
    private let compression: Compression
    private let acknowledged: Acknowledgement
    private let batchBytes: Int
    private var producer: (id: ProducerID, epoch: ProducerEpoch)?
    private var batches: [PendingBatch] = []
    /// The memory of the last batch; new memory would cost a page fault for each 4 KiB.
    private var spare: ByteBuffer = ByteBuffer()
    private var nextWithoutKey = 0
    /// How often partitions are looked for that were added meanwhile; as in Kafka's producer.
    private let refreshMs: Int64
    private var lastRefresh = Instant.now()
    /// Whether records that a rescaling has refused go to the new partitions of their keys; otherwise they fail.
    package var followsRescaling: Bool = true
    /// The first offset and the number of records stored in each partition.
    package private(set) var written: [Int32: (first: Offset?, count: Int)] = [:]

    /// Looks up the topic's partitions; the broker creates the topic if its settings allow that.
    package init(
        _ client: KafkaClient, topic: String, compression: Compression = Compression(.none),
        acknowledged: Acknowledgement = .all, batchBytes: Int = 1 << 18,
        refreshMs: Int64 = 300_000
    ) throws(ClientError) {
        self.client = client
        let found: MetadataResponse.Topics = try client.topic(topic, creating: true)
        self.topic = found.writtenName
        partitioner = found.hash
        self.compression = compression
        self.acknowledged = acknowledged
        self.batchBytes = batchBytes
        self.refreshMs = refreshMs
        producer = acknowledged == .none ? nil : try client.producerID()
        grow(to: found.partitions.count)
    }

    private func grow(to count: Int) {
        while batches.count < count {
            batches.append(PendingBatch(partition: Int32(batches.count), producer, compression))
        }
    }

    /// How many batches were sent.
    package private(set) var batchCount = 0

    /// How many partitions the topic has.
    package var partitionCount: Int { batches.count }

    /// Adds a record, which is sent once its batch is full.
    ///
    /// `number` names the record in ``ClientError/refusedRecord(_:number:subject:message:)``.
    package func send(
        key: RawSpan?, value: RawSpan?, headers: [(name: String, value: [UInt8]?)] = [],
        partition: Int32? = nil, timestamp: Timestamp, number: Int
    ) throws(ClientError) {
        let batch = try batch(for: key, partition)
        let byteCount = (key?.byteCount ?? 0) + (value?.byteCount ?? 0)
        // A large record would not fit into the batch that smaller ones have begun.
        if batch.byteCount > 0, batch.byteCount + byteCount > batchBytes { try send(batch) }
        batch.append(
            timestamp: timestamp.rawValue, key: key, value: value, headers: headers, number: number)
        if batch.byteCount >= batchBytes { try send(batch) }
    }

    /// Sends all batches that have begun; if a broker rejects one, the others are sent all the same.
    package func flush() throws(ClientError) {
        var failure: ClientError?
        for batch in batches where batch.byteCount > 0 {
            do throws(ClientError) {
                try send(batch)
            } catch {
                guard error.isAnswer else { throw error }
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
    }

    private func batch(
        for key: RawSpan?, _ partition: Int32?
    ) throws(ClientError) -> PendingBatch {
        let index =
            if let partition {
                Int(partition)
            } else if let key {
                Int(partitioner.partition(of: key, count: batches.count))
            } else {
                nextWithoutKey
            }
        guard batches.indices.contains(index) else {
            throw .refused(
                .invalidPartitions, subject: "partition \(index) of \(topic)",
                message: "the topic has \(batches.count) partitions")
        }
        return batches[index]
    }

    private func send(_ batch: PendingBatch) throws(ClientError) {
        if Int(batch.partition) == nextWithoutKey {
            nextWithoutKey = (nextWithoutKey + 1) % batches.count
        }
        let full: NumberedBatch = batch.finish(reusing: exchange(&spare, with: ByteBuffer()))
        try send(full, to: batch.partition)
        spare = full.intoBytes()
        guard Instant.now().milliseconds(since: lastRefresh) >= refreshMs else { return }
        lastRefresh = .now()
        let now: MetadataResponse.Topics = try client.topic(topic, fresh: true)
        // After a rescaling, the first refusal moves the records that wait.
        if !now.isRescaled { grow(to: now.partitions.count) }
    }

    /// Sends refused records, and all that wait, to the partitions that their keys have after a rescaling.
    private func place(_ refused: [NumberedBatch.Entry], among count: Int) throws(ClientError) {
        var records: [NumberedBatch.Entry] = refused
        for batch in batches where batch.byteCount > 0 { records += batch.finish().records }
        // These batches have used up sequence numbers.
        if producer != nil { producer = try client.producerID() }
        batches = []
        grow(to: count)
        for record in records {
            batches[Int(partitioner.partition(of: record.key ?? [], count: count))].append(record)
        }
        try flush()
    }

    /// Sends a batch, and recovers from the errors that allow it.
    ///
    /// A batch that is too large for the topic is sent in halves. If a record is invalid, the records before it are
    /// sent, and then the error is thrown.
    ///
    /// After a sequence error, the leader has lost the previous batch or forgotten the producer. It has not stored this
    /// batch either, so the batch is sent again as the first one of a new producer ID.
    private func send(_ batch: borrowing NumberedBatch, to partition: Int32) throws(ClientError) {
        let count = batch.numbers.count
        let refusal: ClientError
        do throws(ClientError) {
            let first = try client.produce(
                batch.bytes, topic: topic, partition: partition, acknowledged: acknowledged)
            batchCount += 1
            let before = written[partition]
            written[partition] = (before?.first ?? first, (before?.count ?? 0) + count)
            return
        } catch {
            refusal = error
        }
        if case .refusedRecord(.invalidRecord, _, _, _) = refusal, followsRescaling,
            let now = try? client.topic(topic, fresh: true), now.isRescaled,
            now.partitions.count > batches.count
        {
            return try place(batch.records, among: now.partitions.count)
        }
        switch refusal {
        case .refused(.outOfOrderSequenceNumber, _, _), .refused(.unknownProducerId, _, _):
            guard batch.hasPredecessor, let producer = try client.producerID() else {
                throw refusal
            }
            self.producer = producer
            for pending in batches { pending.restart(as: producer) }
            try send(batches[Int(partition)].renumbered(batch), to: partition)
        case .refused(.messageTooLarge, _, _) where count > 1:
            try send(batch.part(0..<count / 2, compression), to: partition)
            try send(batch.part(count / 2..<count, compression), to: partition)
        case .refused(.messageTooLarge, let subject, let message):
            throw .refusedRecord(
                .messageTooLarge, number: batch.numbers[0], subject: subject, message: message)
        case .refusedRecord(let code, let index, let subject, let message)
        where batch.numbers.indices.contains(index):
            if index > 0 { try send(batch.part(0..<index, compression), to: partition) }
            throw .refusedRecord(
                code, number: batch.numbers[index], subject: subject, message: message)
        default: throw refusal
        }
    }
}
