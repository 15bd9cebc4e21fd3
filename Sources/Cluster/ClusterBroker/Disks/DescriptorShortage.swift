import LogEngine
package import Syscalls
import Telemetry

/// Frees descriptors of logs for whoever needs some, and tells the operator when the kernel has refused a file (ST5).
package struct DescriptorShortage: Sendable {
    private let storage: NodeStorage
    private let log: Log
    package let limit: DescriptorLimit

    /// A shortage may refuse thousands of files a second, so they share a line of the log.
    private static let intervalMs: Int64 = 5000

    init(_ core: BrokerCore) {
        storage = core.storage
        log = core.brokerLog.log
        limit = core.storage.files.descriptors
    }

    var tasks: [PeriodicTask] { [PeriodicTask(everyMs: Self.intervalMs) { _ in logRefusals() }] }

    /// Closes idle files if descriptors are tight, and hurries the syncs that keep the others open.
    ///
    /// - Returns: false if they are still short, so that the caller should wait.
    package func relieve() -> Bool {
        guard limit.isTight else { return true }
        for directory in storage.directories { directory.files.giveWay() }
        guard limit.isShort else { return true }
        storage.syncs.endDelays()
        return false
    }

    private func logRefusals() {
        guard limit.count < .max, case let count = PosixDisk.refusedOpens.take(), count > 0 else {
            return
        }
        log.warning(
            "files could not be opened, and requests may have been refused; raise the limit of open files (ulimit -n)",
            ["files": "\(count)", "limit": "\(limit.count)"])
    }
}
