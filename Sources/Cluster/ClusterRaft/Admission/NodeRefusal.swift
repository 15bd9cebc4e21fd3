package import KafkaProtocol

/// Why one node does not take the requests of another.
package enum NodeRefusal: CaseIterable, Equatable, Sendable {
    /// The clusters have different ids, or were founded apart.
    case otherCluster
    /// The sender has committed metadata that the receiver lacks or contradicts.
    case diverged
    /// Another process has the sender's node id.
    case duplicate

    package init(_ conflict: MetadataHistory.Conflict) {
        self = conflict == .otherCluster ? .otherCluster : .diverged
    }

    /// Reads the error of a whole response; nil if it is no such refusal.
    init?(_ code: ErrorCode) {
        guard let refusal = Self.allCases.first(where: { $0.code == code }) else { return nil }
        self = refusal
    }

    package var code: ErrorCode {
        switch self {
        case .otherCluster: .inconsistentClusterId
        case .diverged: .inconsistentTopicId
        case .duplicate: .duplicateBrokerRegistration
        }
    }

    /// What the node reports that refuses `sender`.
    func problem(refusing sender: String) -> String {
        switch self {
        case .otherCluster: "\(sender) belongs to another cluster, and is refused"
        case .diverged:
            "\(sender) has committed metadata that this node does not have, and is refused"
        case .duplicate: "a second process calls itself \(sender), and is refused"
        }
    }

    /// What the node reports that is refused by `receiver`.
    func problem(refusedBy receiver: String) -> String {
        switch self {
        case .otherCluster: "\(receiver) belongs to another cluster; this node keeps its data"
        case .diverged:
            "\(receiver) lacks metadata that this node has committed; this node keeps it"
        case .duplicate: "\(receiver) refuses this node, because another process has its id"
        }
    }

    package var advice: String {
        switch self {
        case .otherCluster:
            "A node that has lost its disk may have founded a cluster of its own: stop it, empty its data "
                + "directory, and start it with --join or the voters' addresses. That deletes the records that "
                + "it has taken meanwhile. If most voters have lost their "
                + "disks, stop all nodes, and first run `strom cluster recover` on one that has the data. "
                + "Otherwise correct the address or the data directory. With strom.metadata.in.tier, first check "
                + "that the voter's strom.tier names the cluster's store."
        case .diverged:
            "Voters were restored from backups, or the cluster was recovered from older metadata. To keep the "
                + "newer metadata, stop all nodes, run `strom cluster recover` on the node that has it, and move "
                + "\(MetadataLog.directory) out of the data directories of the others. If that node is only a "
                + "broker, first copy its \(MetadataLog.directory) over a controller's, and recover the controller. "
                + "To give it up, stop that node and move its \(MetadataLog.directory) away."
        case .duplicate:
            "Stop the process that runs on a copy of the node's data directory, or with its node.id. "
                + "A new node needs an empty data directory and an id of its own."
        }
    }
}
