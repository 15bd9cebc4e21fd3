package import ObjectStorage
package import SimulationCore
internal import Syscalls

/// An object store in memory that fails as real ones do: at random, as a seed says, or on demand.
package final class SimulatedStore: ObjectStore {
    /// How often a call fails, from 0 to 1.
    package struct Faults: Sendable {
        /// Nothing happens, and the caller is told.
        package var refusals = 0.0
        /// An object is stored, and the answer is lost.
        package var lostAnswers = 0.0
        /// An object is stored after some other calls, and the caller is told that it failed.
        package var lateWrites = 0.0
        /// An upload is reported as a success, but the object is missing or has lost its end.
        package var emptyAnswers = 0.0
        /// A page of a list ends early, as it does among many deleted objects.
        package var shortPages = 0.0
        /// The credentials have expired and cannot be renewed, so a call is refused.
        package var expiredCredentials = 0.0
        /// The key that encrypts the objects is disabled: they can be listed and deleted, but not written or read.
        package var isKeyDisabled = false
        /// Nothing answers.
        package var isGone = false
        /// The quota is reached, so uploads are refused.
        package var isFull = false
        /// The index lags: lists lack the objects of write-ahead logs and metadata that are stored from now on.
        package var listsLag = false
        /// A call gets no answer, and its client repeats it after two seconds.
        package var hangs = 0.0

        package init() {}

        /// All of them now and then.
        package static var many: Faults {
            var faults = Faults()
            faults.refusals = 0.1
            faults.lostAnswers = 0.1
            faults.lateWrites = 0.1
            faults.emptyAnswers = 0.05
            faults.shortPages = 0.1
            faults.expiredCredentials = 0.02
            return faults
        }
    }

    fileprivate struct State {
        var objects: [String: [UInt8]] = [:]
        /// What was sent for the objects that have lost their end; sending that again is no misuse.
        var uncut: [String: [UInt8]] = [:]
        var times: [String: Int64] = [:]
        var now: Int64 = 0
        var late: [(key: String, bytes: [UInt8])] = []
        var random: SeededGenerator
        var faults = Faults()
        var calls = 0
        var movedBytes: [String: Int] = [:]
        var failingCall: Int?
        var misuse: String?
        var lockedKeys: Set<String> = []
        var landingChance = 0.3
        var unlisted: Set<String> = []
        var denied: Set<String> = []
        var spoiled: (prefix: String, chance: Double) = ("", 0)
    }

    private let state: Lock<State>

    /// The only objects that may change: Paimon and Delta define them as hints at the ends of their logs.
    private static let hints = [
        "/snapshot/LATEST", "/snapshot/EARLIEST", "/_delta_log/_last_checkpoint",
    ]

    /// Whether readers trust every listed object of this kind, and so need a store whose uploads are atomic.
    fileprivate static func isFoundByListing(_ key: String) -> Bool {
        key.hasPrefix("strom-metadata/") || key.split(separator: "/").dropFirst().first == "wal"
    }

    package init(seed: UInt64 = 1) {
        state = Lock(State(random: SeededGenerator(seed: seed)))
    }

    // MARK: What tests do

    package var faults: Faults {
        get { state.withLock { $0.faults } }
        set {
            state.withLock { state in
                state.faults = newValue
                if !newValue.listsLag { state.unlisted = [] }
            }
        }
    }

    /// Chooses other faults, and returns a line for the trace.
    package func changeFaults(_ random: inout SeededGenerator) -> String {
        faults = random.happens(0.5) ? .many : Faults()
        faults.isGone = random.happens(0.3)
        return "the object store \(faults.isGone ? "is away" : "fails at \(faults.refusals)")"
    }

    /// All objects, by their keys.
    package var objects: [String: [UInt8]] {
        get { state.withLock { $0.objects } }
        set { state.withLock { $0.objects = newValue } }
    }

    /// Objects whose deletion is refused.
    package var lockedKeys: Set<String> {
        get { state.withLock { $0.lockedKeys } }
        set { state.withLock { $0.lockedKeys = newValue } }
    }

    /// Lets the next read of each of these objects, or the next question for its size, get a wrong 404.
    ///
    /// An object that lists lack is spared, because nothing could tell two wrong answers from a loss.
    package func denyOnce(_ keys: [String]) { state.withLock { $0.denied.formUnion(keys) } }

    package func forgetDenials() { state.withLock { $0.denied = [] } }

    /// Has some of the uploads with this prefix report a success, and vanish or have a bit flipped.
    package func spoilUploads(under prefix: String, chance: Double) {
        state.withLock { $0.spoiled = (prefix, chance) }
    }

    /// Whether the next call is to hang.
    package func hangs() -> Bool { state.withLock { $0.happens($0.faults.hangs) } }

    /// Sets the chance that a late write lands before a call.
    package func setLandingChance(_ chance: Double) { state.withLock { $0.landingChance = chance } }

    /// Sets the time that new objects get.
    package func setTime(_ now: Int64) { state.withLock { $0.now = now } }

    /// How many calls there were.
    package var calls: Int { state.withLock { $0.calls } }

    /// How many bytes of each object were uploaded and downloaded since the last call.
    package func takeMovedBytes() -> [String: Int] {
        state.withLock { state in
            defer { state.movedBytes = [:] }
            return state.movedBytes
        }
    }

    /// Loses the answer of the call with this number, counted from now.
    package func failCall(_ number: Int) {
        state.withLock { $0.failingCall = $0.calls + number }
    }

    /// What a caller did that the store does not allow.
    package var misuse: String? { state.withLock { $0.misuse } }

    // MARK: ObjectStore

    package func put(_ key: String, _ body: any ObjectBody) throws(ObjectStoreError) {
        var bytes: [UInt8] = []
        // In odd pieces, some of them twice, as for an upload that is repeated.
        for start in stride(from: 0, to: body.count, by: 1009) {
            let range = start..<min(start + 1009, body.count)
            do throws(Errno) {
                bytes += try body.bytes(in: range)
            } catch {
                throw .unavailable("the bytes to upload cannot be read: \(error)")
            }
        }
        let stored = bytes
        try state.withLock { state throws(ObjectStoreError) in
            let isLost = try state.begin()
            try state.useKey()
            guard !state.faults.isFull else { throw .refused("403 QuotaExceeded") }
            state.times[key] = state.now
            state.movedBytes[key, default: 0] += stored.count
            if let known = state.objects[key], state.uncut[key] ?? known != stored,
                !Self.hints.contains(where: { key.hasSuffix($0) })
            {
                state.misuse = "\(key) was stored with other bytes"
            }
            if state.happens(state.faults.emptyAnswers) {
                if state.happens(0.5), !Self.isFoundByListing(key) {
                    state.objects[key] = Array(stored.dropLast())
                    state.uncut[key] = stored
                }
                return
            }
            if state.random.happens(state.faults.lateWrites) {
                state.late.append((key, stored))
                throw .unavailable("the time is up")
            }
            state.land(stored, as: key)
            if key.hasPrefix(state.spoiled.prefix), state.happens(state.spoiled.chance) {
                state.objects[key]?[state.random.number(in: stored.indices)] ^= 1
                if state.random.happens(0.5) { state.objects[key] = nil }
            }
            if isLost || state.random.happens(state.faults.lostAnswers) {
                throw .unavailable("the answer was lost")
            }
        }
    }

    package func read(_ key: String, in range: Range<Int>) throws(ObjectStoreError) -> [UInt8] {
        try state.withLock { state throws(ObjectStoreError) in
            guard try !state.begin() else { throw .unavailable("the answer was lost") }
            let object = try state.find(key)
            try state.useKey()
            guard range.upperBound <= object.count else {
                throw .damaged("\(key) ends before byte \(range.upperBound)")
            }
            state.movedBytes[key, default: 0] += range.count
            return Array(object[range])
        }
    }

    package func size(of key: String) throws(ObjectStoreError) -> Int {
        try state.withLock { state throws(ObjectStoreError) in
            guard try !state.begin() else { throw .unavailable("the answer was lost") }
            let object = try state.find(key)
            return object.count
        }
    }

    package func delete(_ keys: [String]) throws(ObjectStoreError) {
        try state.withLock { state throws(ObjectStoreError) in
            let isLost = try state.begin()
            for key in keys where !state.lockedKeys.contains(key) { state.objects[key] = nil }
            if isLost { throw .unavailable("the answer was lost") }
            if keys.contains(where: state.lockedKeys.contains) {
                throw .refused("403 AccessDenied")
            }
        }
    }

    package func list(
        _ prefix: String, after key: String?
    ) throws(ObjectStoreError) -> [StoredObject] {
        try state.withLock { state throws(ObjectStoreError) in
            guard try !state.begin() else { throw .unavailable("the answer was lost") }
            let most = state.happens(state.faults.shortPages) ? 1 : 1000
            return state.objects.keys.filter {
                $0.hasPrefix(prefix) && $0 > key ?? "" && !state.unlisted.contains($0)
            }.sorted()
                .prefix(most).map { key in
                    StoredObject(
                        key: key, size: state.objects[key]?.count ?? 0,
                        modified: Timestamp(rawValue: state.times[key] ?? 0))
                }
        }
    }
}

extension SimulatedStore.State {
    /// Counts a call, and ends writes that are late.
    ///
    /// - Returns: whether the answer is to be lost.
    fileprivate mutating func begin() throws(ObjectStoreError) -> Bool {
        calls += 1
        guard !faults.isGone else { throw .unavailable("nothing answers") }
        while !late.isEmpty, random.happens(landingChance) {
            let (key, bytes) = late.removeFirst()
            land(bytes, as: key)
        }
        guard !random.happens(faults.refusals) else { throw .unavailable("503 Slow Down") }
        guard !happens(faults.expiredCredentials) else { throw .refused("400 ExpiredToken") }
        return calls == failingCall
    }

    fileprivate mutating func land(_ bytes: [UInt8], as key: String) {
        if objects.updateValue(bytes, forKey: key) == nil, faults.listsLag,
            SimulatedStore.isFoundByListing(key)
        {
            unlisted.insert(key)
        }
    }

    fileprivate mutating func find(_ key: String) throws(ObjectStoreError) -> [UInt8] {
        guard let object = objects[key], unlisted.contains(key) || denied.remove(key) == nil else {
            throw .notFound
        }
        return object
    }

    /// Draws a number only for a fault that is switched on.
    fileprivate mutating func happens(_ chance: Double) -> Bool {
        chance > 0 && random.happens(chance)
    }

    fileprivate func useKey() throws(ObjectStoreError) {
        if faults.isKeyDisabled { throw .refused("400 KMS.DisabledException") }
    }
}
