package import Bytes

extension RecordBatch {
    /// Validates a produced batch, and corrects or recompresses it where needed.
    ///
    /// The bytes are kept as they came (P-14), with three exceptions. A LogAppendTime flag that the client has set is
    /// cleared. A wrong maximum timestamp is corrected (P-12). If the partition wants another codec, the batch is
    /// rewritten.
    ///
    /// All records are parsed, because Kafka refuses a batch whose records contradict its header, and readers rely on
    /// that. Compressed records are expanded for this, up to a limit.
    ///
    /// - Parameters:
    ///   - frame: the request that contains the batch.
    ///   - range: the part of `frame` that must hold exactly one batch.
    ///   - rules: what the partition asks for.
    ///   - schemas: the schemas that the records must use; nil to skip this check.
    ///   - now: milliseconds since 1970.
    ///   - memory: is called with the bytes that decompression needs, before they are allocated.
    ///   - rewritten: is empty afterwards, or holds the batch to be appended instead.
    /// - Returns: the header of the batch to be appended.
    /// - Throws: the reason for refusing the batch; `frame` is then unchanged.
    package static func admit(
        _ frame: inout MutableRawSpan, at range: Range<Int>, by rules: BatchRules,
        of schemas: KnownSchemas? = nil, now: Int64,
        taking memory: Decompression.Memory = { _ in }, rewriteInto rewritten: inout ByteBuffer
    ) throws(RecordBatchError) -> RecordBatchHeader {
        rewritten.removeAll()
        var (header, isRepaired) = try inspect(
            frame.bytes.extracting(range), by: rules, of: schemas, now: now, taking: memory,
            rewriteInto: &rewritten)
        if isRepaired, rewritten.isEmpty {
            RecordBatchPatch.rewrite(&frame, batchAt: range.lowerBound, header: &header)
        }
        return header
    }

    /// Checks the batch, and returns the correct header and whether it differs from the one that was sent.
    private static func inspect(
        _ bytes: RawSpan, by rules: BatchRules, of schemas: KnownSchemas?, now: Int64,
        taking memory: Decompression.Memory,
        rewriteInto rewritten: inout ByteBuffer
    ) throws(RecordBatchError) -> (header: RecordBatchHeader, isRepaired: Bool) {
        let batch = try RecordBatch(atFrontOf: bytes)
        let codec = try batch.validateHeader(by: rules, bytesGiven: bytes.byteCount)
        if let wanted = rules.compression, wanted.codec != codec {
            let header = try batch.rewrite(
                with: wanted, by: rules, of: schemas, now: now, taking: memory, into: &rewritten)
            return (header, true)
        }
        var header = batch.header
        let maxTimestamp = try batch.inspectRecords(
            by: rules, of: schemas, now: now, taking: memory)
        let isRepaired = header.repair(maxTimestamp: maxTimestamp, by: rules)
        return (header, isRepaired)
    }

    /// Checks the header in Kafka's order, which decides the error that a client gets.
    private func validateHeader(
        by rules: BatchRules, bytesGiven: Int
    ) throws(RecordBatchError) -> Codec {
        guard bytesGiven == header.byteCount else { throw .notAlone }
        guard rules.allowsZstd || header.compression != .zstd else {
            throw .unsupportedCodec(Codec.zstd.rawValue)
        }
        guard header.baseOffset == .zero else { throw .baseOffsetNotZero(header.baseOffset) }
        guard header.byteCount <= rules.maxBatchBytes else {
            throw .tooLarge(byteCount: header.byteCount, limit: rules.maxBatchBytes)
        }
        try validateChecksum()
        guard header.recordCount > 0, header.recordCount - 1 == header.lastOffsetDelta else {
            throw .wrongCount(
                recordCount: header.recordCount, lastOffsetDelta: header.lastOffsetDelta)
        }
        guard !header.hasProducerID || header.baseSequence >= 0 else { throw .sequenceMissing }
        guard !header.isControl else { throw .controlBatch }
        let codec = try validateCodec()
        guard codec.isReadable(recordBytes) else { throw .notDecompressible }
        return codec
    }

    /// Reads all records, and gives the largest timestamp among them.
    private func inspectRecords(
        by rules: BatchRules, of schemas: KnownSchemas?, now: Int64,
        taking memory: Decompression.Memory
    ) throws(RecordBatchError) -> Int64 {
        var inspection = RecordInspection(of: header, by: rules, now: now)
        guard header.attributes.isCompressed else {
            _ = try inspection.read(recordBytes, moreFollows: false, of: schemas)
            return try inspection.finish()
        }
        // Records are discarded once read, so a batch that expands far needs little memory at a time.
        var window = ByteBuffer(capacity: Decompression.stepByteCount)
        try Decompression.expand(
            recordBytes, codec: validateCodec(), limit: rules.maxExpandedBytes, taking: memory,
            through: &window
        ) { window throws(RecordBatchError) in
            window.consume(try inspection.read(window.bytes, moreFollows: true, of: schemas))
            return true
        }
        return try inspection.finish()
    }

    /// Reads all records, and writes the batch with the codec that the partition wants.
    private func rewrite(
        with wanted: Compression, by rules: BatchRules, of schemas: KnownSchemas?, now: Int64,
        taking memory: Decompression.Memory, into rewritten: inout ByteBuffer
    ) throws(RecordBatchError) -> RecordBatchHeader {
        var header = header
        try withExpandedRecords(
            limit: rules.maxExpandedBytes, taking: { memory(2 * $0) }
        ) { records throws(RecordBatchError) in
            var inspection = RecordInspection(of: header, by: rules, now: now)
            _ = try inspection.read(records, moreFollows: false, of: schemas)
            let maxTimestamp = try inspection.finish()
            _ = header.repair(maxTimestamp: maxTimestamp, by: rules)
            header.write(records, with: wanted, into: &rewritten)
        }
        guard header.byteCount <= rules.maxBatchBytes else {
            throw .tooLarge(byteCount: header.byteCount, limit: rules.maxBatchBytes)
        }
        return header
    }
}

extension RecordBatchHeader {
    /// Clears the flags that only a broker may set, and corrects the maximum timestamp.
    ///
    /// In a LogAppendTime topic the append overwrites the timestamp and its flag anyway.
    ///
    /// - Returns: whether anything was wrong.
    fileprivate mutating func repair(maxTimestamp: Int64, by rules: BatchRules) -> Bool {
        let endedCopy: Bool = attributes.endsCopy
        attributes.endsCopy = false
        guard rules.timestampType == .createTime else { return endedCopy }
        let isRight = self.maxTimestamp == maxTimestamp && !attributes.usesLogAppendTime
        self.maxTimestamp = maxTimestamp
        attributes.usesLogAppendTime = false
        return !isRight || endedCopy
    }
}
