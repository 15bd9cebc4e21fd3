internal import ObjectStorage
internal import StorageSimulation

/// One process's connection to the simulated store.
///
/// It is not Sendable by itself: the whole world runs in one thread.
final class StoreLink: ObjectStore, @unchecked Sendable {
    /// While the start makes its calls, the other nodes act between any two of them.
    var isStarting = true
    private unowned let node: ClusterNode
    private unowned let world: ClusterWorld

    init(from node: ClusterNode, in world: ClusterWorld) {
        self.node = node
        self.world = world
    }

    /// Whether the faults of the store explain why a start has failed.
    static func excuses(_ reason: String) -> Bool {
        [
            "nothing answers", "503 ", "400 ", "the answer was lost", "the time is up",
            "lacks all or a part", "at the same time", "403 ", "does not list",
        ]
        .contains { reason.contains($0) }
    }

    private func store() throws(ObjectStoreError) -> SimulatedStore {
        if isStarting { world.runEvents(forMicroseconds: 4_000) }
        guard let store = world.store, node.reachesStore, !node.disks.contains(where: \.isDown)
        else { throw .unavailable("nothing answers") }
        return store
    }

    func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store().put(key, body)
    }

    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try store().read(key, in: range)
    }

    func size(of key: String) throws(ObjectStoreError) -> Int { try store().size(of: key) }

    func delete(_ keys: [String]) throws(ObjectStoreError) { try store().delete(keys) }

    func list(_ prefix: String, after key: String?) throws(ObjectStoreError) -> [StoredObject] {
        try store().list(prefix, after: key)
    }
}
