import LogEngine
package import ObjectStorage
import Scheduling
import Syscalls

/// Why a read from the object store gives nothing yet.
package enum ReadPending: Error, Equatable, Sendable {
    /// The value is being loaded; the reader is woken when the load ends.
    case loading
    /// It can be tried again in a while.
    case failed(ObjectStoreError)
}

/// A cache that loads each value from the object store once, however many readers wait for it.
///
/// Readers run on event loops and must not block. So a miss starts a background load and throws ``ReadPending``; the
/// reader is woken when the load ends, and asks again. Failures are cached briefly to spare a failing store.
final class SharedLoads<Key: Hashable & Sendable, Value: Sendable>: Sendable {
    /// Loads a value, and says how many bytes it takes.
    typealias Load = @Sendable () throws(ObjectStoreError) -> (value: Value, byteCount: Int)

    private let state = Lock(LoadTable<Key, Value>())
    private let limit: Lock<Int>
    private let clock: @Sendable () -> Instant
    private let run: Execution.Scheduler
    private let noteGrowth: @Sendable (Int) -> Void
    private let discard: @Sendable (Value) -> Void

    /// For this long after a failed load, requests for its key get the same error without a new load.
    private static var backoffMs: Int64 { 1000 }

    /// Keeps at most `limit` bytes, and the two values that were used last.
    ///
    /// `noteGrowth` is told by how many bytes the values have grown; the number is negative if they have shrunk.
    init(
        limit: Int, clock: @escaping @Sendable () -> Instant, run: @escaping Execution.Scheduler,
        noteGrowth: @escaping @Sendable (Int) -> Void = { _ in },
        discard: @escaping @Sendable (Value) -> Void = { _ in }
    ) {
        self.limit = Lock(limit)
        self.clock = clock
        self.run = run
        self.noteGrowth = noteGrowth
        self.discard = discard
    }

    /// Changes how many bytes are kept.
    func resize(to limit: Int) {
        self.limit.withLock { $0 = limit }
        shrink(to: limit)
    }

    /// The size of all values.
    var byteCount: Int { state.withLock { $0.byteCount } }

    /// Discards values until so many bytes are left.
    func shrink(to byteCount: Int) {
        for value in changeValues({ $0.shrink(to: byteCount) }) { discard(value) }
    }

    /// Discards the values that were not used for this long; they may stay twice as long.
    func discardIdle(forMs milliseconds: Int64) {
        let now = clock()
        for value in changeValues({ $0.removeIdle(forMs: milliseconds, at: now) }) {
            discard(value)
        }
    }

    /// Returns a cached value, or starts loading it.
    ///
    /// A nil `reader` means a prefetch: nobody is woken when the load ends.
    func value(
        of key: Key, for reader: TierReader?, claiming request: ReaderClaims<Key>.Request? = nil,
        _ load: @escaping Load
    ) throws(ReadPending) -> Value {
        let now = clock()
        if let found = try state.withLock({ state throws(ReadPending) in
            if let request { try state.claim(key, request, for: reader, now: now) }
            return try state.find(key, for: reader, now: now)
        }) {
            return found
        }
        run { [self] in finish(key, load) }
        // Without threads it is done by now.
        let found = state.withLock { $0.entries[key] }
        switch found {
        case .loaded(let value, _, _): return value
        case .failed(let error, _): throw .failed(error)
        case .loading, nil: throw .loading
        }
    }

    /// Notes that a reader still needs a value that it has claimed.
    func renew(_ key: Key) {
        let now = clock()
        state.withLock { _ = $0.claims.renew(key, at: now) }
    }

    /// Ends the claim to a value.
    func release(_ key: Key) {
        state.withLock { $0.claims.release(key) }
        wakeWaiting()
    }

    /// Wakes the readers that wait for room.
    func wakeWaiting() {
        for reader in state.withLock({ $0.claims.waiting }) { reader.tell() }
    }

    /// Returns a value that is there, or loads it on the caller's thread, which may wait.
    func loaded(_ key: Key, _ load: Load) throws(ObjectStoreError) -> Value {
        let known = state.withLock { $0.use(key) }
        if let known { return known }
        let (value, byteCount) = try load()
        keep(value, byteCount, as: key)
        return value
    }

    private func finish(_ key: Key, _ load: Load) {
        do throws(ObjectStoreError) {
            let (value, byteCount) = try load()
            keep(value, byteCount, as: key)
        } catch {
            let until = clock().advanced(byMilliseconds: Self.backoffMs)
            let readers = state.withLock { state in
                defer { state.fail(key, with: error, until: until) }
                return state.readers(of: key)
            }
            for reader in readers { reader.tell() }
        }
    }

    /// How often a reader found a value, and how often it did not.
    var use: (hits: Int, misses: Int) { state.withLock { ($0.hits, $0.misses) } }

    /// How many bytes may be kept.
    var capacity: Int { limit.withLock { $0 } }

    /// Keeps a value, and tells those who wait for it.
    func keep(_ value: Value, _ byteCount: Int, as key: Key) {
        let limit = capacity
        let (readers, discarded) = changeValues { state in
            let readers = state.readers(of: key)
            let discarded = state.keep(value, byteCount, as: key, within: limit)
            return (readers, discarded)
        }
        for value in discarded { discard(value) }
        for reader in readers { reader.tell() }
    }

    /// Forgets a value that is of no more use.
    ///
    /// - Returns: whether it was there.
    @discardableResult
    func forget(_ key: Key) -> Bool {
        let value = changeValues { $0.remove(key) }
        if let value { discard(value) }
        return value != nil
    }

    private func changeValues<Result: Sendable>(
        _ change: @Sendable (inout LoadTable<Key, Value>) -> Result
    ) -> Result {
        let (result, growth) = state.withLock { state in
            let before = state.byteCount
            let result = change(&state)
            return (result, state.byteCount - before)
        }
        noteGrowth(growth)
        return result
    }
}
