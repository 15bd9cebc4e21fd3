package import KafkaProtocol
import Syscalls

/// Damaged batches, which another broker's copy can replace: copies are equal byte for byte.
extension LogView {
    /// Whether the batch that holds `offset` is damaged.
    package func isDamaged(at offset: Offset) throws(LogError) -> Bool {
        do throws(LogError) {
            guard let (segment, _, position) = try batch(at: offset) else { return false }
            do throws(Errno) {
                var scan = BatchScan(try segment.file(), from: position, to: segment.size)
                return try scan.next(notBelow: segment.baseOffset, isDense: false) == nil
            } catch {
                throw .disk(error)
            }
        } catch .corruptBatch {
            return true
        }
    }

    /// Puts a sound copy in the place of a damaged batch.
    ///
    /// The caller waits for the disk.
    /// Nothing but that batch changes: the copy must fill the room between the batch before it and the one behind
    /// it.
    ///
    /// - Returns: false if the copy does not fit there.
    package func repair(
        with batch: RawSpan, header: RecordBatchHeader
    ) throws(LogError) -> Bool {
        let holder = segments(after: header.baseOffset).first
        guard let segment = holder, header.baseOffset >= segment.baseOffset else { return false }
        do throws(Errno) {
            guard let position = try room(for: header, in: segment) else { return false }
            let file = try segment.writableFile()
            try file.write(batch, at: position)
            try file.sync()
            return true
        } catch {
            throw LogError(writing: error)
        }
    }

    /// Where a batch fits between its neighbours; nil if it does not.
    private func room(
        for header: RecordBatchHeader, in segment: SegmentReader
    ) throws(Errno) -> Int? {
        let file = try segment.file()
        var scan = HeaderScan(file, from: 0, to: segment.size, chunk: 1 << 16)
        while let next = try scan.peek(), next.nextOffset <= header.baseOffset {
            _ = try scan.next()
        }
        let end = scan.position + header.byteCount
        guard end < segment.size else { return end == segment.size ? scan.position : nil }
        var behind = HeaderScan(file, from: end, to: segment.size)
        let follower = try behind.peek()
        return follower.map { $0.baseOffset >= header.nextOffset } == true ? scan.position : nil
    }
}

extension SegmentReader {
    fileprivate func writableFile() throws(Errno) -> any DiskFile {
        switch source {
        case .active(let segment): try segment.file.opened()
        case .closed(let segment): try segment.file.opened()
        }
    }
}
