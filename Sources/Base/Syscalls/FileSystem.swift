import CShims
import Glibc

/// The names on the disk: directories, renames, removals, and small files read and written whole.
///
/// Nothing here is durable before ``syncDirectory(_:)``.
package enum FileSystem {
    /// Whether there is something of that name.
    package static func exists(_ path: String) -> Bool {
        unsafe access(path, F_OK) == 0
    }

    /// Whether this process may write there.
    package static func isWritable(_ path: String) -> Bool {
        unsafe access(path, W_OK) == 0
    }

    /// Whether the name is a directory's; it throws where there is none.
    package static func isDirectory(_ path: String) throws(Errno) -> Bool {
        try call { unsafe shims_is_directory(path) } == 1
    }

    /// The names in a directory but `.` and `..`, in no order, and at most so many.
    package static func list(
        _ path: String, upTo limit: Int = .max
    ) throws(Errno) -> [(name: String, isDirectory: Bool)] {
        guard let stream = unsafe opendir(path) else { throw Errno(rawValue: errno) }
        defer { unsafe closedir(stream) }
        var names: [(name: String, isDirectory: Bool)] = []
        errno = 0
        while names.count < limit, let entry = unsafe readdir(stream) {
            // In place: an entry is only as long as its name, so a copy of the field could read past the buffer.
            let name = unsafe withUnsafeBytes(of: &entry.pointee.d_name) { bytes in
                unsafe String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            let kind = unsafe Int(entry.pointee.d_type)
            guard name != ".", name != ".." else { continue }
            // Some file systems do not tell the kind (DT_UNKNOWN, 0), and a link (10) may lead to
            // either.
            let isUnclear = kind == 0 || kind == 10
            let isDirectory =
                isUnclear ? (try? Self.isDirectory("\(path)/\(name)")) ?? false : kind == 4
            names.append((name, isDirectory))
            errno = 0
        }
        guard errno == 0 else { throw Errno(rawValue: errno) }
        return names
    }

    /// Makes a directory; its parent must exist.
    ///
    /// One that is there already is fine.
    package static func makeDirectory(_ path: String, permissions: UInt32 = 0o755) throws(Errno) {
        do {
            _ = try call { unsafe mkdir(path, permissions) }
        } catch .fileExists {
            guard try isDirectory(path) else { throw .notDirectory }
        }
    }

    /// Makes a directory and those above it that are missing.
    package static func makeDirectories(_ path: String) throws(Errno) {
        do {
            try makeDirectory(path)
        } catch .noSuchFile {
            guard let slash = path.lastIndex(of: "/"), slash > path.startIndex else {
                throw .noSuchFile
            }
            try makeDirectories(String(path[..<slash]))
            try makeDirectory(path)
        }
    }

    /// As ``makeDirectories(_:)``; the names are durable on return.
    ///
    /// The name of each directory is synced before the next is created in it. So of the directories that a
    /// killed process has left, only an empty one may lack that.
    package static func makeDurableDirectories(_ path: String) throws(Errno) {
        let above = parent(of: path)
        if !exists(path) {
            if above != path { try makeDurableDirectories(above) }
            try makeDirectory(path)
        } else if try !list(path, upTo: 1).isEmpty {
            return
        }
        // Not every file system lets a directory be synced, nor everybody; most names are older anyway.
        try? syncDirectory(above)
    }

    /// Renames a file or a directory; a file at the new name is replaced at once.
    package static func rename(_ path: String, to newPath: String) throws(Errno) {
        _ = try call { unsafe Glibc.rename(path, newPath) }
    }

    /// Removes a file; open descriptors of it stay usable.
    ///
    /// One that is not there is fine.
    package static func remove(_ path: String) throws(Errno) {
        do {
            _ = try call { unsafe unlink(path) }
        } catch .noSuchFile {}
    }

    /// Removes an empty directory.
    package static func removeDirectory(_ path: String) throws(Errno) {
        _ = try call { unsafe rmdir(path) }
    }

    /// Removes a directory and all that is in it.
    ///
    /// One that is not there is fine.
    package static func removeTree(_ path: String) throws(Errno) {
        let names: [(name: String, isDirectory: Bool)]
        do {
            names = try list(path)
        } catch .noSuchFile {
            return
        }
        for (name, isDirectory) in names {
            let inside = "\(path)/\(name)"
            if isDirectory, !isLink(inside) {
                try removeTree(inside)
            } else {
                try remove(inside)
            }
        }
        do {
            try removeDirectory(path)
        } catch .noSuchFile {}
    }

    /// How large a file of this process can get (`ulimit -f`).
    ///
    /// After the first call, a write beyond that throws `.fileTooLarge`. Before it, the kernel ends the
    /// process.
    package static func maxFileBytes() -> Int {
        Int(shims_largest_file())
    }

    /// Makes the names in a directory durable.
    package static func syncDirectory(_ path: String) throws(Errno) {
        try FileDescriptor.open(path).synchronize()
    }

    /// The bytes of the file system: how many there are, and how many an ordinary user may take.
    ///
    /// Both are `Int64.max` where the file system has no limit, such as a tmpfs without a size.
    package static func space(at path: String) throws(Errno) -> (total: Int64, available: Int64) {
        var total: Int64 = 0
        var available: Int64 = 0
        _ = try call { unsafe shims_space(path, &total, &available) }
        return (total, available)
    }

    /// The bytes of a whole small file.
    package static func contents(of path: String) throws(Errno) -> [UInt8] {
        try contents(of: FileDescriptor.open(path))
    }

    /// All that is left to read in an open file or a pipe.
    package static func contents(of file: borrowing FileDescriptor) throws(Errno) -> [UInt8] {
        // Files of /proc have no size, so it only says how much to read at once.
        var chunk = [UInt8](repeating: 0, count: max(try file.status().size, 4095) + 1)
        var bytes: [UInt8] = []
        while true {
            var room = chunk.mutableSpan
            var rawRoom = unsafe room.mutableBytes
            let count = try file.read(into: &rawRoom)
            bytes.append(contentsOf: chunk.prefix(count))
            guard count > 0 else { return bytes }
        }
    }

    /// Replaces a small file: afterwards it holds `bytes`, durably, or what it held before.
    ///
    /// Written beside it as `path.tmp`, synced, and renamed; then the directory is synced.
    package static func replace(_ path: String, with bytes: [UInt8]) throws(Errno) {
        let temporary = path + ".tmp"
        let file = try FileDescriptor.open(temporary, [.write, .create, .truncate])
        try file.write(unsafe bytes.span.bytes, at: 0)
        try file.synchronize()
        try rename(temporary, to: path)
        try syncDirectory(parent(of: path))
    }

    /// Creates or replaces a small file that only its owner can read, such as a private key.
    package static func writeSecret(_ path: String, _ bytes: [UInt8]) throws(Errno) {
        let temporary = path + ".tmp"
        try remove(temporary)
        let flags = O_WRONLY | O_CREAT | O_EXCL
        let file = FileDescriptor(
            owning: try call { unsafe shims_open(temporary, flags, 0o600) })
        try file.write(unsafe bytes.span.bytes, at: 0)
        try file.synchronize()
        try rename(temporary, to: path)
        try syncDirectory(parent(of: path))
    }

    /// Leaves permissions on a file or a directory to its owner only.
    package static func makePrivate(_ path: String) throws(Errno) {
        var status = stat()
        _ = try call { unsafe stat(path, &status) }
        guard status.st_mode & 0o077 != 0 else { return }
        _ = try call { unsafe chmod(path, status.st_mode & 0o7700) }
    }

    /// The path from the root of the file system, whether there is a file or not.
    package static func absolutePath(_ path: String) -> String {
        guard !path.hasPrefix("/"), let bytes = unsafe getcwd(nil, 0) else { return path }
        defer { unsafe free(bytes) }
        let directory = unsafe String(cString: bytes)
        return directory == "/" ? "/\(path)" : "\(directory)/\(path)"
    }

    /// The absolute path of an existing file, without symbolic links, `.` and `..`.
    package static func realPath(_ path: String) throws(Errno) -> String {
        guard let bytes = unsafe realpath(path, nil) else { throw Errno(rawValue: errno) }
        defer { unsafe free(bytes) }
        return unsafe String(cString: bytes)
    }

    /// The directory that a path lies in.
    package static func parent(of path: String) -> String {
        guard let slash = path.lastIndex(of: "/") else { return "." }
        return slash == path.startIndex ? "/" : String(path[..<slash])
    }

    private static func isLink(_ path: String) -> Bool {
        var status = stat()
        return unsafe lstat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFLNK
    }
}
