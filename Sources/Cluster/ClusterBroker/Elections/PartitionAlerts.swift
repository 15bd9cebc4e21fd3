import ClusterController
import LogEngine
import Telemetry

/// Tells the operator of partitions without a leader: one alert and one line of the log for each reason.
struct PartitionAlerts {
    private let kind: NodeAlert.Kind
    /// The subject of the alert that is raised for each reason.
    private var raised: [ElectionWait: String] = [:]

    /// So many partitions are named in a command.
    private static let maxNamed = 20

    init(_ kind: NodeAlert.Kind) {
        self.kind = kind
    }

    /// Updates the alerts to match the partitions that are now waiting for a leader.
    ///
    /// - Returns: what is to be done outside the caller's lock.
    mutating func update(_ waits: [ElectionWait: [TopicPartition]]) -> Change {
        let before = raised
        let groups = waits.map { (wait: $0.key, partitions: $0.value.sorted()) }
            .sorted { $0.partitions.lexicographicallyPrecedes($1.partitions) }
        var change = Change(kind: kind)
        raised = [:]
        for (wait, partitions) in groups {
            guard let first = partitions.first else { continue }
            let subject =
                "\(first)" + (partitions.count > 1 ? " and \(partitions.count - 1) more" : "")
            raised[wait] = subject
            guard before[wait] != subject else { continue }
            change.raised.append(
                (subject, wait.problem, wait.advice(for: Self.arguments(partitions))))
        }
        change.cleared = Set(before.values).subtracting(raised.values).sorted()
        return change
    }

    /// The partitions as `strom topic elect` takes them.
    private static func arguments(_ partitions: [TopicPartition]) -> String {
        Dictionary(grouping: partitions.prefix(maxNamed), by: \.topic).sorted { $0.key < $1.key }
            .map { "\($0.key):" + $0.value.map { "\($0.partition)" }.joined(separator: ",") }
            .joined(separator: " ")
    }

    /// Alerts that come and go.
    struct Change {
        let kind: NodeAlert.Kind
        var raised: [(subject: String, problem: String, advice: String)] = []
        var cleared: [String] = []

        func tell(_ alerts: NodeAlerts, _ log: Log) {
            for subject in cleared { alerts.clear(kind, subject: subject) }
            for (subject, problem, advice) in raised {
                alerts.set(
                    kind, subject: subject, problem: problem, advice: advice, stopsWrites: true)
                log.warning(problem, ["partitions": subject, "advice": advice])
            }
        }
    }
}
