import ClusterBroker
import LogEngine
package import Spooling
import Syscalls
import Telemetry

/// The memory and the disk in which keys are compared.
package final class KeyWorkspace: Sendable {
    let account: ServiceAccount
    private let ledger: MemoryLedger
    private let disk: any Disk
    private let spoolCount: Lock<Int> = Lock(0)

    init(_ context: ServiceContext) {
        account = context.memory.openAccount("keyed_tables")
        ledger = context.memory
        disk = context.files.disk
    }

    /// How much memory one comparison may take before it goes to the disk.
    package var comparisonBytes: Int { min(ledger.ceiling / 16, 32 << 20) }

    /// The same for all scans that wait for their readers.
    var cacheBytes: Int { ledger.ceiling / 8 }

    /// Returns a spool in the data directory.
    package func newSpool() -> Spool {
        let number: Int = spoolCount.withLock { count in
            count += 1
            return count
        }
        return Spool(on: disk, name: "keys-\(number).tmp")
    }
}
