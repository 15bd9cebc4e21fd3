import Bytes
import ClusterBroker
import KeyValueStores
import LogEngine
import Syscalls
import Telemetry

/// The one store of a broker's indexes, and how far they have come.
///
/// Only the ``Indexer`` changes it. Lookups take a ``View`` on any thread.
final class IndexStore: Sendable {
    struct View {
        var store: (any KeyValueStore)?
        /// The checkpoint of each topic; the store has at least the entries that it covers.
        var topics: [Uuid: IndexCheckpoint] = [:]
        /// The topics for which a lookup has needed omitted ``IdentityPostings``.
        var needPostings: Set<Uuid> = []
        /// A number that rises before entries are removed on which an earlier view relies.
        var generation: Int = 0
        /// Why the store does not work.
        var failure: KeyValueStoreError?
    }

    static let folder: String = "key-index"
    private static let minFreeBytes: Int64 = 1 << 30

    private let kind: any KeyValueStore.Type
    private let disk: any Disk
    private let account: ServiceAccount
    private let memoryBytes: Int
    private let state: Lock<View> = Lock(View())

    init(_ kind: any KeyValueStore.Type, _ context: ServiceContext) {
        self.kind = kind
        disk = context.files.disk
        account = context.memory.openAccount("index")
        memoryBytes = context.memory.ceiling / 4
    }

    var view: View { state.withLock { $0 } }

    /// The size of a batch for a backlog; the store sorts a batch, so one of 4 MiB halves the cost of a key.
    var maxBatchBytes: Int { min(memoryBytes / 16, 4 << 20) }

    /// Whether the disk has enough room; indexes leave the last of it to the logs.
    var mayGrow: Bool {
        guard let space = try? disk.space() else { return true }
        return space.available >= min(Self.minFreeBytes, space.total / 20)
    }

    /// The store; the first call opens it and reads the checkpoints.
    func open() throws(KeyValueStoreError) -> any KeyValueStore {
        let known = view
        if let store = known.store {
            if let failure = known.failure { throw failure }
            return store
        }
        let store = try kind.cached(in: Self.folder, on: disk, memoryBytes: memoryBytes)
        var topics: [Uuid: IndexCheckpoint] = [:]
        var isKnown = true
        try store.scan(from: [0], below: [1]) { key, value in
            var reader = ByteReader(unsafe key.span.bytes)
            reader.skip(1)
            let checkpoint = IndexCheckpoint(value)
            topics[reader.readUuid()] = checkpoint
            isKnown = checkpoint != nil
            return isKnown
        }
        guard isKnown else { throw .damaged("another version of Strom has written it") }
        account.enter(memoryBytes)
        state.withLock { [topics] in
            $0 = View(store: store, topics: topics, generation: $0.generation + 1)
        }
        return store
    }

    /// Writes changes together with the checkpoint that they lead to.
    func commit(_ batch: consuming KeyBatch, _ checkpoint: IndexCheckpoint, of topic: Uuid)
        throws(KeyValueStoreError)
    {
        batch.put(IndexKeys(topic).checkpoint, checkpoint.bytes)
        try open().write(batch)
        state.withLock { $0.topics[topic] = checkpoint }
    }

    /// Has the indexer write the postings that a topic's identities lack.
    func requirePostings(of topic: Uuid) { state.withLock { _ = $0.needPostings.insert(topic) } }

    /// Lets no lookup use a partition's entries any more.
    func withdraw(_ partition: Int32, of topic: Uuid) {
        state.withLock { view in
            view.topics[topic]?.partitions[partition] = nil
            view.generation += 1
        }
    }

    /// Removes the indexes of some topics, in one batch because each batch costs a sync.
    func remove(_ topics: [Uuid]) throws(KeyValueStoreError) {
        guard !topics.isEmpty else { return }
        state.withLock { view in
            for topic in topics { view.topics[topic] = nil }
            view.needPostings.subtract(topics)
            view.generation += 1
        }
        var batch = KeyBatch()
        for topic in topics {
            let keys = IndexKeys(topic)
            batch.remove(keys.checkpoint)
            batch.remove(from: keys.prefix, below: IndexKeys.end(of: keys.prefix))
        }
        try open().write(batch)
    }

    /// Records a store error that a lookup has met, so that the indexer handles it.
    func report(_ failure: KeyValueStoreError, inGeneration generation: Int) {
        state.withLock { if $0.generation == generation { $0.failure = failure } }
    }

    func close(after failure: KeyValueStoreError? = nil) {
        let store = view.store
        state.withLock { $0 = View(generation: $0.generation + 1, failure: failure) }
        store?.close()
        account.enter(-account.byteCount)
    }

    /// Closes the store and deletes its files; if that fails, the next opening reports the error.
    func destroy() {
        close()
        try? disk.removeTree(Self.folder)
    }
}
