import ClusterMetadata
import ClusterRaft
import ClusterReplication
import LogEngine
import Syscalls
import Telemetry

/// The logs of a node that has given up its metadata for that of a cluster with another history.
///
/// Both histories have used the same leader epochs and producer ids for different records, so an epoch and an offset
/// prove nothing. Such a log does not fetch: it leads if it is elected, or is copied anew (``ReplicaRebuilder``). The file
/// `abandoned-history` exists until that has happened to all of them.
final class AbandonedHistory: Sendable {
    private let disk: any Disk
    private let hasLogsLeft = Lock(false)

    private static let fileName = "abandoned-history"

    init(on disk: any Disk) {
        self.disk = disk
    }

    /// Whether the logs that the node had at its start may be of another history.
    var isPending: Bool { hasLogsLeft.withLock { $0 } }

    /// Determines ``isPending``; call it after the node has caught up with the metadata and before its logs are opened.
    func judge(by history: StoredHistory, _ log: Log) throws(ClusterError) {
        let isPending = try RaftQuorum.reading { () throws(Errno) in
            guard try CheckpointFile.read(Self.fileName, on: disk) == nil else { return true }
            guard history.hasLostCommitted else { return false }
            try CheckpointFile.replace(Self.fileName, with: [], on: disk)
            return true
        }
        hasLogsLeft.withLock { $0 = isPending }
        guard isPending else { return }
        log.warning(
            "the cluster's metadata does not continue what this node had; each of its logs is copied anew "
                + "unless it is elected to lead")
    }

    static func tasks(of broker: BrokerCore) -> [PeriodicTask] {
        [
            PeriodicTask(everyMs: 1000) { _ in
                guard broker.isServing else { return }
                broker.storage.abandonedHistory.end(unlessAmong: broker.replicas)
            }
        ]
    }

    private func end(unlessAmong replicas: Replicas) {
        guard isPending, !replicas.all.contains(where: \.isOfAbandonedHistory),
            (try? disk.remove(Self.fileName)) != nil
        else { return }
        hasLogsLeft.withLock { $0 = false }
    }
}

extension Replica {
    /// Whether its records may differ from the leader's at the same epochs and offsets.
    var isOfAbandonedHistory: Bool {
        get { state.withLock { $0.isOfAbandonedHistory } }
        set { state.withLock { $0.isOfAbandonedHistory = newValue } }
    }
}
