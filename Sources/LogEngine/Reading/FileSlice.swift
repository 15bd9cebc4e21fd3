package import KafkaProtocol
package import Syscalls

/// A range of whole batches in a file, which can be sent to a socket without being parsed.
///
/// The bytes stay unchanged while the slice lives, even if the log is truncated or deleted.
package struct FileSlice: Sendable {
    package let file: any DiskFile
    package let offset: Int
    package let count: Int
    /// Whether the first batch may have no record from the offset on for which it was found.
    package var mayBeginWithGap: Bool = false
    /// Tells the log that there is a reader, so that it does not cut this file.
    private let lease: ReaderLease?

    package init(file: any DiskFile, offset: Int, count: Int) {
        self.init(file: file, offset: offset, count: count, lease: nil)
    }

    package init(file: any DiskFile, offset: Int, count: Int, lease: ReaderLease?) {
        self.file = file
        self.offset = offset
        self.count = count
        self.lease = lease
    }

    /// The batches at these positions of the file, which lie within the slice.
    package func part(at positions: Range<Int>) -> FileSlice {
        FileSlice(file: file, offset: positions.lowerBound, count: positions.count, lease: lease)
    }

    /// Shows the header of each batch with its position in the file, until `body` returns false or one is damaged.
    package func forEachHeader(_ body: (RecordBatchHeader, Int) -> Bool) throws(Errno) {
        var scan = HeaderScan(file, from: offset, to: offset + count, chunk: 4096)
        while let next = try scan.next(), body(next.header, next.position) {}
    }
}

/// A token that every reader of a log retains; if the log holds the only reference, it has no readers.
package final class ReaderLease: Sendable {
    package init() {}
}
