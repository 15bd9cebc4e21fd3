import Bytes
import ClusterBroker
import ClusterMetadata
import Configuration
package import KafkaMessages
package import LogEngine
import ObjectStorage
package import Syscalls
import Telemetry

/// Collects bytes for brokers in other zones, and uploads them together as one object: a relay object.
///
/// A relay object leaves by the interval and the size of the write-ahead log. It has one extent for each receiver, which so
/// downloads all that is meant for it with one request. Frames and replies never share an object, so that no producer waits
/// for the records of a backfill. Any thread may add to it.
package final class RelayObjectWriter: Sendable {
    /// What a relay object can carry.
    package enum Content: Sendable {
        /// A client's Produce.
        case frame([UInt8])
        /// The records of a reply, one after the other.
        case slices([FileSlice])

        fileprivate var byteCount: Int {
            switch self {
            case .frame(let bytes): bytes.count
            case .slices(let slices): slices.reduce(0) { $0 + $1.count }
            }
        }
    }

    /// Where the store has a content.
    package struct ContentLocation: Sendable {
        package let extent: StoreExtent
        /// Counted from the beginning of the extent.
        package let start: Int
    }

    private struct Item {
        let content: Content
        let receiver: Int32
        let done: @Sendable (ContentLocation?) -> Void
    }

    /// The next relay object of one kind.
    private struct Pending {
        var items: [Item] = []
        var byteCount: Int = 0
        /// Whether a producer can send nothing more before it leaves.
        var isAwaited: Bool = false
        var lastDeparture: Instant?
        var hasTimer: Bool = false
    }

    private struct State {
        private var frames: Pending = Pending()
        private var replies: Pending = Pending()
        var nextNumber: Int = 0
        /// The relay objects that are not deleted yet, oldest first.
        var stored: [(key: String, time: Instant)] = []
        var isDeleting: Bool = false

        subscript(isReply isReply: Bool) -> Pending {
            get { isReply ? replies : frames }
            _modify { if isReply { yield &replies } else { yield &frames } }
        }
    }

    let count: Tally = Tally()
    let byteCount: Tally = Tally()
    private let store: RelayStore
    private let settings: DisklessConfiguration
    private weak let broker: BrokerCore?
    private let state: Lock<State> = Lock(State())

    /// A consumer that lags gets a little less than 1 MiB of a partition at a time, and should not wait for the interval.
    private static let fullReplyBytes: Int = 512 << 10

    init(_ store: RelayStore, on broker: BrokerCore) {
        self.store = store
        self.broker = broker
        settings = broker.configuration.diskless
    }

    /// Adds a content to the next relay object, and returns how many milliseconds the caller should wait for it.
    ///
    /// `done` is called on any thread, and gets nil if the content is not in the store.
    package func add(
        _ content: Content, for receiver: Int32, isAwaited: Bool = false,
        _ done: @escaping @Sendable (ContentLocation?) -> Void
    ) -> Int64 {
        let size: Int = content.byteCount
        let isReply: Bool = if case .slices = content { true } else { false }
        state.withLock { state in
            state[isReply: isReply].items.append(
                Item(content: content, receiver: receiver, done: done))
            state[isReply: isReply].byteCount += size
            if isAwaited { state[isReply: isReply].isAwaited = true }
        }
        proceed(isReply: isReply)
        return settings.commitIntervalMs + RelayStore.timeoutMs(for: size + settings.maxBufferBytes)
    }

    /// Returns when a caller that has waited for that time should look again.
    ///
    /// It returns nil, and notes a failure, if the store is too slow.
    package func nextLook(isReply: Bool, moving byteCount: Int, at now: Instant) -> Instant? {
        let next: Instant? = lane(isReply: isReply).nextLook(at: now)
        if next == nil { store.noteFailure(RelayStore.slowness, moving: byteCount, at: now) }
        return next
    }

    private func lane(isReply: Bool) -> StoreLane {
        isReply ? store.uploads.replies : store.uploads.frames
    }

    /// Uploads the relay object if it is due; the first one after a pause leaves at once.
    private func proceed(isReply: Bool, byTimer: Bool = false) {
        let now: Instant = store.clock()
        let fullBytes: Int = min(settings.maxBufferBytes, isReply ? Self.fullReplyBytes : .max)
        var waitMs: Int64?
        let relayObject: (key: String, content: Pending)? = state.withLock { state in
            if byTimer { state[isReply: isReply].hasTimer = false }
            let pending: Pending = state[isReply: isReply]
            guard !pending.items.isEmpty else { return nil }
            let intervalMs: Int64 = settings.commitIntervalMs / (pending.isAwaited ? 2 : 1)
            let leftMs: Int64 =
                pending.lastDeparture.map { intervalMs - now.milliseconds(since: $0) } ?? 0
            guard leftMs <= 0 || pending.byteCount >= fullBytes else {
                if !exchange(&state[isReply: isReply].hasTimer, with: true) { waitMs = leftMs }
                return nil
            }
            let key: String = "\(store.relayObjects)\(state.nextNumber)"
            state.nextNumber += 1
            state.stored.append((key, now))
            state[isReply: isReply] = Pending(lastDeparture: now, hasTimer: pending.hasTimer)
            return (key, pending)
        }
        if let waitMs {
            broker?.later(withinMs: waitMs) { [weak self] in
                self?.proceed(isReply: isReply, byTimer: true)
            }
        }
        guard let (key, content) = relayObject else { return }
        lane(isReply: isReply).add(moving: content.byteCount) { [self] in
            let places: [ContentLocation?] = store.isFailing ? [] : upload(content.items, as: key)
            // The first frame of a connection learns its place last, so that all of them can leave in one bundle.
            for (index, item) in content.items.enumerated().reversed() {
                item.done(places.isEmpty ? nil : places[index])
            }
        }
    }

    /// Returns the place of each item, or none after a failure; an item whose file cannot be read has no place.
    private func upload(_ items: [Item], as key: String) -> [ContentLocation?] {
        let size: Int = items.reduce(0) { $0 + $1.content.byteCount }
        store.memory.enter(size)
        defer { store.memory.enter(-size) }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(size)
        var places: [ContentLocation?] = items.map { _ in nil }
        for receiver in Set(items.map(\.receiver)).sorted() {
            let first: Int = bytes.count
            var starts: [Int: Int] = [:]
            for (index, item) in items.enumerated() where item.receiver == receiver {
                let start: Int = bytes.count
                append(item.content, to: &bytes)
                if bytes.count - start == item.content.byteCount { starts[index] = start - first }
            }
            let extent: StoreExtent = StoreExtent(
                key, first..<bytes.count,
                checksum: CRC32C.checksum(unsafe bytes.span.bytes.extracting(droppingFirst: first)))
            for (index, start) in starts {
                places[index] = ContentLocation(extent: extent, start: start)
            }
        }
        let hasHome: Bool = broker?.image.hasWalHome ?? true
        if case .failure(let error) = store.put(key, bytes, hasHome: hasHome) {
            store.noteFailure(error.reason, moving: bytes.count, at: store.clock())
            return []
        }
        count.add(1)
        byteCount.add(bytes.count)
        return places
    }

    private func append(_ content: Content, to bytes: inout [UInt8]) {
        switch content {
        case .frame(let frame): bytes += frame
        case .slices(let slices):
            for slice in slices {
                bytes +=
                    (try? slice.file.bytes(in: slice.offset..<slice.offset + slice.count)) ?? []
            }
        }
    }

    /// Whether all relay objects are deleted.
    var isEmpty: Bool { state.withLock { $0.stored.isEmpty } }

    /// Deletes the relay objects that have left so long ago; the next call tries again after a failure.
    func delete(olderThanMs ageMs: Int64, at now: Instant) {
        let keys: [String] = state.withLock { state in
            let old = state.stored.prefix { now.milliseconds(since: $0.time) >= ageMs }
            return old.isEmpty || exchange(&state.isDeleting, with: true) ? [] : old.map(\.key)
        }
        guard !keys.isEmpty else { return }
        store.uploads.replies.add(moving: 8192 * keys.count) { [self] in
            let outcome: Result<Void, ObjectStoreError> = store.call {
                try $0.deleteInAnyOrder(keys)
            }
            // What the store refuses is left to the sweep, which reports it.
            let isOpen: Bool = if case .failure(.unavailable) = outcome { true } else { false }
            state.withLock { state in
                precondition(state.isDeleting, "two deletions were under way")
                assert(
                    state.stored.lazy.map(\.key).starts(with: keys), "other parcels are forgotten")
                state.isDeleting = false
                if !isOpen { state.stored.removeFirst(keys.count) }
            }
        }
    }
}

extension StoreExtent {
    /// A range of an object, with the CRC-32C of its bytes.
    package init(_ key: String, _ range: Range<Int>, checksum: UInt32) {
        self.init()
        self.key = key
        start = Int32(range.lowerBound)
        length = Int32(range.count)
        self.checksum = checksum
    }
}
