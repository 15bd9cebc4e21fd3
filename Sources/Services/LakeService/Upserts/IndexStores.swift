import Bytes
import ClusterBroker
import ClusterMetadata
import KeyValueStores
import LogEngine
import ServiceToolkit
import Syscalls
import Telemetry

/// The stores in which a broker has the indexes of upsert tables, one for each table.
///
/// One job uses a store at a time. The last few stay open for a while, so that they can compact their files.
final class IndexStores: Sendable {
    fileprivate struct Open: Sendable {
        let name: String
        let store: any KeyValueStore
        let memory: HeldMemory
        var used: Instant
    }

    private struct State {
        var claimed: Set<String> = []
        /// The stores that are open and not claimed, the most recently used one last.
        var idle: [Open] = []
        var tidied: Instant?
    }

    /// A job's exclusive use of a store, which ends when the claim is released.
    final class Claim {
        private let owner: IndexStores
        private let name: String
        fileprivate var open: Open?

        fileprivate init(_ name: String, _ open: Open?, of owner: IndexStores) {
            self.name = name
            self.open = open
            self.owner = owner
        }

        deinit {
            let name = name
            let open = open
            owner.state.withLock { state in
                state.claimed.remove(name)
                if let open { state.idle.append(open) }
            }
        }

        /// Opens the store if need be; one that is damaged is removed, so the next round begins another.
        func use(_ body: (any KeyValueStore) throws(KeyValueStoreError) -> Void) throws(LakeError) {
            do throws(KeyValueStoreError) {
                var open = if let open { open } else { try owner.open(name) }
                open.used = owner.context.runner.now
                self.open = open
                try body(open.store)
            } catch {
                open.take()?.store.close()
                guard case .damaged = error else {
                    throw .permanent("the index of its keys cannot be used: \(error)")
                }
                owner.context.log.warning(
                    "the index of a table is damaged; building it again",
                    ["index": name, "reason": "\(error)"])
                remove()
                throw .transient("the index of its keys was damaged")
            }
        }

        fileprivate func remove() {
            open.take()?.store.close()
            try? owner.context.disk.removeTree("\(IndexStores.folder)/\(name)")
        }
    }

    private let context: LakeContext
    private let kind: any KeyValueStore.Type
    private let storeBytes: Int
    private let state: Lock<State> = Lock(State())

    private static let folder: String = "lake-keys"
    /// Each open store takes as much memory as a job's rows, so few stay open.
    private static let maxIdle: Int = 2
    private static let idleMs: Int64 = 150_000
    /// Tidying lists a folder, so it does not run with every periodic task.
    private static let tidyMs: Int64 = 5000

    init(_ kind: any KeyValueStore.Type, storeBytes: Int, _ context: LakeContext) {
        self.kind = kind
        self.storeBytes = storeBytes
        self.context = context
    }

    /// - Throws: while the job of an earlier round still uses the store.
    func claim(of table: Uuid) throws(LakeError) -> Claim {
        let known: LakeTable? = context.runner.broker.image.lakeTables[table]
        guard let claim = claim(known?.indexName ?? table.hyphenated) else {
            throw .transient("the index of its keys is in use")
        }
        return claim
    }

    /// Closes idle stores, and removes those that no table needs on this broker; it waits for the disk.
    func tidy() {
        let now = context.runner.now
        let image = context.runner.broker.image
        let node = context.runner.broker.nodeID
        guard
            state.withLock({ $0.tidied.map { now.milliseconds(since: $0) } ?? .max }) >= Self.tidyMs
        else { return }
        state.withLock { $0.tidied = now }
        for open in state.withLock({ $0.idle })
        where now.milliseconds(since: open.used) >= Self.idleMs { close(open.name) }
        var unused = Set(((try? context.disk.list(Self.folder)) ?? []).map { $0.name })
        for table in image.lakeTables.all where table.state == .active {
            guard
                image.topics[table.topicID]?.allPartitions.contains(where: {
                    $0.replicas.contains(node)
                }) == true
            else { continue }
            unused.remove(table.indexName)
        }
        for name in unused.sorted() { claim(name)?.remove() }
    }

    /// Closes the idle stores; what they lose is read from the tables again.
    func stop() {
        for open in state.withLock({ $0.idle }) { claim(open.name)?.open.take()?.store.close() }
    }

    private func claim(_ name: String) -> Claim? {
        let (isFree, open) = state.withLock { state -> (Bool, Open?) in
            let index = state.idle.firstIndex { $0.name == name }
            return (state.claimed.insert(name).inserted, index.map { state.idle.remove(at: $0) })
        }
        return isFree ? Claim(name, open, of: self) : nil
    }

    private func open(_ name: String) throws(KeyValueStoreError) -> Open {
        for open in state.withLock({ $0.idle }).dropLast(Self.maxIdle - 1) { close(open.name) }
        do throws(Errno) {
            try context.disk.makeDirectory(Self.folder)
        } catch {
            throw .unavailable("\(error)")
        }
        let memory = HeldMemory(in: context.memory)
        memory.byteCount = storeBytes
        let store = try kind.init(
            in: "\(Self.folder)/\(name)", on: context.disk, memoryBytes: storeBytes)
        return Open(name: name, store: store, memory: memory, used: context.runner.now)
    }

    private func close(_ name: String) {
        guard let claim = claim(name) else { return }
        try? claim.open?.store.sync()
        claim.open?.store.close()
        claim.open = nil
    }
}

extension LakeTable {
    /// The folder of its index; each erasure gives it a new one, so that no broker keeps the hashes of erased keys.
    fileprivate var indexName: String {
        id.hyphenated + (pointer.erasureCount == 0 ? "" : "-\(pointer.erasureCount)")
    }
}
