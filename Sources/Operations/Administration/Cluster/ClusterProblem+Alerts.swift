import KafkaMessages
import Telemetry

extension DescribeNodeResponse {
    /// The number of alerts shown for each kind, so that one kind does not fill the screen.
    private static let shown = 3

    /// Whether a data directory of the node is full, has failed or hangs.
    var hasDiskFault: Bool { kinds.contains { $0.name == NodeAlert.Kind.disk.rawValue } }

    /// The folders that the node has set aside and keeps; nil if there are none.
    var strays: ClusterProblem? {
        guard strayCount > 0 else { return nil }
        let names = strayFolders.prefix(Self.shown)
        return ClusterProblem(
            node: nodeId,
            sentence: "node \(nodeId) keeps \(Count.of(Int(strayCount), "stray folder")): "
                + names.joined(separator: " ") + (strayCount > names.count ? " ..." : ""),
            advice:
                "They take room, and may have records that no replica has. The node's log says why it has "
                + "set them aside, and `strom log dump` reads them. Delete those that you do not need."
        )
    }

    /// The node's own suggestions: risks that do not keep it from working.
    var risks: [ClusterProblem] {
        suggestions.map {
            // Every node reports the ACLs of the cluster, and the brokers that the controller holds out.
            let kind: NodeAlert.Kind? = NodeAlert.Kind(rawValue: $0.kind)
            let isOwn: Bool = kind != .ineffectiveAcl && kind != .heldOutBroker
            return ClusterProblem(
                node: isOwn ? nodeId : nil,
                sentence: (isOwn ? "node \(nodeId): " : "") + $0.problem,
                advice: $0.advice, kind: $0.kind)
        }
    }

    /// The alerts as `strom cluster status` shows them, first those that stop writes.
    var problems: [ClusterProblem] {
        let stopping = kinds.filter { $0.alerts.contains(where: \.stopsWrites) }
        let others = kinds.filter { !$0.alerts.contains(where: \.stopsWrites) }
        return (stopping + others).flatMap { kind in
            // ``BrokenLinks`` puts together what all nodes say of a broker.
            let links: Int = kind.alerts.count { kind.silentBroker(in: $0) != nil }
            let alerts = kind.alerts.filter { kind.silentBroker(in: $0) == nil }.prefix(Self.shown)
            let more = Int(kind.count) - links - alerts.count
            // The controller reports the elections of all partitions, and is not their cause.
            let isOwn = kind.name != NodeAlert.Kind.awaitedElection.rawValue
            return alerts.enumerated().map { index, alert in
                let rest = index == alerts.count - 1 && more > 0 ? " (and \(more) more)" : ""
                guard ![.closedCluster, .pausedJob].contains(NodeAlert.Kind(rawValue: kind.name))
                else {
                    return ClusterProblem(
                        node: nil, sentence: alert.problem + rest, advice: alert.advice,
                        kind: kind.name)
                }
                let subject = isOwn ? "node \(nodeId)" : "partition \(alert.subject)"
                return ClusterProblem(
                    node: isOwn ? nodeId : nil, sentence: "\(subject): \(alert.problem)\(rest)",
                    advice: alert.advice, kind: kind.name)
            }
        }
    }
}
