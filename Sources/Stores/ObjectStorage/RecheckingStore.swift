package import Syscalls

/// A store that calls an object lost only after a second opinion.
///
/// A gateway that reloads answers 404 to anything. So an object that a read cannot find is looked for in a list, and read
/// again if it is there. Callers who expect an object to be missing pay for that list.
package struct RecheckingStore: ObjectStore {
    private let store: any ObjectStore

    package init(_ store: any ObjectStore) { self.store = store }

    package var traffic: StoreTraffic { store.traffic }

    package func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try recheck(key) { () throws(ObjectStoreError) in try store.read(key, in: range) }
    }

    package func size(of key: String) throws(ObjectStoreError) -> Int {
        try recheck(key) { () throws(ObjectStoreError) in try store.size(of: key) }
    }

    private func recheck<Value>(_ key: String, _ ask: () throws(ObjectStoreError) -> Value)
        throws(ObjectStoreError) -> Value
    {
        do throws(ObjectStoreError) {
            return try ask()
        } catch {
            guard error.isLoss, try list(key, after: nil).first?.key == key else { throw error }
            return try ask()
        }
    }

    package func list(_ prefix: String, after key: String?) throws(ObjectStoreError)
        -> [StoredObject]
    {
        try listing { () throws(ObjectStoreError) in try store.list(prefix, after: key) }
    }

    package func listAll(_ prefix: String) throws(ObjectStoreError) -> [StoredObject] {
        try listing { () throws(ObjectStoreError) in try store.listAll(prefix) }
    }

    /// A working store answers every list, so a 404 there must not pass for the loss of an object.
    private func listing(_ ask: () throws(ObjectStoreError) -> [StoredObject])
        throws(ObjectStoreError) -> [StoredObject]
    {
        do throws(ObjectStoreError) {
            return try ask()
        } catch {
            throw error == .notFound ? .unavailable("the server answers a list with 404") : error
        }
    }

    package func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.put(key, body)
    }

    package func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.putAndCheck(key, body)
    }

    package func delete(_ keys: [String]) throws(ObjectStoreError) { try store.delete(keys) }

    package func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError) {
        try store.deleteInAnyOrder(keys)
    }

    package func deleteUploads(under prefix: String, before time: Timestamp)
        throws(ObjectStoreError)
    {
        try store.deleteUploads(under: prefix, before: time)
    }
}
