/// What `strom cluster status --check` looks at, causes before their effects.
///
/// Each check names its rules in `examples/monitoring/alerts.yaml`, and a test looks them up there. So nothing can fail
/// the command while Prometheus stays silent.
package enum HealthCheck: CaseIterable, Sendable {
    case leader, absentNodes, alertsOfNodes, brokenLinks, runningNodes, alertsOfPartitions
    case stalledPartitions, minInSyncReplicas
    case failedPartitions, strandedPartitions, lostPartitions, heldOutBrokers, inSyncReplicas,
        voters

    /// The rules for Prometheus that fire for the same problems.
    package var rules: [String] {
        switch self {
        case .leader: ["StromNoController"]
        case .absentNodes:
            ["StromDown", "StromBrokerFenced", "StromVoterDown", "StromBrokerUnreachable"]
        case .alertsOfNodes, .alertsOfPartitions, .brokenLinks, .stalledPartitions:
            ["StromNodeAlert"]
        case .runningNodes: ["StromBrokerFenced", "StromNodeBehind", "StromVoteLost"]
        case .minInSyncReplicas: ["StromPartitionsRefuseWrites"]
        case .failedPartitions, .strandedPartitions, .lostPartitions: ["StromPartitionsOffline"]
        case .heldOutBrokers: ["StromBrokerHeldOut"]
        case .inSyncReplicas: ["StromPartitionsUnderReplicated"]
        case .voters: ["StromTwoVoters"]
        }
    }
}
