import ObjectStorage
import Scheduling
import Syscalls

/// A store whose reads give up after two seconds, for a caller that can do without them.
///
/// A read cannot be interrupted, so it runs on a thread of its own. While one that was given up still runs, the others
/// fail at once. So a store that hangs delays only the first callers, and ties up only their threads.
final class ImpatientStore: ObjectStore {
    private let store: any ObjectStore
    /// How many reads were given up, and have not ended yet.
    private let hanging: Lock<Int> = Lock(0)

    private static let limitMs: Int64 = 2000

    init(_ store: any ObjectStore) { self.store = store }

    func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try limiting { [store] () throws(ObjectStoreError) in try store.read(key, in: range) }
    }

    func size(of key: String) throws(ObjectStoreError) -> Int {
        try limiting { [store] () throws(ObjectStoreError) in try store.size(of: key) }
    }

    func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try store.put(key, body)
    }

    func delete(_ keys: [String]) throws(ObjectStoreError) { try store.delete(keys) }

    func list(_ prefix: String, after key: String?) throws(ObjectStoreError) -> [StoredObject] {
        try store.list(prefix, after: key)
    }

    private func limiting<Value: Sendable>(
        _ read: @escaping @Sendable () throws(ObjectStoreError) -> Value
    ) throws(ObjectStoreError) -> Value {
        let tooSlow: ObjectStoreError = .unavailable("the store has not answered in time")
        guard hanging.withLock({ $0 == 0 }) else { throw tooSlow }
        let slot: Monitor<(result: Result<Value, ObjectStoreError>?, isGivenUp: Bool)> = Monitor(
            (nil, false))
        do {
            try ThreadGroup.startDetached(name: "strom-prune") { [hanging] in
                let result: Result<Value, ObjectStoreError> = Result(catching: read)
                slot.withLock {
                    $0.result = result
                    if $0.isGivenUp { hanging.withLock { $0 -= 1 } }
                }
                slot.wakeAll()
            }
        } catch {
            throw .unavailable("no thread can be started: \(error)")
        }
        _ = slot.wait(milliseconds: Self.limitMs) { $0.result }
        return try slot.withLock { state in
            state.isGivenUp = state.result == nil
            if state.isGivenUp { hanging.withLock { $0 += 1 } }
            return state.result ?? .failure(tooSlow)
        }.get()
    }
}
