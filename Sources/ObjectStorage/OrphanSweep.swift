package import Syscalls

/// Deletes objects that nothing refers to.
///
/// An object is deleted if it is old, and two passes in a row have found no reference to it. So a slow upload and a
/// reader with an old manifest have time. The passes are an hour apart.
package struct OrphanSweep: Sendable {
    /// The time between two passes, in milliseconds.
    package static let intervalMs: Int64 = 3_600_000
    /// How old an orphan must be, in milliseconds.
    package static let grace: Int64 = 24 * 3_600_000
    /// More orphans wait for later passes, so that they take no more memory.
    private static let mostSuspects = 100_000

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

    /// Looks at all objects; one that cannot be deleted stays for a later pass, and this one goes on.
    ///
    /// Of the keys that `references` is given, it returns all that it cannot prove to be orphans. If it throws, or the
    /// store cannot list, the pass ends, and the objects behind need two more.
    package mutating func pass(
        at now: Timestamp, references: ([String]) throws(ObjectStoreError) -> Set<String>
    ) throws(ObjectStoreError) -> Result {
        let limit = Timestamp(rawValue: now.rawValue - Self.grace)
        let before = suspects
        suspects = []
        var result = Result()
        var last: String?
        while case let page = try store.list(prefix, after: last), let end = page.last?.key {
            last = end
            let old = page.filter { $0.modified < limit }.map(\.key)
            let used = old.isEmpty ? [] : try references(old)
            for key in old where !used.contains(key) {
                if before.contains(key) {
                    try delete(key, &result)
                } else if suspects.count < Self.mostSuspects {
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

    /// An object that stays is no suspect of the next pass, so that such objects cannot take the place of all others.
    private func delete(_ key: String, _ result: inout Result) throws(ObjectStoreError) {
        do throws(ObjectStoreError) {
            try store.delete([key])
            result.deleted += 1
        } catch {
            result.note(error, at: key)
            // It throws if the whole store is away.
            if case .unavailable = error { _ = try store.list(key, after: nil) }
        }
    }
}
