package import Bytes
package import ObjectStorage
package import Syscalls

/// Pages in the object store that describe a cluster, so that it can be restored without its disks.
///
/// Each version of a page is a new object, `strom-catalog/CLUSTER/PAGE/VERSION`, and
/// a listing finds the newest. Calls wait for the object store.
package struct MetadataBackup: Sendable {
    /// What the keys of all catalogs begin with.
    package static let root = "strom-catalog/"
    /// The page whose versions are empty, and tell by their names who has used the cluster's name.
    package static let marks = "history"
    /// The previous version is kept as a fallback, in case the newest is damaged.
    private static let keptVersions = 2

    private let store: any ObjectStore
    private let prefix: String

    package init(of cluster: String, in store: any ObjectStore) {
        self.store = store
        prefix = "\(Self.root)\(cluster)/"
    }

    /// The clusters that have a metadata backup, and when each wrote to it last; the latest comes first.
    ///
    /// A cluster that runs and changes nothing writes only ``marks``.
    package static func clusters(
        in store: any ObjectStore, countingMarks: Bool = false
    ) throws(ObjectStoreError) -> [(name: String, modified: Timestamp)] {
        let times = try store.listAll(root).compactMap { object in
            let parts = object.key.dropFirst(root.count).split(separator: "/")
            let counts = parts.count >= 2 && (countingMarks || parts[1] != marks)
            return counts ? (String(parts[0]), object.modified) : nil
        }
        return Dictionary(times, uniquingKeysWith: max).map { (name: $0.key, modified: $0.value) }
            .sorted { ($0.modified, $0.name) > ($1.modified, $1.name) }
    }

    /// A stored version of a page.
    package struct Version: Sendable, Equatable {
        package let key: String
        package let page: String
        package let numbers: [Int64]
        package let id: Uuid
        package let modified: Timestamp

        fileprivate init?(_ object: StoredObject) {
            let parts = Array(object.key.split(separator: "/").suffix(2))
            guard parts.count == 2, let id = Uuid(String(parts[1].suffix(22))) else { return nil }
            key = object.key
            page = String(parts[0])
            self.id = id
            modified = object.modified
            numbers = parts[1].dropLast(22).split(separator: "-").compactMap { Int64($0) }
        }
    }

    /// All versions of the pages whose names begin with `name`.
    package func versions(of name: String = "") throws(ObjectStoreError) -> [Version] {
        try store.listAll(prefix + name).compactMap(Version.init)
    }

    /// Stores a version of a page, and returns its key.
    @discardableResult
    package func add(
        _ page: String, version: [Int64], as id: Uuid, _ contents: RawSpan
    ) throws(ObjectStoreError) -> String {
        var writer = ChecksummedFrame.writer(.catalog, capacity: contents.byteCount)
        writer.write(contents)
        let numbers = version.map { ObjectKey.digits(max($0, 0)) + "-" }
        let key = "\(prefix)\(page)/\(numbers.joined())\(id)"
        try store.putAndCheck(key, ChecksummedFrame.seal(writer))
        return key
    }

    /// Stores a page, and deletes its old versions.
    ///
    /// Versions are compared number by number, so a late write of an old leader replaces nothing. The only writer of a
    /// page saves a listing if it passes the result of its last call as `known`.
    ///
    /// - Returns: the keys of the versions that are left; nil if the store may have more.
    @discardableResult
    package func write(
        _ page: String, version: [Int64], as id: Uuid, _ contents: RawSpan, known: [String]? = nil
    ) throws(ObjectStoreError) -> [String]? {
        let key = try add(page, version: version, as: id, contents)
        do throws(ObjectStoreError) {
            let keys =
                if let known { (known + [key]).sorted() } else {
                    try store.listAll("\(prefix)\(page)/").map(\.key)
                }
            try store.delete(keys.dropLast(Self.keptVersions))
            return keys.suffix(Self.keptVersions)
        } catch {
            // The page is stored, and old versions do no harm.
            return nil
        }
    }

    /// The newest sound version of some pages.
    package struct Pages<Contents> {
        package fileprivate(set) var contents: [Contents] = []
        /// The version of each.
        package fileprivate(set) var versions: [Version] = []
        /// When the last of them was stored.
        package fileprivate(set) var modified = Timestamp(rawValue: 0)
        /// The keys of newer versions that are damaged.
        package fileprivate(set) var damaged: [String] = []
    }

    /// Reads the pages whose names begin with `name`; `decode` returns nil for contents that are damaged.
    package func read<Contents>(
        _ name: String, _ decode: (RawSpan) -> Contents?
    ) throws(ObjectStoreError) -> Pages<Contents> {
        for _ in 0..<3 {
            // A cluster that runs deletes versions between the listing and the read.
            do throws(ObjectStoreError) { return try readOnce(name, decode) } catch .notFound {}
        }
        return try readOnce(name, decode)
    }

    private func readOnce<Contents>(
        _ name: String, _ decode: (RawSpan) -> Contents?
    ) throws(ObjectStoreError) -> Pages<Contents> {
        var done: Set<Substring> = []
        var pages = Pages<Contents>()
        for object in try store.listAll(prefix + name).reversed() {
            let page = object.key[..<(object.key.lastIndex(of: "/") ?? object.key.endIndex)]
            guard !done.contains(page) else { continue }
            let bytes = try store.read(object.key, in: 0..<object.size)
            let span = unsafe bytes.span.bytes
            var reader = ByteReader(span)
            ChecksummedFrame.open(.catalog, &reader, of: span)
            let contents = reader.readBytes(reader.remaining)
            guard !reader.failed, let version = Version(object), let decoded = decode(contents)
            else {
                pages.damaged.append(object.key)
                continue
            }
            done.insert(page)
            pages.contents.append(decoded)
            pages.versions.append(version)
            pages.modified = max(pages.modified, object.modified)
        }
        return pages
    }
}
