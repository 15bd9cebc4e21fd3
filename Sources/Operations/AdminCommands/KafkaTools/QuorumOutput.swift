import Bytes
import Commands
import KafkaClient
import KafkaMessages

/// The lines of `kafka-metadata-quorum describe`.
struct QuorumOutput {
    private let quorum: DescribeQuorumResponse.Topics.Partitions
    private let nodes: [DescribeQuorumResponse.Nodes]
    private let leader: Replica

    private typealias Replica = DescribeQuorumResponse.Topics.Partitions.CurrentVoters

    init(
        _ quorum: DescribeQuorumResponse.Topics.Partitions, _ nodes: [DescribeQuorumResponse.Nodes]
    ) {
        self.quorum = quorum
        self.nodes = nodes
        // A leader that has removed itself leads until the change is committed.
        let removed: Replica = .init(replicaId: quorum.leaderId, logEndOffset: quorum.highWatermark)
        leader = quorum.currentVoters.first { $0.replicaId == quorum.leaderId } ?? removed
    }

    private var observers: [Replica] {
        quorum.observers.map { observer in
            Replica(
                replicaId: observer.replicaId, replicaDirectoryId: observer.replicaDirectoryId,
                logEndOffset: observer.logEndOffset,
                lastFetchTimestamp: observer.lastFetchTimestamp,
                lastCaughtUpTimestamp: observer.lastCaughtUpTimestamp)
        }
    }

    /// `--status`.
    func status(cluster: String) -> [String] {
        var last = leader
        for voter in quorum.currentVoters where voter.logEndOffset < last.logEndOffset {
            last = voter
        }
        let lagMs =
            last.replicaId == leader.replicaId
            ? 0
            : min(leader.lastCaughtUpTimestamp, last.lastCaughtUpTimestamp) < 0
                ? -1 : leader.lastCaughtUpTimestamp - last.lastCaughtUpTimestamp
        return [
            "ClusterId:              " + cluster,
            "LeaderId:               \(quorum.leaderId)",
            "LeaderEpoch:            \(quorum.leaderEpoch)",
            "HighWatermark:          \(quorum.highWatermark)",
            "MaxFollowerLag:         \(leader.logEndOffset - last.logEndOffset)",
            "MaxFollowerLagTimeMs:   \(lagMs)",
            "CurrentVoters:          " + text(of: quorum.currentVoters, at: nodes),
            "CurrentObservers:       " + text(of: observers, at: []),
        ]
    }

    private func text(of replicas: [Replica], at nodes: [DescribeQuorumResponse.Nodes]) -> String {
        let items = replicas.map { replica in
            var text = #"{"id": \#(replica.replicaId)"#
            let directory = replica.replicaDirectoryId
            if !directory.isZero { text += #", "directoryId": "\#(directory)""# }
            let endpoints = (nodes.first { $0.nodeId == replica.replicaId }?.listeners ?? [])
                .map { #""\#($0.name)://\#($0.address)""# }.joined(separator: ", ")
            if !endpoints.isEmpty { text += #", "endpoints": [\#(endpoints)]"# }
            return text + "}"
        }
        return "[\(items.joined(separator: ", "))]"
    }

    /// `--replication`; if `now` is given, times count back from it.
    func replication(now: Int64?) -> [[String]] {
        func time(_ timestamp: Int64) -> String {
            guard let now, timestamp >= 0 else { return "\(timestamp)" }
            return "\(max(0, now - timestamp)) ms ago"
        }
        var table = Table(
            "NodeId", "DirectoryId", "LogEndOffset", "Lag", "LastFetchTimestamp",
            "LastCaughtUpTimestamp", "Status")
        func add(_ replica: Replica, _ status: String) {
            table.add(
                "\(replica.replicaId)", "\(replica.replicaDirectoryId)", "\(replica.logEndOffset)",
                "\(leader.logEndOffset - replica.logEndOffset)", time(replica.lastFetchTimestamp),
                time(replica.lastCaughtUpTimestamp), status)
        }
        add(leader, "Leader")
        for voter in quorum.currentVoters where voter.replicaId != leader.replicaId {
            add(voter, "Follower")
        }
        for observer in observers { add(observer, "Observer") }
        return table.paddedRows.map { $0 + [""] }
    }
}
