import ClusterBroker
package import KeyedTables
import LogEngine
package import Spooling
import Telemetry

/// The memory and the disk in which keys are compared.
package final class KeyWorkspace: Sendable {
    let account: ServiceAccount
    package let scans: ScanCache
    private let ledger: MemoryLedger
    private let files: TemporaryFiles

    init(_ context: ServiceContext) {
        account = context.memory.openAccount("keyed_tables")
        ledger = context.memory
        scans = ScanCache(account, ledger)
        files = TemporaryFiles(on: context.files.disk, scans)
    }

    /// How much memory one comparison may take before it goes to the disk.
    package var comparisonBytes: Int { min(ledger.ceiling / 16, 32 << 20) }

    /// Returns a spool in the data directory, which counts toward the share of a user or of one of the broker's jobs.
    package func newSpool(for user: String) -> Spool { files.newSpool(for: user) }
}
