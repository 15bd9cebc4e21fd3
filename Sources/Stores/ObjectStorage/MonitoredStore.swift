package import Syscalls

/// A store that tracks which uploads, reads and lists keep failing, so that the operator can be alerted.
///
/// Each folder is tracked separately, because small uploads may succeed while those of segments are
/// refused. Deletions are not tracked: a bucket may lock its objects on purpose.
package struct MonitoredStore: ObjectStore {
    /// What a caller wants of the store.
    package enum Call: Sendable, CaseIterable {
        case upload, read, list
    }

    private struct StreakKey: Hashable {
        let call: Call
        let folder: String
    }

    /// Failures with no success between them.
    private struct Streak {
        let first: Instant
        var last: Instant
        var reason: String
        var isLasting = false
    }

    /// How long calls must fail before they are reported; a shorter outage needs no operator.
    package static let outageMs: Int64 = 60_000
    /// A failure is forgotten if nobody has tried again for so long.
    package static let memoryMs: Int64 = 5 * 60_000
    /// The maximum number of tracked failure streaks, which bounds memory.
    private static let maxPlaces = 100

    private let store: any ObjectStore
    private let clock: @Sendable () -> Instant
    private let streaks = Lock<[StreakKey: Streak]>([:])

    package init(_ store: any ObjectStore, clock: @escaping @Sendable () -> Instant) {
        self.store = store
        self.clock = clock
    }

    /// Why calls of this kind fail; nil unless one was refused twice, or has failed for ``outageMs``.
    package func persistentFailure(of call: Call) -> String? {
        guard streaks.withLock({ !$0.isEmpty }) else { return nil }
        let now = clock()
        return streaks.withLock { streaks in
            streaks = streaks.filter { now.milliseconds(since: $1.last) < Self.memoryMs }
            return streaks.filter { $0.call == call && $1.isLasting }
                .min { $0.key.folder < $1.key.folder }?.value.reason
        }
    }

    package var traffic: StoreTraffic { store.traffic }

    package func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try watch(.upload, key) { () throws(ObjectStoreError) in try store.put(key, body) }
    }

    package func putAndCheck(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        try watch(.upload, key) { () throws(ObjectStoreError) in try store.putAndCheck(key, body) }
    }

    package func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try watch(.read, key) { () throws(ObjectStoreError) in try store.read(key, in: range) }
    }

    package func size(of key: String) throws(ObjectStoreError) -> Int {
        // Sizes are tracked apart from reads: a store still reports the size of an object that is archived, or whose
        // encryption key is disabled, while it refuses the bytes.
        try watch(.read, key, suffix: "size") { () throws(ObjectStoreError) in
            try store.size(of: key)
        }
    }

    package func list(
        _ prefix: String, after key: String?
    ) throws(ObjectStoreError) -> [StoredObject] {
        try watch(.list, prefix) { () throws(ObjectStoreError) in try store.list(prefix, after: key)
        }
    }

    package func delete(_ keys: [String]) throws(ObjectStoreError) { try store.delete(keys) }

    package func deleteInAnyOrder(_ keys: [String]) throws(ObjectStoreError) {
        try store.deleteInAnyOrder(keys)
    }

    package func deleteUploads(
        under prefix: String, before time: Timestamp
    ) throws(ObjectStoreError) {
        try store.deleteUploads(under: prefix, before: time)
    }

    private func watch<Value>(
        _ call: Call, _ key: String, suffix: String = "",
        _ body: () throws(ObjectStoreError) -> Value
    ) throws(ObjectStoreError) -> Value {
        let folder = key[..<(key.lastIndex(of: "/") ?? key.startIndex)]
        let streakKey = StreakKey(call: call, folder: "\(folder)/\(suffix)")
        do throws(ObjectStoreError) {
            let value = try body()
            note(nil, at: streakKey)
            return value
        } catch {
            // A store that reports a lost object is itself working.
            note(error.isLoss ? nil : error, at: streakKey)
            throw error
        }
    }

    private func note(_ error: ObjectStoreError?, at streakKey: StreakKey) {
        guard let error else { return streaks.withLock { $0[streakKey] = nil } }
        let now = clock()
        streaks.withLock { streaks in
            guard var streak = streaks[streakKey] else {
                guard streaks.count < Self.maxPlaces else { return }
                return streaks[streakKey] = Streak(first: now, last: now, reason: error.reason)
            }
            streak.last = now
            streak.reason = error.reason
            if case .refused = error { streak.isLasting = true }
            if now.milliseconds(since: streak.first) >= Self.outageMs { streak.isLasting = true }
            streaks[streakKey] = streak
        }
    }
}
