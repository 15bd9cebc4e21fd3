extension RecordBatchError {
    /// The error code that a producer gets for a refused batch.
    ///
    /// A producer retries after CORRUPT_MESSAGE, so that code is used only for damage that can happen in transit. After
    /// MESSAGE_TOO_LARGE it splits the batch (P-6 … P-12).
    package var code: ErrorCode {
        switch self {
        case .lengthTooSmall, .unknownFormat, .wrongChecksum: .corruptMessage
        case .tooLarge, .expandsTooFar: .messageTooLarge
        case .unsupportedCodec: .unsupportedCompressionType
        case .missing, .cutOff, .notAlone, .oldFormat, .baseOffsetNotZero, .wrongCount,
            .controlBatch, .sequenceMissing, .notDecompressible,
            .undecodableRecord, .unknownSchema:
            .invalidRecord
        case .records(let problems):
            problems.contains { $0.reason.isAboutTime } ? .invalidTimestamp : .invalidRecord
        }
    }

    /// The sentence that goes with the code.
    package var message: String {
        switch self {
        case .missing:
            "There must be exactly one record batch for each partition, but there is none."
        case .cutOff: "The record batch is incomplete."
        case .notAlone:
            "There must be exactly one record batch for each partition, but there are more."
        case .lengthTooSmall(let length): "The length \(length) of the record batch is invalid."
        case .oldFormat(let magic):
            "Record batches with magic \(magic) are not supported; only magic 2 is."
        case .unknownFormat(let magic): "The magic \(magic) of the record batch is unknown."
        case .tooLarge(let byteCount, let limit):
            "The record batch size is \(byteCount) bytes, which exceeds the maximum configured "
                + "value of \(limit)."
        case .wrongChecksum: "The checksum of the record batch is wrong."
        case .baseOffsetNotZero(let offset):
            "The base offset of a record batch should be 0, but it is \(offset)."
        case .wrongCount(let count, let delta):
            "The record batch has \(count) records, but its last offset delta is \(delta)."
        case .controlBatch: "Clients are not allowed to write control records."
        case .sequenceMissing: "A record batch with a producer id must have a sequence number."
        case .unsupportedCodec(let codec):
            "Compression codec \(codec) is not supported in this version of the request."
        case .notDecompressible: "The records cannot be decompressed."
        case .expandsTooFar(let limit): "The decompressed records are larger than \(limit) bytes."
        case .undecodableRecord(let index): "The record at batch index \(index) cannot be decoded."
        case .unknownSchema: "A record does not name a known schema."
        case .records: "One or more records have been rejected."
        }
    }

    /// The individual records that were rejected; empty if the error concerns the whole batch.
    package var problems: [RecordProblem] {
        if case .records(let problems) = self { problems } else { [] }
    }
}

extension RecordProblem {
    /// The sentence that goes with the record.
    package var message: String {
        switch reason {
        case .keyMissing: "Compacted topic cannot accept message without key."
        case .valueMissing:
            "A topic with strom.deletes=refuse cannot accept a message without a value."
        case .misplaced(let partitioner, let home, _):
            "The topic has strom.keys.partitioner=\(partitioner), by which this key belongs in partition \(home). Give the producer that partitioner, which is \(partitioner.choiceInClients), or let it learn the present number of partitions."
        case .timestampOutOfRange(let timestamp):
            "Timestamp \(timestamp) of message is out of range."
        case .alreadyStamped:
            "Invalid timestamp type in message: the client should not set LogAppendTime."
        case .wrongOffsetDelta(let delta):
            "Offset delta \(delta) does not match the position of the record in its batch."
        case .schema(let sentence): sentence
        }
    }
}

extension RecordBatchError: CustomStringConvertible {
    /// The sentence that goes with the code.
    package var description: String { message }
}

extension RecordProblem.Reason {
    fileprivate var isAboutTime: Bool {
        switch self {
        case .timestampOutOfRange, .alreadyStamped: true
        case .keyMissing, .valueMissing, .misplaced, .wrongOffsetDelta, .schema: false
        }
    }
}
