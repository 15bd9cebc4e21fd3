import LogTier
import ObjectStorage
import Syscalls
import Telemetry

extension MonitoredStore {
    /// Raises an alert for each kind of call that keeps failing, and clears the others.
    func report(to alerts: NodeAlerts) {
        if traffic.hasUnsortedLists {
            alerts.set(
                .unsortedLists, subject: "store",
                problem: "the object store does not list its keys in order",
                advice:
                    "A long list may leave objects out, so a failover, a start or a restore can fail. "
                    + "Use a bucket that passes `strom tier test`.")
        }
        for call in Call.allCases {
            let (subject, effect) =
                switch call {
                case .upload: ("uploads to", "Segments stay on the disk, and a restore lacks them.")
                case .read: ("reads from", "Consumers wait for old records.")
                case .list: ("lists of", "The catalog and the sweep may stand still.")
                }
            alerts.set(
                .failingStore, subject: subject,
                problem: persistentFailure(of: call).map {
                    "\(subject) the object store fail: \($0)"
                },
                advice: "\(effect) Run `strom tier test` with this node's settings.")
        }
    }
}

/// Reports if this node's store never gets the controller's page of the metadata backup, without which nothing can be restored.
struct MetadataBackupWatch: Sendable {
    private var isSeen = false
    private var firstMiss: Instant?

    private static let subject = "catalog"

    /// Looks for the page until it is there; `intervalMs` is the time between two writes of the metadata backup.
    mutating func look(
        in catalog: MetadataBackup, intervalMs: Int64, at now: Instant, _ alerts: NodeAlerts
    ) throws(ObjectStoreError) {
        guard !isSeen else { return }
        isSeen = try !catalog.versions(of: MetadataPage.name).isEmpty
        guard !isSeen else {
            alerts.clear(.failingStore, subject: Self.subject)
            return
        }
        let since = firstMiss ?? now
        firstMiss = since
        guard (now.milliseconds(since: since) - MonitoredStore.outageMs) / 2 >= intervalMs else {
            return
        }
        alerts.set(
            .failingStore, subject: Self.subject,
            problem: "this node's object store lacks the controller's part of the catalog",
            advice: "The cluster cannot be restored from it. "
                + "Give all nodes, also the controllers, the same strom.tier.")
    }
}
