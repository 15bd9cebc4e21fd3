import CloudCredentials
package import Syscalls

/// A store of objects for tiered storage and the lake: a folder, or a bucket with S3's API.
///
/// Calls block, so they run on background threads, never on an event loop. A key is a path of names
/// with slashes between them; see ``ObjectKey``.
package protocol ObjectStore: Sendable {
    /// Stores an object whole.
    ///
    /// After an error the object may exist, not exist, or appear later: a key never gets other bytes.
    func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError)

    /// Stores an object, and has the store show its size or its hash: an upload that is reported as done may have failed.
    func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError)

    /// Returns all bytes of the range.
    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8]

    /// Asks the store how many bytes an object has.
    func size(of key: String) throws(ObjectStoreError) -> Int

    /// Deletes objects. Objects that do not exist are no error.
    ///
    /// A refusal is thrown after the other objects have been deleted.
    func delete(_ keys: [String]) throws(ObjectStoreError)

    /// Does the same, with fewer requests if the store can; after an error, any of the objects may be left.
    func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError)

    /// Returns the objects whose keys begin with `prefix`, at most 1,000, in the order of the bytes of their keys.
    ///
    /// Only keys after `key` are returned. Every finished write must be there, because diskless topics rely on it.
    func list(_ prefix: String, after key: String?) throws(ObjectStoreError) -> [StoredObject]

    /// Returns all objects whose keys begin with `prefix`, in the order of their keys.
    func listAll(_ prefix: String) throws(ObjectStoreError) -> [StoredObject]

    /// Deletes what is left of uploads that began before this time and never ended.
    ///
    /// Uploads of keys without the prefix stay, if the store knows their keys. A refusal is thrown at the end.
    func deleteUploads(under prefix: String, before time: Timestamp) throws(ObjectStoreError)

    /// What has been asked of the store since it was opened.
    var traffic: StoreTraffic { get }
}

extension ObjectStore {
    package func deleteUploads(under _: String, before _: Timestamp) throws(ObjectStoreError) {}
    package var traffic: StoreTraffic { StoreTraffic() }
    package func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError) { try delete(keys) }

    package func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try put(key, body)
        try check(key, hasSize: body.count)
    }

    /// Asks whether an object exists.
    package func has(_ key: String) throws(ObjectStoreError) -> Bool {
        do throws(ObjectStoreError) {
            _ = try size(of: key)
            return true
        } catch {
            guard error == .notFound else { throw error }
            return false
        }
    }

    func check(_ key: String, hasSize count: Int) throws(ObjectStoreError) {
        do throws(ObjectStoreError) {
            if try size(of: key) == count { return }
        } catch {
            guard error.isLoss else { throw error }
        }
        throw .unavailable("the store has accepted \(key), but lacks all or a part of it")
    }

    package func listAll(_ prefix: String) throws(ObjectStoreError) -> [StoredObject] {
        var objects: [StoredObject] = []
        while case let page = try list(prefix, after: objects.last?.key), !page.isEmpty {
            objects += page
        }
        return objects
    }
}

/// Defers the first refusal, so that one locked object does not prevent the deletion of the others.
package struct DeferredRefusal {
    private var first: ObjectStoreError?

    package init() {}

    /// Runs `body`, and throws its errors except refusals.
    package mutating func note(_ body: () throws(ObjectStoreError) -> Void) throws(ObjectStoreError)
    {
        do throws(ObjectStoreError) {
            try body()
        } catch {
            guard case .refused = error else { throw error }
            first = first ?? error
        }
    }

    /// Throws the first refusal.
    package func check() throws(ObjectStoreError) {
        if let first { throw first }
    }
}

/// What is uploaded: read in pieces, so that a segment never lies in memory whole.
package protocol ObjectBody: Sendable {
    /// The size in bytes. It does not change.
    var count: Int { get }

    /// Returns all bytes of the range. The store may read a range twice, and ranges from several threads.
    func bytes(in range: Range<Int>) throws(Errno) -> [UInt8]
}

extension ObjectBody {
    /// Reads a part for an upload.
    ///
    /// An error of the local disk is not the store's, but it may be transient too.
    func piece(_ range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        do throws(Errno) {
            return try bytes(in: range)
        } catch {
            throw .unavailable("the bytes to upload cannot be read: \(error)")
        }
    }
}

extension [UInt8]: ObjectBody {
    package func bytes(in range: Range<Int>) -> [UInt8] {
        Array(self[range])
    }
}

/// An object in a list.
package struct StoredObject: Equatable, Sendable {
    package let key: String
    package let size: Int
    package let modified: Timestamp

    package init(key: String, size: Int, modified: Timestamp) {
        self.key = key
        self.size = size
        self.modified = modified
    }
}

/// Why a call to an object store failed.
package enum ObjectStoreError: Error, Equatable {
    /// There is no object with this key.
    case notFound
    /// The object is there, but it is shorter than expected or has other bytes.
    case damaged(String)
    /// The call may succeed later.
    case unavailable(String)
    /// The call cannot succeed before an operator acts, for example on credentials, the bucket or permissions.
    case refused(String)

    init(_ error: CloudError) {
        switch error {
        case .unavailable(let reason): self = .unavailable(reason)
        case .refused(let reason): self = .refused(reason)
        }
    }

    /// Whether the object is gone or damaged, while the store works.
    package var isLoss: Bool {
        switch self {
        case .notFound, .damaged: true
        case .unavailable, .refused: false
        }
    }

    /// The error in words.
    package var reason: String {
        switch self {
        case .notFound: "the object does not exist"
        case .damaged(let reason), .unavailable(let reason), .refused(let reason): reason
        }
    }
}
