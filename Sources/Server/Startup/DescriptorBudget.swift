import GatewayNetwork
import Syscalls

/// Shares the process's descriptors between logs, journals and connections.
///
/// These are upper bounds, whose sum may exceed the limit: ``DescriptorLimit`` decides who gives way.
final class DescriptorBudget: Sendable {
    let limit: Int
    private let connections = Lock<ConnectionLedger?>(nil)

    init(limit: Int) {
        self.limit = limit
    }

    /// How many files of logs may stay open.
    var forLogs: Int { max(min(limit / 2, 1024) - 128, 32, min(limit / 8, Self.maxForLogs)) }

    /// Each open file takes memory in the process and in the kernel.
    private static let maxForLogs: Int = 8192

    /// How many segments each of a journal's two files may keep open now.
    ///
    /// Half of the unused descriptors, and at least 512, stay free for a burst of connections, because the journal must sync
    /// files before it can release theirs.
    var forJournalFile: Int {
        let unused: Int = unused
        return min(unused / 4, max(unused - 512, 0) / 2, limit / 8)
    }

    /// How many segments a journal's two files may keep open together; zero unless thousands of descriptors stay free.
    var forJournal: Int { max(unused - max(8192, limit / 2 - 8192), 0) }

    private var unused: Int {
        max(limit - min(limit / 2, 1024) - (connections.withLock { $0 }?.total ?? 0), 0)
    }

    /// Counts these connections from now on.
    func follow(_ ledger: ConnectionLedger) { connections.withLock { $0 = ledger } }
}
