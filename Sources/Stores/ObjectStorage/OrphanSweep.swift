package import Syscalls

/// Deletes objects that nothing refers to.
///
/// An object is uploaded before the metadata that refers to it, so a crash in between leaves an orphan.
/// The sweep lists the store and asks the caller which objects are referenced. It deletes an object
/// only if that is older than ``graceMs``, and two consecutive passes have found no reference to it.
/// This protects slow uploads, and readers with an old manifest. The passes are at least ten minutes apart.
package struct OrphanSweep: Sendable {
    /// The time between two passes, in milliseconds.
    package static let intervalMs: Int64 = 3_600_000
    /// How old an orphan must be, in milliseconds.
    package static let graceMs: Int64 = 24 * 3_600_000
    /// The maximum number of remembered orphans, which bounds memory; the rest wait for later passes.
    private static let maxSuspects = 100_000

    private let store: any ObjectStore
    private let prefix: String
    /// What the last pass found without a reference.
    private var suspects: Set<String> = []

    /// Sweeps the objects whose keys begin with `prefix`.
    package init(_ store: any ObjectStore, prefix: String) {
        self.store = store
        self.prefix = prefix
    }

    /// What a pass has done.
    package struct Result: Equatable, Sendable {
        package fileprivate(set) var deleted = 0
        /// How many calls have failed, and why the first did.
        package fileprivate(set) var failures = 0
        package fileprivate(set) var firstFailure: String?

        fileprivate mutating func note(_ error: ObjectStoreError, at subject: String) {
            failures += 1
            firstFailure = firstFailure ?? "\(subject): \(error.reason)"
        }
    }

    /// Runs one pass over all objects, and continues past those that cannot be deleted.
    ///
    /// `references` must return each of the given keys that it cannot prove to be an orphan. If it
    /// throws, or the store cannot list, the pass ends, and the remaining objects need two more passes.
    ///
    /// Some orphans never get a reference again, and for these `finalAgeMs` returns how old they must be. There may be
    /// millions, so they are deleted in the first pass, a page at a time.
    package mutating func pass(
        at now: Timestamp, finalAgeMs: (StoredObject) -> Int64? = { _ in nil },
        references: ([String]) throws(ObjectStoreError) -> Set<String>
    ) throws(ObjectStoreError) -> Result {
        let limit = Timestamp(rawValue: now.rawValue - Self.graceMs)
        let before = suspects
        suspects = []
        var result = Result()
        var last: String?
        while case let page = try store.list(prefix, after: last), let end = page.last?.key {
            last = end
            let old: [(key: String, isFinal: Bool)] = page.compactMap { object in
                let ageMs: Int64? = finalAgeMs(object)
                let isOld: Bool = now.rawValue - object.modified.rawValue > ageMs ?? Self.graceMs
                return isOld ? (object.key, ageMs != nil) : nil
            }
            let used = old.isEmpty ? [] : try references(old.map(\.key))
            try delete(old.filter { !used.contains($0.key) && $0.isFinal }.map(\.key), &result)
            for (key, isFinal) in old where !used.contains(key) && !isFinal {
                if before.contains(key) {
                    try delete([key], &result)
                } else if suspects.count < Self.maxSuspects {
                    suspects.insert(key)
                }
            }
        }
        do throws(ObjectStoreError) {
            try store.deleteUploads(under: prefix, before: limit)
        } catch {
            result.note(error, at: "unfinished uploads")
        }
        return result
    }

    /// Deletes orphans.
    ///
    /// If that fails, the object is not a suspect in the next pass, so that undeletable objects cannot
    /// crowd out the others.
    private func delete(_ keys: [String], _ result: inout Result) throws(ObjectStoreError) {
        guard let key = keys.first else { return }
        do throws(ObjectStoreError) {
            try store.deleteInAnyOrder(keys)
            result.deleted += keys.count
        } catch {
            result.note(error, at: key)
            // This throws if the whole store is unavailable.
            if case .unavailable = error { _ = try store.list(key, after: nil) }
        }
    }
}
