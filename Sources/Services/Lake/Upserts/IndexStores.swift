import Bytes
import ClusterBroker
import ClusterMetadata
import KeyStores
import LogEngine
import Syscalls
import Telemetry

/// The stores in which a broker has the indexes of upsert tables, one for each table.
///
/// One job uses a store at a time. The last few stay open for a while, so that they can compact their files.
final class IndexStores: Sendable {
    fileprivate struct Open: Sendable {
        let name: String
        let store: any KeyStore
        let memory: HeldMemory
        var used: Instant
    }

    private struct State {
        var claimed: Set<String> = []
        /// The one that was used last comes last.
        var idle: [Open] = []
        var tidied: Instant?
    }

    /// A job's use of a store, which ends with it.
    final class Claim {
        private let owner: IndexStores
        private let name: String
        fileprivate var open: Open?

        fileprivate init(_ name: String, _ open: Open?, of owner: IndexStores) {
            (self.name, self.open, self.owner) = (name, open, owner)
        }

        deinit {
            let (name, open) = (name, open)
            owner.state.withLock { state in
                state.claimed.remove(name)
                if let open { state.idle.append(open) }
            }
        }

        /// Opens the store if need be; one that is damaged is removed, so the next round begins another.
        func use(_ body: (any KeyStore) throws(KeyStoreError) -> Void) throws(LakeFault) {
            do throws(KeyStoreError) {
                var open = if let open { open } else { try owner.open(name) }
                open.used = owner.work.now
                self.open = open
                try body(open.store)
            } catch {
                open.take()?.store.close()
                guard case .damaged = error else {
                    throw .lasting("the index of its keys cannot be used: \(error)")
                }
                owner.work.log.warning(
                    "the index of a table is damaged; building it again",
                    ["index": name, "reason": "\(error)"])
                remove()
                throw .passing("the index of its keys was damaged")
            }
        }

        fileprivate func remove() {
            open.take()?.store.close()
            try? owner.work.disk.removeTree("\(IndexStores.folder)/\(name)")
        }
    }

    private let work: LakeWork
    private let kind: any KeyStore.Type
    private let storeBytes: Int
    private let state: Lock<State> = Lock(State())

    private static let folder: String = "lake-keys"
    private static let mostIdle: Int = 2
    private static let idleMs: Int64 = 150_000
    private static let tidyMs: Int64 = 5000

    init(_ kind: any KeyStore.Type, storeBytes: Int, _ work: LakeWork) {
        (self.kind, self.storeBytes, self.work) = (kind, storeBytes, work)
    }

    /// - Throws: while the job of an earlier round has it.
    func claim(of table: Uuid) throws(LakeFault) -> Claim {
        guard let claim = claim(table.hyphenated) else {
            throw .passing("the index of its keys is in use")
        }
        return claim
    }

    /// Closes idle stores, and removes those of topics of which this broker has nothing; it waits for the disk.
    func tidy() {
        let (now, image, node) = (work.now, work.broker.image, work.broker.nodeID)
        guard
            state.withLock({ $0.tidied.map { now.milliseconds(since: $0) } ?? .max }) >= Self.tidyMs
        else { return }
        state.withLock { $0.tidied = now }
        for open in state.withLock({ $0.idle })
        where now.milliseconds(since: open.used) >= Self.idleMs { close(open.name) }
        var unused = Set(((try? work.disk.list(Self.folder)) ?? []).map { $0.name })
        for table in image.lakeTables.all where table.state == .active {
            guard
                image.topics[table.topicID]?.partitions.contains(where: {
                    $0.replicas.contains(node)
                }) == true
            else { continue }
            unused.remove(table.id.hyphenated)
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

    private func open(_ name: String) throws(KeyStoreError) -> Open {
        for open in state.withLock({ $0.idle }).dropLast(Self.mostIdle - 1) { close(open.name) }
        do throws(Errno) {
            try work.disk.makeDirectory(Self.folder)
        } catch {
            throw .unavailable("\(error)")
        }
        let memory = HeldMemory(in: work.memory)
        memory.byteCount = storeBytes
        let store = try kind.init(
            in: "\(Self.folder)/\(name)", on: work.disk, memoryBytes: storeBytes)
        return Open(name: name, store: store, memory: memory, used: work.now)
    }

    private func close(_ name: String) {
        guard let claim = claim(name) else { return }
        try? claim.open?.store.sync()
        claim.open?.store.close()
        claim.open = nil
    }
}
