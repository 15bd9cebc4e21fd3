import GatewayNetwork
import Syscalls

/// Shares the process's descriptors between logs, journals and connections.
///
/// Logs and connections have fixed shares. The journals borrow from what connections do not use.
final class DescriptorBudget: Sendable {
    private let limit: Int
    private let connections = Lock<ConnectionLedger?>(nil)

    init(limit: Int) {
        self.limit = limit
    }

    /// How many files of logs may stay open.
    var forLogs: Int { max(min(limit / 2, 1024) - 128, 32) }

    /// How many segments each of a journal's two files may keep open now.
    ///
    /// Half of the unused descriptors, and at least 512, stay free for a burst of connections, because the journal must sync
    /// files before it can release theirs.
    var forJournalFile: Int {
        let used = connections.withLock { $0 }?.total ?? 0
        let unused = max(ConnectionLimits.descriptors(of: limit) - used, 0)
        return min(unused / 4, max(unused - 512, 0) / 2, limit / 8)
    }

    /// Counts these connections from now on.
    func follow(_ ledger: ConnectionLedger) { connections.withLock { $0 = ledger } }
}
