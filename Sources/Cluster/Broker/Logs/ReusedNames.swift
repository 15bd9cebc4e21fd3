import Syscalls
import Telemetry

/// What a broker knows of topics that take the name of a deleted one.
package final class ReusedNames: Sendable {
    /// How many deleted names are remembered at least.
    private static let limit = 10_000

    /// The hashes of deleted names; when the newer set is full, the older one is forgotten.
    private let deleted = Lock<(newer: Set<Int>, older: Set<Int>)>(([], []))
    /// The number of logs that wait until the log before them has left its place.
    let waitingLogs = Tally()

    /// Whether a log waits for its place; this takes no lock.
    package var hasWaitingLogs: Bool { waitingLogs.value > 0 }

    func noteDeletion(of name: String) {
        deleted.withLock { deleted in
            if deleted.newer.count >= Self.limit { deleted = ([], deleted.newer) }
            deleted.newer.insert(name.hashValue)
        }
    }

    /// Whether producers may still be sending to the leaders of an earlier topic with this name.
    package func wasDeleted(_ name: String) -> Bool {
        let hash = name.hashValue
        return deleted.withLock { $0.newer.contains(hash) || $0.older.contains(hash) }
    }
}
