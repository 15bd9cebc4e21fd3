package import Syscalls

/// The files of a data directory, implemented by `PosixDisk` and by the simulation's disk.
///
/// Paths are relative to the disk's root, without a leading slash; `""` is the root itself. Nothing is durable until it
/// is synced: a file's bytes and size by ``DiskFile/sync()``, and the names in a directory (created, renamed or
/// removed) by ``syncDirectory(_:)``.
package protocol Disk: AnyObject, Sendable {
    /// Opens a file for reading and writing.
    ///
    /// - Throws: `.noSuchFile` if the file does not exist and `mode` does not create it.
    func open(_ path: String, _ mode: OpenMode) throws(Errno) -> any DiskFile

    /// The names in a directory, in ascending order of their bytes.
    func list(_ directory: String) throws(Errno) -> [DirectoryEntry]

    /// Creates a directory, unless it exists already; its parent must exist.
    func makeDirectory(_ path: String) throws(Errno)

    /// Renames a file or a directory; an existing file at the new name is replaced atomically.
    func rename(_ path: String, to newPath: String) throws(Errno)

    /// Removes a file, if it exists; its open descriptors stay usable.
    func remove(_ path: String) throws(Errno)

    /// Removes a directory recursively, if it exists.
    func removeTree(_ path: String) throws(Errno)

    /// Makes the names in a directory durable.
    func syncDirectory(_ path: String) throws(Errno)

    /// Like ``syncDirectory(_:)`` but never times out, for a thread that can afford to block.
    func syncDirectoryWithoutTimeout(_ path: String) throws(Errno)

    /// From now on, a sync throws `.inProgress` instead of blocking on a hung disk, except for syncs in `directory`.
    ///
    /// A sync that timed out has lost no data, and can be retried.
    func enableSyncTimeouts(sparing directory: String)

    /// The disk operations that are in progress.
    var calls: PendingCalls { get }

    /// Returns the file system's capacity and the bytes that are available to an unprivileged user.
    func space() throws(Errno) -> (total: Int64, available: Int64)

    /// How many bytes a file can have; a write beyond that throws `.fileTooLarge`.
    var maxFileBytes: Int { get }
}

/// How a file is opened.
package enum OpenMode: Sendable {
    /// Opens an existing file read-only.
    case read
    /// Opens an existing file for reading and writing.
    case write
    /// Creates the file if it does not exist.
    case create
    /// Creates the file, or truncates an existing one to zero bytes.
    case truncate
}

/// A name in a directory.
package struct DirectoryEntry: Hashable, Sendable {
    package let name: String
    package let isDirectory: Bool

    package init(name: String, isDirectory: Bool) {
        self.name = name
        self.isDirectory = isDirectory
    }
}

/// An open file, which is closed when its last reference is released.
///
/// A removed file stays usable until then. Reads and writes continue after a short transfer or EINTR.
package protocol DiskFile: AnyObject, Sendable {
    /// The descriptor for sendfile(2), or nil where the kernel does not have all of the file.
    var descriptor: CInt? { get }

    /// Whether the file was removed, and takes room on the disk only because it is open.
    var isDeleted: Bool { get }

    /// Returns the file's size, its allocated disk space and its modification time.
    func status() throws(Errno) -> FileStatus

    /// Fills `buffer` from the position `offset`.
    ///
    /// - Returns: the number of bytes read; fewer than asked only at the end of the file.
    func read(into buffer: inout MutableRawSpan, at offset: Int) throws(Errno) -> Int

    /// Writes all of `bytes` at the position `offset`, into the page cache.
    ///
    /// After an error it is unknown how much was written.
    func write(_ bytes: RawSpan, at offset: Int) throws(Errno)

    /// Writes the bytes that wait in this process into the page cache.
    func flush() throws(Errno)

    /// Turns direct I/O on or off, if the file system supports it; direct writes still need a sync.
    ///
    /// Direct writes must cover whole 4 KiB blocks, from memory with the same alignment. An unaligned write turns
    /// direct I/O off.
    func bypassCache(_ bypasses: Bool)

    /// Truncates or extends the file to `size`, and frees the space that was preallocated beyond that size.
    func truncate(to size: Int) throws(Errno)

    /// Changes the time of the last write; the next write changes it again.
    func setModified(_ time: Timestamp) throws(Errno)

    /// Preallocates `count` bytes at `offset` without changing the file's size, if the file system supports that.
    ///
    /// - Returns: whether later writes to this range are guaranteed to find disk space.
    @discardableResult
    func reserve(_ count: Int, at offset: Int) throws(Errno) -> Bool

    /// Asks the kernel to start writing back dirty pages, without waiting for them.
    func startWriteBack() throws(Errno)

    /// Makes the file's bytes and size durable (fdatasync).
    ///
    /// After an error, all writes since the last successful sync may be lost, even if a later sync succeeds: the kernel
    /// may have marked the unwritten pages clean (ST3).
    func sync() throws(Errno)

    /// Syncs without the timeout of ``Disk/enableSyncTimeouts(sparing:)``.
    func syncWithoutTimeout() throws(Errno)
}

extension DiskFile {
    /// For a file whose syncs have no timeout anyway.
    package func syncWithoutTimeout() throws(Errno) { try sync() }

    /// For a file that takes no room on a real disk.
    package var isDeleted: Bool { false }

    /// For a file that buffers nothing.
    package func flush() throws(Errno) {}

    /// For a file that has no kernel behind it.
    package func bypassCache(_ bypasses: Bool) {}
}
