import Bytes
import KafkaMessages
import KafkaProtocol
import Raft

/// Record batches as Raft sees them, read from the bytes in which they lie.
extension LogBatch {
    /// Reads all batches that are complete.
    ///
    /// The bytes of a fetch or of a chunk may end within a batch.
    ///
    /// - Returns: the batches in their order, and the number of bytes that they take.
    /// - Throws: if a batch is damaged or cannot be in a log.
    static func read(
        from bytes: RawSpan
    ) throws(MalformedMessage) -> (batches: [LogBatch], byteCount: Int) {
        var batches: [LogBatch] = []
        var position = 0
        while position < bytes.byteCount {
            do throws(RecordBatchError) {
                let batch = try RecordBatch(atFrontOf: bytes.extracting(droppingFirst: position))
                try batch.validate()
                batches.append(try LogBatch(batch))
                position += batch.header.byteCount
            } catch .cutOff {
                break
            } catch {
                throw MalformedMessage()
            }
        }
        return (batches, position)
    }

    private init(_ batch: borrowing RecordBatch) throws(RecordBatchError) {
        let header = batch.header
        guard header.hasPossibleOffsets, header.leaderEpoch > .none else {
            throw .undecodableRecord(index: 0)
        }
        let membership = header.isControl ? try MembershipRecords(in: batch) : MembershipRecords()
        self.init(
            base: LogOffset(rawValue: header.baseOffset.rawValue),
            end: LogOffset(rawValue: header.nextOffset.rawValue),
            epoch: Epoch(rawValue: header.leaderEpoch.rawValue), version: membership.version,
            voters: membership.voters)
    }
}

/// What the control records of a batch say about the quorum.
private struct MembershipRecords {
    var version: Int16?
    var voters: VoterSet?

    init() {}

    init(in batch: borrowing RecordBatch) throws(RecordBatchError) {
        var found = MembershipRecords()
        var index = 0
        try batch.forEachRecord { record in
            guard (try? found.add(record)) != nil else { return false }
            index += 1
            return true
        }
        guard index == batch.header.recordCount else { throw .undecodableRecord(index: index) }
        self = found
    }

    private mutating func add(_ record: borrowing Record) throws(MalformedMessage) {
        guard let key = record.key, let value = record.value else { throw MalformedMessage() }
        var keyReader = ByteReader(key)
        var reader = ByteReader(value, budget: ByteReader.budget(forFrameOf: value.byteCount))
        switch ControlRecordType(fromKey: &keyReader) {
        case .kRaftVersion:
            version = try KRaftVersionRecord(from: &reader, version: 0).kRaftVersion
        case .kRaftVoters:
            voters = try VoterSet(VotersRecord(from: &reader, version: 0))
        case .leaderChange, .snapshotHeader, .snapshotFooter, .abort, .commit, nil: break
        }
    }
}
