import Syscalls

/// The names of the topics that were deleted last; a new topic may have taken one.
package final class DeletedNames: Sendable {
    /// How many deleted names are remembered at least.
    private static let limit = 10_000

    /// The hashes of deleted names; when the newer set is full, the older one is forgotten.
    private let deleted = Lock<(newer: Set<Int>, older: Set<Int>)>(([], []))

    func insert(_ name: String) {
        deleted.withLock { deleted in
            if deleted.newer.count >= Self.limit { deleted = ([], deleted.newer) }
            deleted.newer.insert(name.hashValue)
        }
    }

    /// Whether producers may still be sending to the leaders of an earlier topic with this name.
    package func contains(_ name: String) -> Bool {
        let hash = name.hashValue
        return deleted.withLock { $0.newer.contains(hash) || $0.older.contains(hash) }
    }
}
