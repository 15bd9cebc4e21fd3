package import Bytes
package import ObjectStorage

/// The keys of the write-ahead logs of a cluster.
package struct WalFolder: Sendable {
    /// The beginning of all its keys.
    package let path: String
    /// The beginning of the keys of the objects that carry records between zones.
    package let relayObjects: String

    /// `cluster` is the cluster's name in the object store.
    package init(of cluster: String) {
        path = "\(cluster)/wal/"
        relayObjects = "\(cluster)/parcels/"
    }

    /// The object by which nodes recognize their cluster's store.
    package var home: String { path + "home" }

    /// Throws unless the store is the one in which the controller has left the cluster's mark.
    package func checkHome(in store: any ObjectStore) throws(ObjectStoreError) {
        guard try !store.has(home) else { return }
        throw .refused(
            "it lacks \(home), so strom.tier names another store, or that object was deleted"
        )
    }

    /// The beginning of the keys of the objects with which nodes test the store.
    package var probes: String { path + "probe-" }

    /// Whether an object is needed only for a moment, so that one which stays was left by a crash.
    package func isTemporary(_ key: String) -> Bool {
        key.hasPrefix(probes) || key.hasPrefix(relayObjects)
    }

    /// The object that tells the writer of a WAL that it was closed.
    package func fence(of wal: Uuid) -> String { "\(path)\(wal)/fence" }

    /// The key of a numbered object.
    package func key(_ number: Int64, of wal: Uuid) -> String {
        "\(path)\(wal)/\(ObjectKey.digits(number))"
    }

    /// Parses the key of a numbered object; nil for any other key.
    package func object(at key: String) -> (wal: Uuid, number: Int64)? {
        guard key.hasPrefix(path) else { return nil }
        let parts: [Substring] = key.dropFirst(path.count).split(separator: "/")
        guard parts.count == 2, let wal = Uuid(String(parts[0])), let number = Int64(parts[1]),
            key == self.key(number, of: wal)
        else { return nil }
        return (wal, number)
    }

    /// Lists the sizes of a WAL's objects with these numbers; the caller waits for the store.
    package func sizes(of numbers: Range<Int64>, of wal: Uuid, in store: any ObjectStore)
        throws(ObjectStoreError) -> [Int64: Int]
    {
        var sizes: [Int64: Int] = [:]
        var last: String? = numbers.lowerBound > 0 ? key(numbers.lowerBound - 1, of: wal) : nil
        while !numbers.isEmpty, last ?? "" < key(numbers.upperBound - 1, of: wal) {
            let page: [StoredObject] = try store.list("\(path)\(wal)/", after: last)
            guard !page.isEmpty else { break }
            last = page.last?.key
            for found in page {
                if let number = object(at: found.key)?.number, numbers.contains(number) {
                    sizes[number] = found.size
                }
            }
        }
        return sizes
    }
}
