import KafkaProtocol
import LogEngine
import Syscalls

/// Cached chunks from the object store, each in a file of its own so that it can be served like a local segment.
///
/// The files are never synced, and the directory is emptied at startup.
struct ChunkFiles: Sendable {
    private let directory: String
    private let files: OpenFiles
    /// Chunks stay for hours, and most are read once, so only a few keep a descriptor.
    private let openChunks: OpenFiles
    /// No name is used twice: a reader may still have a slice of an earlier file of the chunk.
    private let fileCount = Lock(0)

    init(in directory: String, _ files: OpenFiles) throws(Errno) {
        self.directory = directory
        self.files = files
        openChunks = OpenFiles(on: files.disk, limit: 16, within: files.descriptors)
        try files.disk.removeTree(directory)
        try files.disk.makeDirectory(directory)
    }

    /// Stores the batches of a chunk, after their checksums were found right (TI7).
    ///
    /// - Returns: nil if they are damaged, or do not lie in these offsets.
    func store(
        _ bytes: [UInt8], from baseOffset: Offset, to endOffset: Offset
    ) throws(Errno) -> ClosedSegment? {
        let file = SegmentFile(try newPath(), in: openChunks)
        do throws(Errno) {
            // If no descriptor is free, the logs give up one of theirs.
            let opened = try files.open(file.path, .truncate)
            try opened.write(bytes, at: 0)
            var scan = BatchScan(opened, from: 0, to: bytes.count)
            var next = baseOffset
            while let header = try scan.next(notBelow: next, isDense: false) {
                next = header.nextOffset
            }
            guard scan.position == bytes.count, next <= endOffset else {
                remove(file)
                return nil
            }
        } catch {
            remove(file)
            throw error
        }
        return ClosedSegment(
            baseOffset: baseOffset, endOffset: endOffset, size: bytes.count, file: file,
            directory: directory, files: files, indexInterval: Self.indexInterval)
    }

    /// The number of bytes between two rows of a cached chunk's index.
    private static let indexInterval = 16 << 10

    /// An empty file without a name: its room is free again when nobody holds it.
    func scratchFile() throws(Errno) -> any DiskFile {
        let path = try newPath()
        let file = try files.open(path, .truncate)
        try files.disk.remove(path)
        return file
    }

    private func newPath() throws(Errno) -> String {
        // An operator who needs room may have deleted the directory.
        try files.disk.makeDirectory(directory)
        let number = fileCount.withLock { count in
            count += 1
            return count
        }
        return "\(directory)/\(number)"
    }

    /// How many more bytes the disk has room for; nil if it does not say.
    var room: Int? { (try? files.disk.space()).map { Int($0.available) } }

    /// The size that a file can have.
    var maxFileBytes: Int { files.maxFileBytes }

    /// Removes a chunk.
    ///
    /// Slices of it can still be read.
    func remove(_ chunk: ClosedSegment) { remove(chunk.file) }

    private func remove(_ file: SegmentFile) {
        file.abandon()
        // What stays is removed by the next start.
        try? files.disk.remove(file.path)
    }
}
