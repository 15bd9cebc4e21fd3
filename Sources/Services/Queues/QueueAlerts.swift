import KafkaProtocol
import Syscalls
import Telemetry

/// Collects the alerts for share groups that cannot go on.
struct QueueAlerts: Sendable {
    private(set) var byGroup: [String: NodeAlert] = [:]

    /// Failures raise an alert only after this time, because a failover takes less.
    private static let alertDelayMs: Int64 = 5000

    mutating func note(_ state: SharePartitionState, of group: String, now: Instant) {
        if let callFailure = state.callFailure,
            now.milliseconds(since: callFailure.since) >= Self.alertDelayMs
        {
            byGroup[group] = NodeAlert(
                .failingQueue, subject: group,
                problem:
                    "share group \(group) gets no records: its state cannot be stored (\(callFailure.code))",
                advice: Self.advice(after: callFailure.code))
        } else if let callFailure = state.letterFailure,
            now.milliseconds(since: callFailure.since) >= Self.alertDelayMs
        {
            byGroup[group] = NodeAlert(
                .failingQueue, subject: group,
                problem:
                    "share group \(group) cannot write to its dead-letter topic: \(callFailure.fault.reason)",
                advice:
                    "The records wait, and will stop the group. Repair the topic, or delete the group's errors.deadletterqueue.topic.name to drop them."
            )
        }
    }

    private static func advice(after code: ErrorCode) -> String {
        switch code {
        case .kafkaStorageError:
            "It must first be compared with the partition's records in the tier. Check the object store."
        case .notController:
            "This broker cannot confirm that it has the group's latest settings. Check that it reaches a controller."
        default:
            "Check that __share_group_state has leaders and enough replicas in sync, and that the brokers have CLUSTER_ACTION."
        }
    }

}
