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

    /// Looks at all objects, and returns the number of those that it deleted.
    ///
    /// Of the keys that `references` is given, it returns those in use. If it cannot know, it throws, and nothing is
    /// deleted.
    package mutating func pass(
        at now: Timestamp, references: ([String]) throws(ObjectStoreError) -> Set<String>
    ) throws(ObjectStoreError) -> Int {
        let limit = Timestamp(rawValue: now.rawValue - Self.grace)
        let before = suspects
        // A pass that fails begins anew.
        suspects = []
        var found: Set<String> = []
        var deleted = 0
        var last: String?
        while case let page = try store.list(prefix, after: last), let end = page.last?.key {
            last = end
            let old = page.filter { $0.modified < limit }.map(\.key)
            let used = old.isEmpty ? [] : try references(old)
            let orphans = old.filter { !used.contains($0) }
            let condemned = orphans.filter(before.contains)
            try store.delete(condemned)
            deleted += condemned.count
            for key in orphans where !before.contains(key) && found.count < Self.mostSuspects {
                found.insert(key)
            }
        }
        try store.deleteUploads(under: prefix, before: limit)
        suspects = found
        return deleted
    }
}
