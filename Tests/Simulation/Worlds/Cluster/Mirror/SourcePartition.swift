internal import Bytes
internal import KafkaProtocol
internal import SimulationCore

/// A partition of the cluster that is copied, with idempotent and transactional producers.
struct SourcePartition {
    private struct Producer {
        let isTransactional: Bool
        var epoch: Int16
        var sequence: Int32 = 0
        /// The records of its open transaction.
        var open: [String: Offset] = [:]
    }

    private(set) var batches: [(offset: Offset, producer: ProducerID, bytes: [UInt8])] = []
    /// The batches before it are deleted.
    private(set) var start: Offset = .zero
    /// The offsets of the committed records, by their keys.
    private(set) var committed: [String: Offset] = [:]
    private var producers: [ProducerID: Producer] = [:]

    /// Each batch has one record.
    var end: Offset { Offset(rawValue: Int64(batches.count)) }

    /// The producers that have a transaction open.
    var open: Set<ProducerID> { Set(producers.filter { !$0.value.open.isEmpty }.keys) }

    /// Deletes all but the last few batches, as Kafka Streams does with those that it has processed.
    mutating func purge(_ random: inout SeededGenerator) {
        start = max(start, end.advanced(by: -random.number(in: 0..<5)))
    }

    /// Lets a producer write a record, or end its transaction.
    mutating func write(as id: ProducerID, now: Int64, _ random: inout SeededGenerator) {
        var producer: Producer =
            producers[id]
            ?? Producer(isTransactional: random.happens(0.5), epoch: random.pick([0, 0, 9]))
        defer { producers[id] = producer }
        guard producer.open.isEmpty || random.happens(0.6) else {
            let commits: Bool = random.happens(0.6)
            if commits { committed.merge(producer.open) { $1 } }
            producer = Producer(isTransactional: true, epoch: producer.epoch + 1)
            return append(
                RecordBatchBuilder.endOfTransaction(
                    commits: commits, producerID: id,
                    producerEpoch: ProducerEpoch(rawValue: producer.epoch),
                    coordinatorEpoch: random.pick([0, 50]), timestamp: now))
        }
        let key: String = "copied \(end.rawValue)"
        var batch: RecordBatchBuilder = RecordBatchBuilder()
        batch.header.attributes.isTransactional = producer.isTransactional
        batch.header.producerID = id
        batch.header.producerEpoch = ProducerEpoch(rawValue: producer.epoch)
        batch.header.baseSequence = producer.sequence
        batch.append(timestamp: now, key: Array(key.utf8), value: [])
        producer.sequence += 1
        if producer.isTransactional { producer.open[key] = end } else { committed[key] = end }
        append(batch)
    }

    private mutating func append(_ batch: consuming RecordBatchBuilder) {
        batch.header.baseOffset = end
        let producer: ProducerID = batch.header.producerID
        batches.append((end, producer, [UInt8](copying: batch.finish())))
    }
}
