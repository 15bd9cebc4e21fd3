/// What an operator has said about a node's share of the work.
package enum NodeMode: String, Sendable, CaseIterable {
    case active
    /// It keeps its replicas, and leads only what no other node can.
    case maintenance
    /// It leads only what no other node can, and gets no new replica and no vote.
    case leaving

    /// The setting of all brokers that lists the nodes in maintenance.
    package static let maintenanceSetting: String = "strom.nodes.maintenance"
    /// The setting of all brokers that lists the nodes that leave.
    package static let leavingSetting: String = "strom.nodes.leaving"
    /// Both of them.
    package static let settings: [String] = [maintenanceSetting, leavingSetting]
}
