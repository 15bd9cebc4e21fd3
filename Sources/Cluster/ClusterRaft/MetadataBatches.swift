package import Bytes
package import ClusterMetadata
package import KafkaMessages
package import KafkaProtocol
package import Raft
package import Syscalls

/// Record batches of the metadata log, and of its snapshots: being built, and being read.
package struct MetadataBatches: ~Copyable {
    /// What a batch holds.
    package enum Item {
        case record(MetadataRecord, Offset, LeaderEpoch)
        case control(ControlRecordType)
        /// The voters or the level of `kraft.version`, as a batch with one of them.
        case membership(LogBatch)
    }

    private let epoch: LeaderEpoch
    private let now: Timestamp
    /// The batch that is being filled.
    private var batch = RecordBatchBuilder()
    private var nextOffset: Offset
    /// A batch is closed when it is as large.
    private let batchLimit: Int
    /// The batches that are done, one after the other.
    var bytes = ByteBuffer()
    /// Where each of them ends; the next one begins there.
    private(set) var ends: [Int] = []

    /// Begins without a batch.
    ///
    /// The default limit is Kafka's `metadata.max.batch.bytes`.
    package init(
        epoch: LeaderEpoch, now: Timestamp, nextOffset: Offset = .zero, batchLimit: Int = 8 << 20
    ) {
        self.epoch = epoch
        self.now = now
        self.nextOffset = nextOffset
        self.batchLimit = batchLimit
    }

    // MARK: Building

    /// Adds a record to the batch that is being filled.
    package mutating func add(_ record: MetadataRecord) {
        var writer = ByteWriter(capacity: 128)
        record.encode(to: &writer)
        batch.append(timestamp: now.rawValue, key: nil, value: writer.buffer.bytes)
        if batch.byteCount >= batchLimit { closeBatch() }
    }

    /// Adds a mark of the log itself, in a batch of its own.
    mutating func add(_ type: ControlRecordType, _ message: some Message) {
        closeBatch()
        var key = ByteWriter(capacity: 4)
        type.encodeKey(to: &key)
        var value = ByteWriter(capacity: 64)
        message.encode(to: &value, version: 0)
        batch.header.attributes.isControl = true
        batch.append(
            timestamp: now.rawValue, key: key.buffer.bytes, value: value.buffer.bytes)
        closeBatch()
    }

    /// Closes the last batch, and returns all of them.
    package consuming func finish() -> ByteBuffer {
        closeBatch()
        return bytes
    }

    /// Finishes the batch that is being filled; what is added then begins another.
    mutating func closeBatch() {
        guard batch.recordCount > 0 else { return }
        var full = RecordBatchBuilder()
        swap(&full, &batch)
        full.header.baseOffset = nextOffset
        full.header.leaderEpoch = epoch
        nextOffset = full.finish(into: &bytes).nextOffset
        ends.append(bytes.count)
    }

    // MARK: Reading

    /// Shows what the batches hold, in order.
    ///
    /// `unknown` gets the type and version of a record that cannot be read, before the error is thrown.
    ///
    /// - Returns: the offset after the last record; nil where there is no batch.
    package static func forEach(
        in all: RawSpan, unknown: (MetadataRecordHead) -> Void = { _ in }, _ body: (Item) -> Void
    ) throws(MalformedMessage) -> Offset? {
        var position = 0
        var end: Offset?
        while position < all.byteCount {
            do throws(RecordBatchError) {
                let batch = try RecordBatch(
                    atFrontOf: all.extracting(position..<all.byteCount))
                try batch.validate()
                try show(batch, unknown, body)
                position += batch.header.byteCount
                end = batch.header.nextOffset
            } catch {
                throw MalformedMessage()
            }
        }
        return end
    }

    private static func show(
        _ batch: borrowing RecordBatch, _ unknown: (MetadataRecordHead) -> Void,
        _ body: (Item) -> Void
    ) throws(RecordBatchError) {
        let header = batch.header
        var isUnderstood = true
        try batch.forEachRecord { record in
            guard let item = item(record, header, unknown) else {
                isUnderstood = false
                return false
            }
            body(item)
            return true
        }
        guard isUnderstood else { throw .undecodableRecord(index: 0) }
    }

    private static func item(
        _ record: borrowing Record, _ header: RecordBatchHeader,
        _ unknown: (MetadataRecordHead) -> Void
    ) -> Item? {
        guard !header.isControl else {
            return control(record, header)
        }
        guard let value = record.value else { return nil }
        var reader = ByteReader(
            value, budget: ByteReader.budget(forFrameOf: value.byteCount))
        guard let head = try? MetadataRecordHead(from: &reader) else { return nil }
        guard let fact = try? MetadataRecord(behind: head, from: &reader) else {
            unknown(head)
            return nil
        }
        return .record(
            fact, header.baseOffset.advanced(by: record.offsetDelta), header.leaderEpoch)
    }

    private static func control(
        _ record: borrowing Record, _ header: RecordBatchHeader
    ) -> Item? {
        guard let key = record.key, let value = record.value else { return nil }
        var keyReader = ByteReader(key)
        var reader = ByteReader(value, budget: ByteReader.budget(forFrameOf: value.byteCount))
        switch ControlRecordType(fromKey: &keyReader) {
        case .kRaftVersion:
            guard let record = try? KRaftVersionRecord(from: &reader, version: 0) else {
                return nil
            }
            return .membership(LogBatch(header, version: record.kRaftVersion))
        case .kRaftVoters:
            guard let record = try? VotersRecord(from: &reader, version: 0),
                let voters = try? VoterSet(record)
            else { return nil }
            return .membership(LogBatch(header, voters: voters))
        case let type?: return .control(type)
        case nil: return nil
        }
    }
}

extension LogBatch {
    fileprivate init(
        _ header: RecordBatchHeader, version: Int16? = nil, voters: VoterSet? = nil
    ) {
        self.init(
            base: LogOffset(header.baseOffset), end: LogOffset(header.nextOffset),
            epoch: Epoch(rawValue: header.leaderEpoch.rawValue), version: version, voters: voters)
    }
}
