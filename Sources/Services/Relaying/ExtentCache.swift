import Bytes
package import KafkaMessages
import LogTier
package import ObjectStorage
package import Syscalls
import Telemetry

/// Downloads the extents that other brokers refer to, once for all connections, and checks them.
package final class ExtentCache: Sendable {
    /// The bytes of an extent, or why there are none.
    package typealias Outcome = Result<[UInt8], ObjectStoreError>

    private struct State {
        var waiters: [Name: [@Sendable (Outcome) -> Void]] = [:]
        var bytes: [Name: [UInt8]] = [:]
        /// What ``bytes`` has, oldest first.
        var order: [(name: Name, time: Instant)] = []
        var byteCount: Int = 0
    }

    private struct Name: Hashable {
        let key: String
        let range: Range<Int>
        let checksum: UInt32
    }

    let downloadCount: Tally = Tally()
    private let store: RelayStore
    private let ledger: MemoryLedger
    private let state: Lock<State> = Lock(State())

    private static let maxBytes: Int = 64 << 20
    private static let keptMs: Int64 = 15_000

    init(_ store: RelayStore, _ ledger: MemoryLedger) {
        self.store = store
        self.ledger = ledger
    }

    /// Whether a broker of this cluster can have written the extent.
    package func isValid(_ extent: StoreExtent) -> Bool {
        (extent.key.hasPrefix(store.folder.path) || extent.key.hasPrefix(store.folder.relayObjects))
            && extent.start >= 0 && 0...Self.maxBytes + ledger.maxRequestBytes ~= Int(extent.length)
    }

    /// Gives `done` the bytes of a valid extent: at once if they are here, and otherwise on another thread.
    ///
    /// A download counts as memory in flight, so callers wait while the ledger is full.
    package func read(
        _ extent: StoreExtent, isReply: Bool, _ done: @escaping @Sendable (Outcome) -> Void
    ) {
        let name: Name = Name(
            key: extent.key, range: Int(extent.start)..<Int(extent.start) + Int(extent.length),
            checksum: extent.checksum)
        let (bytes, isFirst): ([UInt8]?, Bool) = state.withLock { state in
            if let bytes = state.bytes[name] { return (bytes, false) }
            state.waiters[name, default: []].append(done)
            return (nil, state.waiters[name]?.count == 1)
        }
        if let bytes { done(.success(bytes)) }
        guard isFirst else { return }
        ledger.enter(name.range.count, in: .waits)
        lane(isReply: isReply).add(moving: name.range.count) { [self] in
            let outcome: Outcome = download(name)
            ledger.enter(-name.range.count, in: .waits)
            for waiter in keep(try? outcome.get(), as: name) { waiter(outcome) }
        }
    }

    /// Returns when a reader that has waited for its usual time should look again; nil if the store is too slow.
    package func nextLook(isReply: Bool, at now: Instant) -> Instant? {
        lane(isReply: isReply).nextLook(at: now)
    }

    private func lane(isReply: Bool) -> StoreLane {
        isReply ? store.downloads.replies : store.downloads.frames
    }

    private func download(_ name: Name) -> Outcome {
        downloadCount.add(1)
        return store.call { store in
            let bytes: [UInt8] = try store.read(name.key, in: name.range)
            // A batch has a checksum too, but that covers neither its partition nor its offset (ZR2).
            guard CRC32C.checksum(unsafe bytes.span.bytes) == name.checksum else {
                throw ObjectStoreError.damaged("\(name.key) is damaged")
            }
            return bytes
        }
    }

    /// Ends a download, and returns who waits for it.
    private func keep(_ bytes: [UInt8]?, as name: Name) -> [@Sendable (Outcome) -> Void] {
        let now: Instant = store.clock()
        defer { expire(at: now) }
        return state.withLock { state in
            precondition(
                state.waiters[name] != nil && state.bytes[name] == nil,
                "an extent is downloaded twice")
            if let bytes {
                state.bytes[name] = bytes
                state.order.append((name, now))
                state.byteCount += bytes.count
                store.memory.enter(bytes.count)
            }
            return state.waiters.removeValue(forKey: name) ?? []
        }
    }

    /// Drops the extents that are old, or do not fit.
    func expire(at now: Instant) {
        let limit: Int = min(Self.maxBytes, ledger.ceiling / 4)
        state.withLock { state in
            precondition(state.order.count == state.bytes.count, "an extent would never expire")
            while let (name, time) = state.order.first,
                state.byteCount > limit || now.milliseconds(since: time) > Self.keptMs
            {
                state.order.removeFirst()
                state.bytes[name] = nil
                state.byteCount -= name.range.count
                store.memory.enter(-name.range.count)
            }
        }
    }
}
