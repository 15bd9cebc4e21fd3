package import Syscalls

/// A file of a segment, open while it is in use.
package final class SegmentFile: Sendable {
    /// What ``OpenFiles`` keeps of the file, because a weak reference would slow down each use of it.
    typealias Handle = Lock<State>

    struct State {
        var path: String
        var file: (any DiskFile)?
        /// The same file, if it is open for writing.
        var writer: BufferedFile?
        /// It may not be closed: it is dirty, or its name is gone.
        var isPinned = false
        var isDetached = false
        var isAbandoned = false
        var wasUsed = false
        /// The file's index in the ring of ``OpenFiles``.
        var place = -1

        /// The open file, unless it cannot be used in this mode.
        func file(for mode: OpenMode) -> (any DiskFile)? {
            mode == .read || writer != nil || isDetached ? file : nil
        }

        /// Closes the file unless it is pinned, has a tail, or was used since it was asked last.
        ///
        /// Closing a file that somebody else holds frees no descriptor yet, and the next append would open a second one.
        mutating func closeIfCold(sparingShared: Bool) -> Bool {
            guard !isPinned, writer?.hasTail != true else { return false }
            guard !wasUsed else {
                wasUsed = false
                return false
            }
            file = nil
            if sparingShared, writer != nil, !isKnownUniquelyReferenced(&writer) {
                file = writer
                return false
            }
            writer = nil
            return true
        }
    }

    private let state: Handle
    private let files: OpenFiles

    package init(_ path: String, in files: OpenFiles) {
        state = Lock(State(path: path))
        self.files = files
    }

    deinit { abandon() }

    package var path: String { state.withLock { $0.path } }

    /// Opens the file for writing, for as long as somebody else keeps it.
    var opener: @Sendable () -> (any DiskFile)? {
        { [state, disk = files.disk] in
            let known: State = state.withLock { $0 }
            guard !known.isAbandoned else { return nil }
            return known.file(for: .write) ?? (try? disk.open(known.path, .write))
        }
    }

    /// The open file; a closed one is opened in `mode`.
    ///
    /// A file that a reader has opened is opened again for its first writer. A detached one never is: its
    /// path may be that of another file.
    package func opened(_ mode: OpenMode = .write) throws(Errno) -> any DiskFile {
        let known = state.withLock { state in
            state.wasUsed = true
            return state.file(for: mode)
        }
        if let known { return known }
        let opened = try open(mode)
        let (file, isFirst) = try state.withLock { state throws(Errno) in
            guard !state.isAbandoned else { throw .noSuchFile }
            // Another thread may have opened it meanwhile.
            if let known = state.file(for: mode) { return (known, false) }
            let isFirst = state.file == nil
            state.writer = mode == .read ? nil : BufferedFile(opened)
            let file: any DiskFile = state.writer ?? opened
            state.file = file
            return (file, isFirst)
        }
        if isFirst { files.opened(state) }
        return file
    }

    private func open(_ mode: OpenMode) throws(Errno) -> any DiskFile {
        let tried = path
        do throws(Errno) {
            return try files.open(tried, mode)
        } catch .noSuchFile {
            // It may have got another name meanwhile.
            guard path != tried else { throw .noSuchFile }
            return try open(mode)
        }
    }

    /// Keeps the file open until ``unpin()``, and returns it if it is open for writing.
    @discardableResult
    func pin() -> BufferedFile? {
        state.withLock { state in
            state.isPinned = true
            state.wasUsed = true
            return state.writer
        }
    }

    /// Writes the file's tail, if it has one.
    func flush() throws(Errno) { try state.withLock { $0.writer }?.flush() }

    func unpin() {
        state.withLock { $0.isPinned = false }
    }

    /// Gives the file another name on the disk.
    func rename(to newPath: String) throws(Errno) {
        try state.withLock { state throws(Errno) in
            try files.disk.rename(state.path, to: newPath)
            state.path = newPath
        }
    }

    /// Pins the file open for those who hold a reference, because its path is about to be removed or reused.
    func detach() throws(Errno) {
        _ = try opened(.read)
        state.withLock { state in
            state.isPinned = true
            state.isDetached = true
        }
        files.forget(state)
    }

    /// Closes the file for good: from now on its path may be that of another log's file.
    package func abandon() {
        state.withLock { $0.isAbandoned = true }
        close()
    }

    /// Closes the file for its owner; slices of it keep it open.
    func close() {
        let wasOpen = state.withLock { state in
            state.isPinned = false
            state.writer = nil
            defer { state.file = nil }
            return state.file != nil
        }
        if wasOpen { files.forget(state) }
    }
}
