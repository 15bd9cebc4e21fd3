import KeyedTables
import LogEngine
import ServiceToolkit
import Spooling
import Syscalls

/// Keeps the temporary files of queries, key audits and verifications within a budget, so that the logs keep their room.
///
/// Together they may take a third of the room that would be free without them, and one user gets a share of that: a quarter
/// of the room, if nobody else has any. Before a write is refused, the scans that wait in the cache give up their files.
final class TemporaryFiles: Sendable {
    /// What one spool has taken, until the spool is released.
    private final class Reservation {
        private let files: TemporaryFiles
        private let user: String
        private var byteCount: Int = 0

        init(of user: String, in files: TemporaryFiles) {
            self.files = files
            self.user = user
        }

        deinit {
            files.budget.withLock { [byteCount, user] budget in
                precondition(
                    budget.amount(of: user) >= byteCount, "a spool gives back more than it took")
                budget.giveBack(byteCount, of: user)
            }
        }

        func grow(by more: Int) throws(SpoolError) {
            try files.take(more, for: user)
            byteCount += more
        }
    }

    private let disk: any Disk
    private let dropFiles: @Sendable (_ ofUser: (String) -> Bool) -> Bool
    private let budget: Lock<SharedBudget> = Lock(SharedBudget(limit: .max))
    private let spoolCount: Lock<Int> = Lock(0)

    init(on disk: any Disk, _ scans: ScanCache) {
        self.disk = disk
        // The cache keeps the spools, and they keep this object.
        dropFiles = { [weak scans] in scans?.dropFiles(ofUser: $0) ?? false }
    }

    func newSpool(for user: String) -> Spool {
        let number: Int = spoolCount.withLock { count in
            count += 1
            return count
        }
        return Spool(
            on: disk, name: "keys-\(number).tmp", reserve: Reservation(of: user, in: self).grow)
    }

    private func take(_ byteCount: Int, for user: String) throws(SpoolError) {
        while true {
            let free: Int64? = try? disk.space().available
            let refusing: SharedBudget? = budget.withLock { budget in
                if let free { budget.limit = (Int(free) + budget.total) / 3 }
                return budget.take(byteCount, for: user) ? nil : budget
            }
            guard let refusing else { return }
            // Only users who hold at least as much disk space as this one lose a scan.
            let own: Int = refusing.amount(of: user)
            guard dropFiles({ refusing.amount(of: $0) >= own }) else {
                throw SpoolError(
                    description:
                        "temporary files would take more than their share of the free room on the disk"
                )
            }
        }
    }
}
