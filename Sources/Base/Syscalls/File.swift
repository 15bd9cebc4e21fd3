import CShims
import Glibc

/// How a file is opened.
package struct OpenOptions: OptionSet, Sendable {
    package let rawValue: CInt

    package init(rawValue: CInt) {
        self.rawValue = rawValue
    }

    /// Without it the file is only read.
    package static let write = OpenOptions(rawValue: O_RDWR)
    /// The file is made where it is not there.
    package static let create = OpenOptions(rawValue: O_CREAT)
    /// The file is cut to nothing.
    package static let truncate = OpenOptions(rawValue: O_TRUNC)
}

/// What a file system knows of a file.
package struct FileStatus: Equatable, Sendable {
    /// Its size in bytes.
    package let size: Int
    /// The bytes of the disk that it takes, those reserved beyond its end included.
    package let allocated: Int
    /// The time of the last write.
    package let modified: Timestamp

    package init(size: Int, allocated: Int, modified: Timestamp) {
        self.size = size
        self.allocated = allocated
        self.modified = modified
    }
}

extension FileDescriptor {
    /// Opens a file.
    package static func open(
        _ path: String, _ options: OpenOptions = [], permissions: UInt32 = 0o644
    ) throws(Errno) -> FileDescriptor {
        FileDescriptor(
            owning: try call { unsafe shims_open(path, options.rawValue, permissions) })
    }

    /// Opens a file for reading by the bytes of its path, which need not be UTF-8.
    package static func open(path: [UInt8]) throws(Errno) -> FileDescriptor {
        let path = path.map { CChar(truncatingIfNeeded: $0) } + [0]
        return FileDescriptor(owning: try call { unsafe shims_open(path, 0, 0) })
    }

    /// What the file system knows of the file.
    package func status() throws(Errno) -> FileStatus {
        var status = stat()
        _ = try call { unsafe fstat(rawValue, &status) }
        return FileStatus(status)
    }

    /// Whether the file has no name left, so that its room on the disk is freed when it is closed.
    package var isDeleted: Bool {
        var status = stat()
        return unsafe fstat(rawValue, &status) == 0 && status.st_nlink == 0
    }

    /// Changes the time of the last write that ``status()`` reports.
    package func setModified(_ time: Timestamp) throws(Errno) {
        let time = timespec(
            tv_sec: Int(time.rawValue / 1000), tv_nsec: Int(time.rawValue % 1000) * 1_000_000)
        _ = try call { unsafe futimens(rawValue, [time, time]) }
    }

    /// Fills `buffer` from the position `offset`.
    ///
    /// - Returns: the number of bytes read; fewer than asked only at the end of the file.
    package func read(into buffer: inout MutableRawSpan, at offset: Int) throws(Errno) -> Int {
        try unsafe buffer.withUnsafeMutableBytes { bytes throws(Errno) in
            var filled = 0
            while filled < bytes.count {
                let rest = unsafe UnsafeMutableRawBufferPointer(rebasing: bytes[filled...])
                let count = try call {
                    unsafe pread(rawValue, rest.baseAddress, rest.count, offset + filled)
                }
                guard count > 0 else { break }
                filled += count
            }
            return filled
        }
    }

    /// Writes all of `bytes` at the position `offset`, into the page cache.
    ///
    /// After an error it is unknown how much was written.
    package func write(_ bytes: RawSpan, at offset: Int) throws(Errno) {
        try unsafe bytes.withUnsafeBytes { buffer throws(Errno) in
            var written = 0
            while written < buffer.count {
                let rest = unsafe UnsafeRawBufferPointer(rebasing: buffer[written...])
                written += try call {
                    unsafe pwrite(rawValue, rest.baseAddress, rest.count, offset + written)
                }
            }
        }
    }

    /// Reads once, at most so much as `buffer` holds, from where the descriptor stands.
    ///
    /// - Returns: the number of bytes; 0 at the end.
    package func read(into buffer: inout MutableRawSpan) throws(Errno) -> Int {
        try unsafe buffer.withUnsafeMutableBytes { bytes throws(Errno) in
            try call { unsafe Glibc.read(rawValue, bytes.baseAddress, bytes.count) }
        }
    }

    /// Writes all of `bytes` where the descriptor stands.
    package func write(_ bytes: RawSpan) throws(Errno) {
        try unsafe bytes.withUnsafeBytes { buffer throws(Errno) in
            var written = 0
            while written < buffer.count {
                let rest = unsafe UnsafeRawBufferPointer(rebasing: buffer[written...])
                written += try call { unsafe Glibc.write(rawValue, rest.baseAddress, rest.count) }
            }
        }
    }

    /// Cuts or extends the file to `size`.
    package func truncate(to size: Int) throws(Errno) {
        _ = try call { ftruncate(rawValue, size) }
    }

    /// Reserves room on the disk for `count` bytes at `offset`, without changing the file's size.
    ///
    /// - Throws: `.notSupported` where the file system cannot.
    package func reserve(_ count: Int, at offset: Int) throws(Errno) {
        _ = try call { shims_reserve(rawValue, Int64(offset), Int64(count)) }
    }

    /// Lets reads and writes bypass the page cache (O_DIRECT), or ends that.
    ///
    /// - Returns: whether they did before.
    @discardableResult
    package func setDirect(_ isDirect: Bool) throws(Errno) -> Bool {
        try call { shims_set_direct(rawValue, isDirect ? 1 : 0) } == 1
    }

    /// Asks the kernel to begin writing out what is dirty, and waits for nothing.
    package func startWriteBack() throws(Errno) {
        _ = try call { shims_start_write_back(rawValue) }
    }

    /// Makes the file's bytes and size durable (fdatasync).
    package func synchronizeData() throws(Errno) {
        _ = try call { fdatasync(rawValue) }
    }

    /// Makes the file with all that is known of it durable (fsync); for a directory: its names.
    package func synchronize() throws(Errno) {
        _ = try call { fsync(rawValue) }
    }

    /// Takes the file's lock, which goes with the descriptor.
    ///
    /// It is both that of flock(2) and that of fcntl(2), which Java takes: the two do not see each other.
    ///
    /// - Returns: false where another process has it.
    package func tryLock() throws(Errno) -> Bool {
        do {
            _ = try call { flock(rawValue, LOCK_EX | LOCK_NB) }
            _ = try call { shims_lock(rawValue) }
            return true
        } catch .wouldBlock {
            return false
        }
    }
}

extension FileSystem {
    /// What the file system knows of a file, also of one that this process may not read.
    package static func status(of path: String) throws(Errno) -> FileStatus {
        var status = stat()
        _ = try call { unsafe fstatat(AT_FDCWD, path, &status, 0) }
        return FileStatus(status)
    }
}

extension FileStatus {
    fileprivate init(_ status: stat) {
        let modified = status.st_mtim
        self.init(
            size: Int(status.st_size), allocated: Int(status.st_blocks) * 512,
            modified: Timestamp(
                rawValue: Int64(modified.tv_sec) * 1000 + Int64(modified.tv_nsec) / 1_000_000))
    }
}
