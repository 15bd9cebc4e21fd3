internal import Configuration
package import KafkaProtocol
package import Syscalls

extension PartitionLog {
    /// Appends the batch that lies in `frame` at `range`, which the caller has validated.
    ///
    /// Its base offset and leader epoch are patched in place, and with LogAppendTime its timestamps.
    /// ``takeSyncWork()`` tells what makes it durable.
    ///
    /// - Parameters:
    ///   - frame: the bytes that hold it.
    ///   - range: exactly the batch.
    ///   - header: what its header says.
    ///   - leaderEpoch: the epoch of this leader.
    ///   - now: the world's time.
    ///   - origin: who appends.
    ///   - transaction: how a batch of a transaction is sent, or a marker; nil is the older way, with
    ///     the transaction open.
    ///   - policy: how long the bytes may stay in memory.
    ///   - unknown: what to do if the log does not know the producer.
    /// - Returns: where the batch lies, or where it lay already.
    /// - Throws: ``LogError``. But for an error that ``LogError/isFinal`` the log is as it was.
    package func append(
        _ frame: inout MutableRawSpan, batchAt range: Range<Int>, header: RecordBatchHeader,
        leaderEpoch: LeaderEpoch, now: Timestamp, origin: AppendOrigin = .client,
        transaction: TransactionalAppend? = nil, policy: WritePolicy = .immediate,
        unknown: UnknownProducers = .admit
    ) throws(LogError) -> Appended {
        try checkInService()
        if held.refusal != nil { try writeHeld() }
        let marker = header.isControl ? TransactionMarker(of: frame.bytes.extracting(range)) : nil
        if let earlier = try earlier(header, marker, origin: origin, transaction, unknown) {
            if !policy.mayDefer, link.segment != nil { try flush() }
            return earlier
        }
        var placed = try place(header, in: range.count, leaderEpoch: leaderEpoch, now: now)
        try makeRoom(for: placed, byteCount: range.count, now: now)
        patch(&frame, batchAt: range.lowerBound, &placed)
        try write(frame.bytes.extracting(range), policy)
        note(placed, marker, byteCount: range.count, now: now)
        if let marker, let fence = transaction?.fence {
            writtenMarkers.note(marker, of: header.producerID, fence, now: now)
        }
        return Appended(baseOffset: placed.baseOffset, end: endOffset, logAppendTime: stamp(now))
    }

    /// The time that records get where the topic stamps them itself.
    private func stamp(_ now: Timestamp) -> Timestamp? {
        configuration.messageTimestampType == .logAppendTime ? now : nil
    }

    /// Writes the header's place and stamp into the batch.
    private func patch(
        _ frame: inout MutableRawSpan, batchAt start: Int, _ header: inout RecordBatchHeader
    ) {
        RecordBatchPatch.place(
            &frame, batchAt: start, baseOffset: header.baseOffset, leaderEpoch: header.leaderEpoch)
        if header.attributes.endsCopy {
            RecordBatchPatch.rewrite(&frame, batchAt: start, header: &header)
        }
        guard configuration.messageTimestampType == .logAppendTime else { return }
        RecordBatchPatch.stamp(
            &frame, batchAt: start, header: &header, logAppendTime: header.maxTimestamp)
    }

    // MARK: Whether, and where

    /// Asks what is known of the producer.
    ///
    /// - Returns: the batch or the marker that this one repeats.
    private func earlier(
        _ header: RecordBatchHeader, _ marker: TransactionMarker?, origin: AppendOrigin,
        _ transaction: TransactionalAppend?, _ unknown: UnknownProducers
    ) throws(LogError) -> Appended? {
        guard header.hasProducerID else { return nil }
        do throws(ProducerStateError) {
            if let marker {
                let ownEpoch: Bool = transaction?.usesNewProtocol ?? false
                let isRepeated: Bool =
                    try producers.admit(marker, header, ownEpoch: ownEpoch)
                    || writtenMarkers.has(marker, of: header.producerID, transaction?.fence)
                return isRepeated
                    ? Appended(baseOffset: endOffset, end: endOffset, isDuplicate: true) : nil
            }
            let admission = try admit(header, origin, transaction, unknown: unknown)
            guard case .duplicate(let batch) = admission else { return nil }
            return Appended(
                baseOffset: batch.firstOffset, end: batch.lastOffset.advanced(by: 1),
                logAppendTime: stamp(batch.timestamp), isDuplicate: true)
        } catch {
            throw .producer(error)
        }
    }

    /// The header with the place that the batch gets, and with its stamp, by which segments are rolled.
    private func place(
        _ header: RecordBatchHeader, in byteCount: Int, leaderEpoch: LeaderEpoch, now: Timestamp
    ) throws(LogError) -> RecordBatchHeader {
        try check(byteCount, fitsInto: segmentBytes)
        guard byteCount <= configuration.maxMessageBytes else {
            throw .batchTooLarge(byteCount: byteCount, limit: configuration.maxMessageBytes)
        }
        var placed = header
        placed.baseOffset = endOffset
        placed.leaderEpoch = leaderEpoch
        if let stamp = stamp(now) { placed.maxTimestamp = stamp.rawValue }
        return placed
    }

    func check(_ byteCount: Int, fitsInto segmentBytes: Int) throws(LogError) {
        guard byteCount <= segmentBytes else {
            throw .largerThanSegment(byteCount: byteCount, limit: segmentBytes)
        }
    }

    // MARK: Writing

    /// Writes at the end of the active segment, or holds the bytes; what a refusal leaves of them is
    /// cut off again (ST4).
    ///
    /// The segment is looked at where it stands: a copy of it would hold all that it refers to.
    func write(_ bytes: RawSpan, _ policy: WritePolicy) throws(LogError) {
        guard let size = active?.size else {
            preconditionFailure("there is no segment to write to")
        }
        if policy.mayDefer, deferWrite(of: bytes, at: size) { return }
        if policy.mayHold, try hold(bytes, at: size) { return }
        try writeHeld()
        let file = try activeFile()
        reserve(bytes.byteCount, of: file)
        do throws(Errno) {
            try growActiveAtAnyCost { () throws(Errno) in try file.write(bytes, at: size) }
        } catch {
            forgetRoom()
            try cutBack(file, to: size)
            // The file's shorter size must become durable too.
            markCut()
            throw LogError(writing: error)
        }
    }

    func activeFile() throws(LogError) -> any DiskFile {
        do throws(Errno) {
            guard let file = try active?.file.opened() else {
                preconditionFailure("there is no segment to write to")
            }
            return file
        } catch {
            throw .disk(error)
        }
    }

    func cutBack(_ file: any DiskFile, to size: Int) throws(LogError) {
        do throws(Errno) {
            try file.truncate(to: size)
        } catch {
            isInService = false
            throw .disk(error)
        }
    }

    /// Notes a batch that lies in the active segment now.
    func note(
        _ header: RecordBatchHeader, _ marker: TransactionMarker?, byteCount: Int, now: Timestamp
    ) {
        if epochs.latest?.epoch != header.leaderEpoch,
            epochs.assign(header.leaderEpoch, at: header.baseOffset)
        {
            epochsAreStored = false
        }
        active?.count(header, byteCount: byteCount, now: now, configuration.indexIntervalBytes)
        endOffset = header.nextOffset
        noteProducer(of: header, marker, now: now)
        appendedByteCount += byteCount
        markDirty()
        startWriteBack()
    }

    /// Lets the kernel write meanwhile, so that a sync finds little to do.
    private func startWriteBack() {
        guard let size = active?.size, let start = active?.writtenBackTo, size - start >= 4 << 20
        else { return }
        active?.writtenBackTo = size
        // An error here is reported again by the sync.
        try? activeFile().startWriteBack()
    }
}

extension ActiveSegment {
    /// Notes a batch, and the time from which `segment.ms` counts.
    mutating func count(
        _ header: RecordBatchHeader, byteCount: Int, now: Timestamp, _ indexInterval: Int
    ) {
        let first = header.maxTimestamp < 0 ? now.rawValue : header.maxTimestamp
        rollBase = min(rollBase ?? first, now.rawValue)
        note(
            byteCount: byteCount, lastOffset: header.lastOffset, maxTimestamp: header.maxTimestamp,
            indexInterval: indexInterval)
    }
}
