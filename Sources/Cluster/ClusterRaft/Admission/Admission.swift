package import Bytes
package import ClusterMetadata
package import Configuration
package import Syscalls
package import Telemetry

/// The checks that a request must pass before it reaches ``RaftQuorum``.
///
/// They allow one process for each node id (``Incarnations``), and one history of the metadata (``MetadataHistory``).
/// `NodeAdmission` applies them to each request.
package final class Admission: Sendable {
    package let history: StoredHistory
    package let refusals: NodeRefusals
    package let incarnations: Lock<Incarnations>
    package let founding: Lock<FoundingDoubt>
    private let node: Int32
    private let incarnation: Uuid

    package init(
        _ configuration: BrokerConfiguration, incarnation: Uuid, _ log: MetadataLog, isNew: Bool,
        clock: @escaping @Sendable () -> Instant, brokerLog: BrokerLog
    ) throws(ClusterError) {
        node = configuration.nodeID
        self.incarnation = incarnation
        history = try RaftQuorum.reading { () throws(Errno) in
            try StoredHistory(of: log, isNew: isNew)
        }
        refusals = NodeRefusals(brokerLog: brokerLog, clock: clock)
        incarnations = Lock(Incarnations(silenceMs: configuration.quorum.fetchTimeoutMs))
        founding = Lock(FoundingDoubt(foundedAt: isNew ? clock() : nil))
    }

    /// What this node says about itself.
    package var sender: QuorumSender {
        QuorumSender(node: node, incarnation: incarnation, history: history.current)
    }
}
