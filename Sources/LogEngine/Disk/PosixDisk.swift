package import Syscalls
package import Telemetry

/// A directory of the machine's file system as a ``Disk``.
package final class PosixDisk: Disk {
    /// The path of the root.
    package let root: String
    package let maxFileBytes = FileSystem.maxFileBytes()
    package let calls = PendingCalls()
    private let timeout: SyncTimeout
    private let syncs = Lock(Histogram())
    /// A descriptor for when no other is free.
    private let spare = Lock<PosixFile?>(nil)

    /// Counts the files of all disks that could not be opened, because the process had no descriptor left.
    package static let refusedOpens: Tally = Tally()

    package init(root: String) {
        self.root = root
        timeout = SyncTimeout(of: calls)
    }

    private func absolute(_ path: String) -> String {
        path.isEmpty ? root : "\(root)/\(path)"
    }

    package func open(_ path: String, _ mode: OpenMode) throws(Errno) -> any DiskFile {
        let options: OpenOptions =
            switch mode {
            case .read: []
            case .write: [.write]
            case .create: [.write, .create]
            case .truncate: [.write, .create, .truncate]
            }
        do throws(Errno) {
            return try opened(path, options)
        } catch {
            if error.isWantOfDescriptors { Self.refusedOpens.add(1) }
            throw options.contains(.create) ? error : refusal(error, of: path)
        }
    }

    /// Why something cannot be opened.
    ///
    /// Without a free descriptor the kernel does not look whether it is there at all: what a new log finds,
    /// which is nothing, would be taken for a disk that refuses.
    private func refusal(_ reason: Errno, of path: String) -> Errno {
        guard reason.isWantOfDescriptors else { return reason }
        do throws(Errno) {
            _ = try FileSystem.isDirectory(absolute(path))
        } catch {
            if error == .noSuchFile { return error }
        }
        return reason
    }

    /// How long each fdatasync took.
    package var syncTimes: Histogram { syncs.withLock { $0 } }

    package func list(_ directory: String) throws(Errno) -> [DirectoryEntry] {
        do throws(Errno) {
            return try FileSystem.list(absolute(directory))
                .map { DirectoryEntry(name: $0.name, isDirectory: $0.isDirectory) }
                .sorted { $0.name.utf8.lexicographicallyPrecedes($1.name.utf8) }
        } catch {
            throw refusal(error, of: directory)
        }
    }

    package func makeDirectory(_ path: String) throws(Errno) {
        let call = calls.begin()
        defer { calls.end(call) }
        try FileSystem.makeDirectory(
            absolute(path), permissions: PrivateFiles.contain(path) ? 0o700 : 0o755)
    }

    package func rename(_ path: String, to newPath: String) throws(Errno) {
        let call = calls.begin()
        defer { calls.end(call) }
        try FileSystem.rename(absolute(path), to: absolute(newPath))
    }

    package func remove(_ path: String) throws(Errno) {
        try FileSystem.remove(absolute(path))
    }

    package func removeTree(_ path: String) throws(Errno) {
        try FileSystem.removeTree(absolute(path))
    }

    package func enableSyncTimeouts(sparing directory: String) {
        timeout.enable(sparing: directory)
    }

    package func syncDirectory(_ path: String) throws(Errno) {
        try timeout.run(path) { [self] () throws(Errno) in try syncDirectoryWithoutTimeout(path) }
    }

    /// A descriptor is spared for it: where dirty files hold all others, they keep them until their directories
    /// are synced too.
    package func syncDirectoryWithoutTimeout(_ path: String) throws(Errno) {
        try timeout.checkUnreported(path)
        let call = calls.begin()
        defer { calls.end(call) }
        do throws(Errno) {
            try FileSystem.syncDirectory(absolute(path))
        } catch {
            guard error.isWantOfDescriptors else { throw error }
            return try spare.withLock { spare throws(Errno) in
                spare = nil
                defer { spare = try? opened("", []) }
                try FileSystem.syncDirectory(absolute(path))
            }
        }
        spare.withLock { spare in
            if spare == nil { spare = try? opened("", []) }
        }
    }

    private func opened(_ path: String, _ options: OpenOptions) throws(Errno) -> PosixFile {
        let call = calls.begin()
        defer { calls.end(call) }
        let permissions: UInt32 = PrivateFiles.contain(path) ? 0o600 : 0o644
        return PosixFile(
            try FileDescriptor.open(absolute(path), options, permissions: permissions), at: path,
            calls: calls,
            timeout: timeout, syncs: syncs)
    }

    package func space() throws(Errno) -> (total: Int64, available: Int64) {
        try FileSystem.space(at: root)
    }
}

/// An open file of the machine's.
private final class PosixFile: DiskFile {
    private let file: FileDescriptor
    private let path: String
    private let calls: PendingCalls
    private let timeout: SyncTimeout
    private let syncs: Lock<Histogram>
    /// The bytes that were written since the last sync began.
    private let unsynced = Tally()

    init(
        _ file: consuming FileDescriptor, at path: String, calls: PendingCalls,
        timeout: SyncTimeout, syncs: Lock<Histogram>
    ) {
        self.file = file
        self.path = path
        self.calls = calls
        self.timeout = timeout
        self.syncs = syncs
    }

    var descriptor: CInt? { file.rawValue }

    var isDeleted: Bool { file.isDeleted }

    func status() throws(Errno) -> FileStatus {
        try file.status()
    }

    func read(into buffer: inout MutableRawSpan, at offset: Int) throws(Errno) -> Int {
        try file.read(into: &buffer, at: offset)
    }

    func write(_ bytes: RawSpan, at offset: Int) throws(Errno) {
        let call = calls.begin()
        defer { calls.end(call) }
        unsynced.add(bytes.byteCount)
        do throws(Errno) {
            try file.write(bytes, at: offset)
        } catch {
            guard error == .invalidArgument, (try? file.setDirect(false)) == true else {
                throw error
            }
            try file.write(bytes, at: offset)
        }
    }

    func bypassCache(_ bypasses: Bool) { _ = try? file.setDirect(bypasses) }

    func truncate(to size: Int) throws(Errno) {
        let call = calls.begin()
        defer { calls.end(call) }
        try file.truncate(to: size)
    }

    func setModified(_ time: Timestamp) throws(Errno) {
        try file.setModified(time)
    }

    func reserve(_ count: Int, at offset: Int) throws(Errno) -> Bool {
        let call = calls.begin()
        defer { calls.end(call) }
        do {
            try file.reserve(count, at: offset)
            return true
        } catch .notSupported {
            return false
        }
    }

    func startWriteBack() throws(Errno) {
        let call = calls.begin(writing: unsynced.value)
        defer { calls.end(call) }
        try file.startWriteBack()
    }

    func sync() throws(Errno) {
        try timeout.run(path) { [self] () throws(Errno) in try syncWithoutTimeout() }
    }

    func syncWithoutTimeout() throws(Errno) {
        try timeout.checkUnreported(path)
        let call = calls.begin(writing: unsynced.take())
        defer { calls.end(call) }
        let begin = Instant.now()
        try file.synchronizeData()
        let nanoseconds = Instant.now().nanoseconds - begin.nanoseconds
        syncs.withLock { $0.add(nanoseconds: nanoseconds) }
    }
}
