import Bytes
import KafkaProtocol

/// Collects a partition's records into the next batch, and assigns the idempotent producer's sequence numbers.
///
/// Each record also has a number chosen by the caller, such as its input line, by which a refused record is reported.
final class PendingBatch {
    let partition: Int32
    private var producer: (id: ProducerID, epoch: ProducerEpoch)?
    private let compression: Compression
    private var builder: RecordBatchBuilder
    private var numbers: [Int] = []
    /// The producer's sequence number for the next record.
    private var sequence: Int32 = 0

    init(
        partition: Int32, _ producer: (id: ProducerID, epoch: ProducerEpoch)?,
        _ compression: Compression
    ) {
        self.partition = partition
        self.producer = producer
        self.compression = compression
        builder = RecordBatchBuilder(compression: compression)
    }

    /// The size before compression; 0 without a record.
    var byteCount: Int { numbers.isEmpty ? 0 : builder.byteCount }

    func append(
        timestamp: Int64, key: RawSpan?, value: RawSpan?,
        headers: [(name: String, value: [UInt8]?)], number: Int
    ) {
        builder.append(timestamp: timestamp, key: key, value: value, headers: headers)
        numbers.append(number)
    }

    func append(_ record: NumberedBatch.Entry) {
        record.append(to: &builder)
        numbers.append(record.number)
    }

    /// Completes and returns the batch, in the memory of `spare`; the next record begins a new one.
    func finish(reusing spare: consuming ByteBuffer = ByteBuffer()) -> NumberedBatch {
        precondition(!numbers.isEmpty, "no record was appended")
        defer { numbers = [] }
        var full: RecordBatchBuilder = exchange(
            &builder, with: RecordBatchBuilder(compression: compression))
        number(&full)
        var bytes: ByteBuffer = spare
        bytes.removeAll()
        full.finish(into: &bytes)
        return NumberedBatch(bytes: bytes, numbers: numbers)
    }

    /// Switches to a new producer id or epoch, whose sequence numbers start at 0.
    func restart(as producer: (id: ProducerID, epoch: ProducerEpoch)) {
        self.producer = producer
        sequence = 0
    }

    /// Rebuilds a finished batch with the current producer id and the next sequence numbers.
    func renumbered(_ batch: borrowing NumberedBatch) -> NumberedBatch {
        var builder = batch.builder(of: 0..<batch.numbers.count, compression)
        number(&builder)
        return NumberedBatch(bytes: builder.finish(), numbers: batch.numbers)
    }

    private func number(_ builder: inout RecordBatchBuilder) {
        guard let producer else { return }
        builder.header.producerID = producer.id
        builder.header.producerEpoch = producer.epoch
        builder.header.baseSequence = sequence
        sequence = sequence.sequence(after: builder.recordCount)
    }
}

/// A batch with the sender's number of each record.
struct NumberedBatch: ~Copyable {
    /// A copy of one of its records.
    struct Entry {
        let number: Int
        let timestamp: Int64
        let key: [UInt8]?
        let value: [UInt8]?
        var headers: [(name: String, value: [UInt8]?)] = []

        func append(to builder: inout RecordBatchBuilder) {
            builder.append(timestamp: timestamp, key: key, value: value, headers: headers)
        }
    }

    let bytes: ByteBuffer
    let numbers: [Int]

    consuming func intoBytes() -> ByteBuffer { bytes }

    /// Whether its producer has sent another batch to the partition before.
    var hasPredecessor: Bool {
        guard let batch = try? RecordBatch(atFrontOf: bytes.bytes) else { return false }
        return batch.header.hasProducerID && batch.header.baseSequence > 0
    }

    /// Returns a batch with the records in `range`, which keep their sequence numbers.
    func part(_ range: Range<Int>, _ compression: Compression) -> NumberedBatch {
        NumberedBatch(
            bytes: builder(of: range, compression).finish(), numbers: Array(numbers[range]))
    }

    var records: [Entry] {
        guard let batch = try? RecordBatch(atFrontOf: bytes.bytes) else { return [] }
        var records: [Entry] = []
        _ = try? batch.forEachRecord { record in
            var entry: Entry = Entry(
                number: numbers[records.count],
                timestamp: batch.header.timestamp(ofDelta: record.timestampDelta),
                key: record.key?.array, value: record.value?.array)
            record.forEachHeader { header in
                entry.headers.append(
                    (String(decoding: header.name.array, as: UTF8.self), header.value?.array))
            }
            records.append(entry)
            return true
        }
        return records
    }

    /// Copies the records in `range` to a builder, keeping their producer and sequence numbers.
    func builder(of range: Range<Int>, _ compression: Compression) -> RecordBatchBuilder {
        var builder = RecordBatchBuilder(compression: compression)
        guard let batch = try? RecordBatch(atFrontOf: bytes.bytes) else {
            preconditionFailure("a batch of our own")
        }
        for record in records[range] { record.append(to: &builder) }
        builder.header.producerID = batch.header.producerID
        builder.header.producerEpoch = batch.header.producerEpoch
        if batch.header.hasProducerID {
            builder.header.baseSequence =
                batch.header.baseSequence.sequence(after: range.lowerBound)
        }
        return builder
    }
}

extension Int32 {
    /// The sequence number `count` records later: after the largest comes 0.
    fileprivate func sequence(after count: Int) -> Int32 {
        Int32((Int64(self) + Int64(count)) & 0x7fff_ffff)
    }
}
