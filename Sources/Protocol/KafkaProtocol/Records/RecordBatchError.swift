/// Why a batch is rejected.
package enum RecordBatchError: Error, Hashable, Sendable {
    /// A batch is required, but there is none.
    case missing
    /// The bytes end before the batch does.
    case cutOff
    /// More bytes follow where one batch is expected.
    case notAlone
    /// The length is smaller than a header; what follows cannot be found.
    case lengthTooSmall(Int32)
    /// The format is an old one (0 or 1), which is not taken any more.
    case oldFormat(Int8)
    /// The magic byte is unknown.
    case unknownFormat(Int8)
    /// The batch, as sent, is larger than the topic allows.
    case tooLarge(byteCount: Int, limit: Int)
    /// The stored CRC does not match the batch's bytes.
    case wrongChecksum(stored: UInt32, computed: UInt32)
    /// The base offset of a produced batch is not 0.
    case baseOffsetNotZero(Offset)
    /// The count of records is not positive, or the last offset delta does not fit it.
    case wrongCount(recordCount: Int32, lastOffsetDelta: Int32)
    /// A client sent a control batch.
    case controlBatch
    /// There is a producer id, but no sequence number.
    case sequenceMissing
    /// The codec is unknown, or not allowed in this version of the request.
    case unsupportedCodec(Int16)
    /// The compressed data is invalid for its codec, or has a framing that Kafka's consumers cannot read.
    case notDecompressible
    /// The records decompress to more than `limit` bytes.
    case expandsTooFar(limit: Int)
    /// The record at this zero-based index is malformed; an index equal to the record count means trailing bytes.
    case undecodableRecord(index: Int)
    /// A record names none of the ``KnownSchemas``; only the registry can tell whether it passes.
    case unknownSchema
    /// Individual records are invalid, so the whole batch is rejected.
    case records([RecordProblem])
}

/// Why a single record is not taken.
package struct RecordProblem: Hashable, Sendable {
    /// What is wrong with a record.
    package enum Reason: Hashable, Sendable {
        /// It has no key, and the topic is compacted (KIP-467).
        case keyMissing
        /// It has no value, and the topic refuses deletes.
        case valueMissing
        /// The topic's partitioner gives its key another partition; `fitting` are those that give it this one.
        case misplaced(KeyPartitioner, home: Int32, fitting: [KeyPartitioner])
        /// Its timestamp is further from the broker's clock than the topic allows (KIP-937).
        case timestampOutOfRange(Int64)
        /// The producer has set the batch's LogAppendTime flag.
        case alreadyStamped
        /// Its offset delta is not its place in the batch.
        case wrongOffsetDelta(Int32)
        /// Its key or value does not pass the topic's validation, as this sentence says.
        case schema(String)
    }

    /// Which record of the batch, counted from 0.
    package let index: Int32
    /// What is wrong with it.
    package let reason: Reason

    /// The record at `index` is not taken for this reason.
    package init(index: Int32, reason: Reason) {
        self.index = index
        self.reason = reason
    }

    /// The most record errors in one response, over all its batches, so that the response stays small.
    package static let maxNamed = 1000
}
