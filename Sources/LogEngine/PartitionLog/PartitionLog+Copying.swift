package import KafkaProtocol
package import Syscalls

/// Followers: their logs get the batches of the leader as they are.
extension PartitionLog {
    /// The file that tells a start that offsets are missing between batches.
    static let gapsFileName = "strom.gaps"

    /// Appends a batch that the caller has validated, with the offset and the epoch that the leader gave it.
    ///
    /// It may begin after the end of the log, since the leader's log may have been compacted. It may be larger than
    /// `segment.bytes`, since that may have been lowered.
    ///
    /// - Throws: ``LogError``. The log is unchanged, unless the error ``LogError/isFinal``.
    package func append(
        copyOf batch: RawSpan, header: RecordBatchHeader, now: Timestamp
    ) throws(LogError) {
        try checkInService()
        if held.refusal != nil { try writeHeld() }
        try check(batch.byteCount, fitsInto: files.maxFileBytes)
        guard header.baseOffset >= endOffset else {
            throw .outOfOrder(header.baseOffset, expected: endOffset)
        }
        let marker = header.isControl ? TransactionMarker(of: batch) : nil
        try makeRoom(for: header, byteCount: batch.byteCount, now: now)
        if header.baseOffset > endOffset, !isEmpty { try noteGap() }
        try write(batch, .immediate)
        note(header, marker, byteCount: batch.byteCount, now: now)
    }

    /// Checks whole batches and appends them as ``append(copyOf:header:now:)`` does; neighbours share a write.
    ///
    /// - Throws: ``LogError``. Batches before the one that failed may be in the log.
    package func append(copiesOf batches: RawSpan, now: Timestamp) throws(LogError) {
        try checkInService()
        var position = 0
        while position < batches.byteCount {
            let rest = batches.extracting(position...)
            let run = rest.extracting(first: byteCountOfRun(in: rest, now: now))
            if run.isEmpty {
                let header = try Self.soundHeader(of: rest, for: endOffset)
                try keepStart(before: header)
                try append(
                    copyOf: rest.extracting(first: header.byteCount), header: header, now: now)
                position += header.byteCount
            } else {
                try append(run: run, now: now)
                position += run.byteCount
            }
        }
    }

    /// The header of the first batch, after its checksum was found right.
    package static func soundHeader(
        of bytes: RawSpan, for offset: Offset
    ) throws(LogError) -> RecordBatchHeader {
        guard let batch = try? RecordBatch(atFrontOf: bytes), (try? batch.validate()) != nil,
            batch.header.hasPossibleOffsets
        else { throw .corruptBatch(at: offset) }
        return batch.header
    }

    /// The size of the sound batches that follow the log without a gap, as far as the active segment takes them.
    private func byteCountOfRun(in batches: RawSpan, now: Timestamp) -> Int {
        var byteCount = 0
        var count = 0
        var next = endOffset
        while byteCount < batches.byteCount,
            let header = try? Self.soundHeader(of: batches.extracting(byteCount...), for: next),
            header.baseOffset == next,
            hasRoom(for: header, behind: count, of: byteCount, now: now)
        {
            byteCount = byteCount + header.byteCount
            count = count + 1
            next = header.nextOffset
        }
        return byteCount
    }

    private func append(run: RawSpan, now: Timestamp) throws(LogError) {
        try write(run, .deferred)
        var position = 0
        while position < run.byteCount, let header = RecordBatchHeader(run, at: position) {
            let marker = header.isControl ? TransactionMarker(of: run.extracting(position...)) : nil
            note(header, marker, byteCount: header.byteCount, now: now)
            position += header.byteCount
        }
    }

    /// Keeps the start of an empty log where it is, although compaction has removed the leader's first batches.
    ///
    /// Readers before the first batch would otherwise be out of range here, and not at the leader.
    private func keepStart(before header: RecordBatchHeader) throws(LogError) {
        guard isEmpty, header.baseOffset > endOffset,
            endOffset.distance(to: header.lastOffset) <= Int(Int32.max)
        else { return }
        if segmentCount == 0 {
            try makeDirectory()
            try roll(to: endOffset)
        }
        try noteGap()
    }

    private var isEmpty: Bool { closed.isEmpty && active?.isEmpty != false }

    /// Creates the marker file for gaps in the offsets, before the batch after a gap is written.
    ///
    /// Without the marker, recovery would take the gap for the end of the log.
    private func noteGap() throws(LogError) {
        guard !hasGaps else { return }
        do throws(Errno) {
            newFiles.append(try files.open(path(Self.gapsFileName), .create))
            newNames.append(directory)
            hasGaps = true
        } catch {
            throw LogError(writing: error)
        }
    }
}
