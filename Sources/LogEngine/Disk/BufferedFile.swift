import Bytes
import Syscalls
import Telemetry

/// An open file whose last bytes, its *tail*, may wait in memory so that they are written in large pieces.
///
/// A write or a read of a kilobyte costs more than all other work on its batch. While the journal makes small appends
/// durable, nothing needs them in the page cache: the journal and small fetches copy them from the tail.
///
/// Callers cannot tell the tail from the file. Reads see it, and all other calls write it first. Only a process that
/// is killed loses it, as a power loss takes what is not synced. A tail that the disk refuses stays, and fails syncs.
final class BufferedFile: DiskFile {
    private let file: any DiskFile
    private let tail: Lock<Tail> = Lock(Tail())
    /// The position of the tail, or `Int.max`; it changes under the lock, after the bytes before it are written.
    private let tailStart: PublishedNumber = PublishedNumber(.max)

    private struct Tail: ~Copyable {
        var bytes: ByteBuffer = ByteBuffer()
        /// Where the capacity of the buffer is entered.
        var ledger: MemoryLedger?
        var pieceBytes: Int = 0
        /// Whether its last write has failed.
        var isRefused: Bool = false
    }

    init(_ file: any DiskFile) { self.file = file }

    deinit { tail.withLock { discard(&$0) } }

    // MARK: The tail

    var hasTail: Bool { start != .max }

    private var start: Int { tailStart.value }

    /// Adds bytes at the end of the file's batches, where the disk has promised room.
    ///
    /// A tail keeps the `pieceBytes` with which it began. It is written up to multiples of that size, for which the page
    /// cache can take large pages.
    ///
    /// - Returns: false if they must be written instead: they are many, memory is short, or the disk refuses.
    func append(_ bytes: RawSpan, at position: Int, pieceBytes: Int, _ ledger: MemoryLedger) -> Bool
    {
        guard !ledger.isCrowded else { return false }
        return tail.withLock { tail in
            let pieceBytes: Int = hasTail ? tail.pieceBytes : pieceBytes
            guard bytes.byteCount <= pieceBytes / 2 else { return false }
            if !hasTail {
                guard ledger.hasRoomForTail else { return false }
                tail.bytes = ByteBuffer(capacity: pieceBytes + pieceBytes / 2)
                tail.ledger = ledger
                tail.pieceBytes = pieceBytes
                ledger.enter(tail.bytes.capacity, in: .tails)
                tailStart.publish(position)
            }
            precondition(start + tail.bytes.count == position, "an append leaves a gap in a tail")
            let whole: Int = position - position % pieceBytes - start
            if whole > 0 { try? write(whole, of: &tail) }
            guard !tail.isRefused else { return false }
            tail.bytes.append(bytes)
            return true
        }
    }

    func flush() throws(Errno) {
        guard hasTail else { return }
        try tail.withLock { tail throws(Errno) in
            if !tail.bytes.isEmpty { try write(tail.bytes.count, of: &tail) }
            discard(&tail)
        }
    }

    private func write(_ count: Int, of tail: inout Tail) throws(Errno) {
        tail.isRefused = true
        try file.write(tail.bytes.bytes.extracting(first: count), at: start)
        tail.isRefused = false
        tail.bytes.consume(count)
        tail.bytes.compact()
        tailStart.publish(start + count)
    }

    private func discard(_ tail: inout Tail) {
        tail.ledger?.enter(-tail.bytes.capacity, in: .tails)
        tail = Tail()
        tailStart.publish(.max)
    }

    // MARK: The file

    var descriptor: CInt? { (try? flush()) == nil ? nil : file.descriptor }

    var isDeleted: Bool { file.isDeleted }

    func status() throws(Errno) -> FileStatus {
        try? flush()
        let end: Int = tail.withLock { hasTail ? start + $0.bytes.count : 0 }
        let status: FileStatus = try file.status()
        return FileStatus(
            size: max(status.size, end), allocated: status.allocated, modified: status.modified)
    }

    func read(into buffer: inout MutableRawSpan, at offset: Int) throws(Errno) -> Int {
        let wanted: Range<Int> = offset..<offset + buffer.byteCount
        guard wanted.upperBound > start, let copied = copy(wanted, into: &buffer) else {
            return try file.read(into: &buffer, at: offset)
        }
        guard copied.lowerBound > 0 else { return copied.count }
        var front: MutableRawSpan = buffer._mutatingExtracting(first: copied.lowerBound)
        let count: Int = try file.read(into: &front, at: offset)
        return count < copied.lowerBound ? count : copied.upperBound
    }

    /// Copies what the tail has of a range of the file, and returns where that lies in the buffer.
    private func copy(_ wanted: Range<Int>, into buffer: inout MutableRawSpan) -> Range<Int>? {
        tail.withLock { tail in
            let start: Int = start
            let found: Range<Int> = wanted.clamped(to: start..<start + tail.bytes.count)
            guard !found.isEmpty else { return nil }
            let place: Int = found.lowerBound - wanted.lowerBound
            let part: RawSpan = tail.bytes.bytes.extracting(
                found.lowerBound - start..<found.upperBound - start)
            unsafe part.withUnsafeBytes { source in
                unsafe buffer.withUnsafeMutableBytes {
                    unsafe UnsafeMutableRawBufferPointer(rebasing: $0[place...])
                        .copyMemory(from: source)
                }
            }
            return place..<place + found.count
        }
    }

    func write(_ bytes: RawSpan, at offset: Int) throws(Errno) {
        try flush()
        try file.write(bytes, at: offset)
    }

    func truncate(to size: Int) throws(Errno) {
        try? flush()
        try tail.withLock { tail throws(Errno) in
            try file.truncate(to: min(size, start))
            guard size > start else { return discard(&tail) }
            tail.bytes.truncate(to: min(size - start, tail.bytes.count))
        }
    }

    func setModified(_ time: Timestamp) throws(Errno) {
        try flush()
        try file.setModified(time)
    }

    func reserve(_ count: Int, at offset: Int) throws(Errno) -> Bool {
        try file.reserve(count, at: offset)
    }

    func startWriteBack() throws(Errno) {
        try flush()
        try file.startWriteBack()
    }

    func sync() throws(Errno) {
        do throws(Errno) { try flush() } catch { throw error.beforeSync }
        try file.sync()
    }

    func syncWithoutTimeout() throws(Errno) {
        do throws(Errno) { try flush() } catch { throw error.beforeSync }
        try file.syncWithoutTimeout()
    }
}

extension Errno {
    /// The error of a write that a sync needs first.
    ///
    /// A file system that copies on write can be full despite its promise. Nothing is lost then, so the sync may wait.
    var beforeSync: Errno { isFullDisk ? .inProgress : self }
}
