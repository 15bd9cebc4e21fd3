import Syscalls

/// Collects the objects of a folder in the order of their keys.
struct FolderWalk {
    /// The most objects that one call of ``ObjectStore/list(_:after:)`` returns.
    static let limit = 1000

    let folder: String
    let prefix: String
    let after: String
    private(set) var found: [StoredObject] = []

    /// Visits the folder whose keys begin with `path`, which is empty or ends with a slash.
    mutating func visit(_ path: String) throws(Errno) {
        // The walk starts in the prefix's own folder, because the folders above it may be large.
        if path.isEmpty, let slash = prefix.lastIndex(of: "/"),
            ObjectKey.isValid(String(prefix[..<slash])),
            (try? FileSystem.isDirectory("\(folder)/\(prefix[..<slash])")) == true
        {
            return try visit(String(prefix[...slash]))
        }
        let names: [(name: String, isDirectory: Bool)]
        do throws(Errno) {
            names = try FileSystem.list("\(folder)/\(path)")
        } catch .noSuchFile where !path.isEmpty {
            return  // It was deleted meanwhile.
        }
        // A folder sorts with its slash, as its objects do.
        let keys = names.map { path + $0.name + ($0.isDirectory ? "/" : "") }
        for key in keys.sorted(by: precedes) where found.count < Self.limit {
            if key.hasSuffix("/") {
                let isBefore = precedes(key, after) && !after.hasPrefix(key)
                let mayMatch = key.hasPrefix(prefix) || prefix.hasPrefix(key)
                if !isBefore, mayMatch, ObjectKey.isValid(String(key.dropLast())) { try visit(key) }
            } else if key.hasPrefix(prefix), precedes(after, key), ObjectKey.isValid(key) {
                try add(key)
            }
        }
    }

    /// Adds an object, and skips it only if it was deleted meanwhile.
    ///
    /// Other errors must be thrown, because a restore trusts the newest object in the list.
    private mutating func add(_ key: String) throws(Errno) {
        do throws(Errno) {
            let status = try FileSystem.status(of: "\(folder)/\(key)")
            found.append(StoredObject(key: key, size: status.size, modified: status.modified))
        } catch .noSuchFile {}
    }

    /// The order of S3: byte by byte.
    private func precedes(_ left: String, _ right: String) -> Bool {
        left.utf8.lexicographicallyPrecedes(right.utf8)
    }
}
