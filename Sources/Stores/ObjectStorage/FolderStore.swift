package import Syscalls

/// Objects as files in a folder, which may be a shared file system.
///
/// An object is written under a temporary name, synced, and renamed, so a reader sees all of it or nothing.
package struct FolderStore: ObjectStore {
    private let folder: String
    private let wasOpened: Lock<Bool> = Lock(false)
    private let counted = Lock(StoreTraffic())
    /// The path of the last upload; while that exists, its folder has a durable name and need not be listed.
    private let lastPath: Lock<String> = Lock("")
    /// Holds the objects that are being written.
    ///
    /// No key leads there, because it begins with a dot.
    private var incoming: String { "\(folder)/.incoming" }

    package var traffic: StoreTraffic { counted.withLock { $0 } }

    /// Opens the folder, and creates it if it is missing.
    package init(_ folder: String) throws(ObjectStoreError) {
        self.folder = folder
        try open()
    }

    /// Opens the folder now if it can, and else before the first upload or list.
    init(whenPossible folder: String) {
        self.folder = folder
        try? open()
    }

    /// Creates the folder, but only once: if it disappears later, its file system was unmounted.
    private func open() throws(ObjectStoreError) {
        guard !wasOpened.withLock({ $0 }) else { return }
        do throws(Errno) {
            try FileSystem.makeDurableDirectories(incoming)
            wasOpened.withLock { $0 = true }
        } catch {
            throw .refused("\(folder) cannot be used as a folder: \(error)")
        }
    }

    package func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try ObjectKey.check(key)
        try open()
        let temporary = "\(incoming)/\(RandomBytes.integer())"
        do throws(ObjectStoreError) {
            try write(body, to: temporary)
            try attempt(key) { () throws(Errno) in try move(temporary, to: "\(folder)/\(key)") }
        } catch {
            try? FileSystem.remove(temporary)
            throw error
        }
        counted.withLock { $0.count(uploaded: body.count) }
    }

    package func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try ObjectKey.check(key)
        var bytes = [UInt8](repeating: 0, count: range.count)
        let count = try attempt(key) { () throws(Errno) in
            let file = try FileDescriptor.open("\(folder)/\(key)")
            var room = bytes.mutableSpan
            var rawRoom = unsafe room.mutableBytes
            return try file.read(into: &rawRoom, at: range.lowerBound)
        }
        guard count == range.count else {
            throw .damaged("\(key) ends before byte \(range.upperBound)")
        }
        counted.withLock { $0.count(downloaded: range.count) }
        return bytes
    }

    package func size(of key: String) throws(ObjectStoreError) -> Int { try object(key).size }

    /// The object as a list would have it.
    package func object(_ key: String) throws(ObjectStoreError) -> StoredObject {
        try ObjectKey.check(key)
        let status = try attempt(key) { () throws(Errno) in
            let path = "\(folder)/\(key)"
            guard try !FileSystem.isDirectory(path) else { throw .isDirectory }
            return try FileDescriptor.open(path).status()
        }
        counted.withLock { $0.count() }
        return StoredObject(key: key, size: status.size, modified: status.modified)
    }

    package func delete(_ keys: [String]) throws(ObjectStoreError) {
        var refusals = DeferredRefusal()
        for key in keys {
            try refusals.note { () throws(ObjectStoreError) in try delete(key) }
        }
        try refusals.check()
    }

    private func delete(_ key: String) throws(ObjectStoreError) {
        try ObjectKey.check(key)
        try attempt(key) { () throws(Errno) in
            do throws(Errno) {
                try FileSystem.remove("\(folder)/\(key)")
            } catch .notDirectory, .isDirectory {}
        }
        deleteEmptyFolders(above: key)
        counted.withLock { $0.count() }
    }

    package func list(
        _ prefix: String, after key: String?
    ) throws(ObjectStoreError) -> [StoredObject] {
        try open()
        var walk = FolderWalk(folder: folder, prefix: prefix, after: key ?? "")
        try attempt(folder) { () throws(Errno) in try walk.visit("") }
        counted.withLock { $0.count() }
        return walk.found
    }

    package func deleteUploads(under _: String, before time: Timestamp) throws(ObjectStoreError) {
        try attempt(folder) { () throws(Errno) in
            for (name, _) in try FileSystem.list(incoming) {
                let path = "\(incoming)/\(name)"
                // An upload that has finished since the listing no longer has a temporary file.
                guard let status = try? FileDescriptor.open(path).status(), status.modified < time
                else { continue }
                try FileSystem.remove(path)
            }
        }
    }

    private func write(_ body: any ObjectBody, to path: String) throws(ObjectStoreError) {
        let piece = 1 << 20
        let file = try attempt(path) { () throws(Errno) in
            try FileDescriptor.open(path, [.write, .create, .truncate])
        }
        for start in stride(from: 0, to: body.count, by: piece) {
            let bytes = try body.piece(start..<min(start + piece, body.count))
            try attempt(path) { () throws(Errno) in
                try file.write(unsafe bytes.span.bytes, at: start)
            }
        }
        try attempt(path) { () throws(Errno) in try file.synchronize() }
    }

    /// Renames durably.
    ///
    /// Another call may delete the folder in between because it is still empty.
    private func move(_ temporary: String, to path: String) throws(Errno) {
        let parent = FileSystem.parent(of: path)
        let last: String = lastPath.withLock { $0 }
        for attempt in 1... {
            do throws(Errno) {
                if !FileSystem.exists(last) || FileSystem.parent(of: last) != parent {
                    try FileSystem.makeDurableDirectories(parent)
                }
                try FileSystem.rename(temporary, to: path)
                lastPath.withLock { $0 = path }
                return try FileSystem.syncDirectory(parent)
            } catch .noSuchFile where attempt < 10 && FileSystem.exists(temporary) {}
        }
    }

    /// Deletes the folders that a deleted object leaves empty.
    private func deleteEmptyFolders(above key: String) {
        var path = key
        while let slash = path.lastIndex(of: "/") {
            path = String(path[..<slash])
            guard (try? FileSystem.removeDirectory("\(folder)/\(path)")) != nil else { return }
        }
    }

    /// Runs `body`, and says what its error means to users of the store.
    ///
    /// An object is missing only if the folder is there: its file system may not be mounted.
    private func attempt<Value: ~Copyable>(
        _ name: String, _ body: () throws(Errno) -> Value
    ) throws(ObjectStoreError) -> Value {
        do throws(Errno) {
            return try body()
        } catch {
            let failure: ObjectStoreError =
                switch error {
                case .noSuchFile, .notDirectory, .isDirectory:
                    FileSystem.exists(incoming) ? .notFound : .unavailable("\(folder) is missing")
                case .permissionDenied, .readOnlyFileSystem:
                    .refused("\(name) cannot be used: permission denied or read-only")
                default: .unavailable("\(name): \(error)")
                }
            if !failure.isLoss { counted.withLock { $0.errors += 1 } }
            throw failure
        }
    }
}
