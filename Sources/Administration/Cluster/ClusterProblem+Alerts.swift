import ClusterAlerts
import KafkaMessages

extension DescribeNodeResponse {
    /// Of each kind so many alerts are shown.
    private static let shown = 3

    /// Whether a data directory of the node is full, has failed or hangs.
    var hasDiskFault: Bool { kinds.contains { $0.name == NodeAlert.Kind.disk.rawValue } }

    /// The alerts as `strom cluster status` shows them, first those that stop writes.
    var problems: [ClusterProblem] {
        let stopping = kinds.filter { $0.alerts.contains(where: \.stopsWrites) }
        let others = kinds.filter { !$0.alerts.contains(where: \.stopsWrites) }
        return (stopping + others).flatMap { kind in
            let alerts = kind.alerts.prefix(Self.shown)
            let more = Int(kind.count) - alerts.count
            return alerts.enumerated().map { index, alert in
                let rest = index == alerts.count - 1 && more > 0 ? " (and \(more) more)" : ""
                return ClusterProblem(
                    node: nodeId, sentence: "node \(nodeId): \(alert.problem)\(rest)",
                    advice: alert.advice, kind: kind.name)
            }
        }
    }
}
